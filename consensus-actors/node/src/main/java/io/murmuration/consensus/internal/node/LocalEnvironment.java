package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.transport.ArteryTransport;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.transport.OwnPort;
import io.murmuration.consensus.transport.SocketSettings;
import io.murmuration.consensus.transport.SocketTransport;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.Recording;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The directory and the transports of the settings. Transports are opened on the thread of the
 * actor that owns them, which belongs to an {@link EventLoop}.
 */
public record LocalEnvironment(ActorSystem<?> system, CoordinationSettings settings, OwnPort own) implements Premises {

    public LocalEnvironment(ActorSystem<?> system, CoordinationSettings settings) {
        this(system, settings, new OwnPort());
    }

    @Override
    public NodeDirectory directory() {
        if (settings.storage().memory()) {
            return NodeDirectory.inMemory(membership().name());
        }
        return settings.storage().dataDir().isEmpty()
                ? ownDirectory()
                : open(settings.storage().path());
    }

    private NodeDirectory open(Path path) {
        NodeDirectory opened = NodeDirectory.open(path);
        Recording.of(system).opened(path);
        return opened;
    }

    /**
     * Opens the directory of a transient node that names none. Its name or address finds it again
     * after a restart. A node with neither takes the first directory that is free.
     */
    private NodeDirectory ownDirectory() {
        MembershipSettings.Network network = membership().network();
        String host = network.advertiseHost().isEmpty() ? network.bindHost() : network.advertiseHost();
        String name = membership().name();
        String cluster = fileName(membership().swim().cluster() + "+");
        String file = cluster + fileName(name.isEmpty() ? host + ":" + network.bindPort() : name);
        boolean unique =
                !name.isEmpty() || (network.bindPort() != 0 && network.transport() == MembershipSettings.Transport.UDP);
        // Without a lease, a minority of such replicas would keep the successors from continuing.
        boolean takesAny = name.isEmpty()
                && !settings.arbiterUrl().isEmpty()
                && !settings.arbiter().lease().isZero();
        Path folder = ownFolder();
        for (Path left : takesAny ? leftBehind(folder, cluster, file) : List.<Path>of()) {
            Optional<NodeDirectory> free = openIfFree(left);
            if (free.isPresent()) {
                return free.get();
            }
        }
        if (unique && !takesAny) {
            return open(folder.resolve(file));
        }
        return IntStream.iterate(unique ? 0 : 1, number -> number + 1)
                .mapToObj(number -> openIfFree(folder.resolve(number == 0 ? file : file + "+" + number)))
                .filter(Optional::isPresent)
                .findFirst()
                .orElseThrow()
                .orElseThrow();
    }

    private static String fileName(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("%2B", "+")
                .replace("%3A", "+")
                .replace("*", "%2A");
    }

    /**
     * Returns the directories of nameless nodes that have a replica under the record of this node's
     * arbiter, the one that was written last first. The record says whether they are current, so
     * any node may take them.
     */
    private List<Path> leftBehind(Path folder, String cluster, String own) {
        int place;
        try (Arbiter arbiter =
                Arbiters.open(settings.arbiterUrl(), settings.arbiter().schema(), system)) {
            place = arbiter.toString().hashCode();
        }
        Pattern nameless = Pattern.compile(Pattern.quote(cluster) + ".*\\+\\d+");
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each ->
                            nameless.matcher(each.getFileName().toString()).matches())
                    .filter(each -> NodeDirectory.hasReplica(
                            each, note -> each.endsWith(own) || (note != null && note.place() == place)))
                    .map(each -> Map.entry(each, lastWrite(each)))
                    .sorted(Map.Entry.<Path, Long>comparingByValue().reversed())
                    .map(Map.Entry::getKey)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(folder + " cannot be read: " + FileErrors.text(e), e);
        }
    }

    private static long lastWrite(Path directory) {
        try (Stream<Path> files = Files.walk(directory.resolve("groups"))) {
            return files.mapToLong(file -> file.toFile().lastModified()).max().orElse(0);
        } catch (IOException | UncheckedIOException inUseOrEmpty) {
            return 0;
        }
    }

    private Optional<NodeDirectory> openIfFree(Path path) {
        try {
            return Optional.of(open(path));
        } catch (LogRefusedException e) {
            if (e.reason() != LogRefusedException.Reason.LOCKED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Other users of the machine may create any name among the temporary files. */
    private static Path ownFolder() {
        String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9._-]", "_");
        Path folder = Path.of(System.getProperty("java.io.tmpdir"), "murmuration-transient-" + user);
        try {
            PrivateFiles.createFolder(folder);
            Path probe = Files.createTempFile(folder, "owner", "");
            try {
                if (!Files.getOwner(probe).equals(Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS))) {
                    throw new IOException("it belongs to another user");
                }
            } finally {
                Files.delete(probe);
            }
            return folder;
        } catch (IOException e) {
            throw new IllegalStateException(
                    folder + " cannot be used (" + FileErrors.text(e) + "): make the folder of temporary files"
                            + " writable, or set murmuration.consensus.data-dir",
                    e);
        }
    }

    @Override
    public Transport listening(Executor owner, Transport.Receiver receiver) {
        CoordinationSettings.Network network = settings.network();
        if (network.artery()) {
            return artery(receiver);
        }
        Membership.get(system).storeListensAt(network.binding());
        return SocketTransport.open(sockets().at(network.binding()), receiver).joinedBy(own);
    }

    @Override
    public Transport dialling(Executor owner, Transport.Receiver receiver) {
        return settings.network().artery()
                ? artery(receiver)
                : SocketTransport.dialling(sockets(), receiver).joinedBy(own);
    }

    private Transport artery(Transport.Receiver receiver) {
        SocketSettings names = sockets();
        return ArteryTransport.open(system, names.cluster(), names.node(), EventLoop.current(), receiver);
    }

    private SocketSettings sockets() {
        MembershipSettings membership = membership();
        String name = membership.name().isEmpty() ? "unnamed" : membership.name();
        SecuritySettings security = SecuritySettings.from(system.settings().config());
        SocketSettings usual = SocketSettings.loopback(membership.swim().cluster(), name)
                .within(settings.heap().ofConnections(settings.network().maxClients(), security.keys() != null))
                .encryptedBy(
                        security.keys() == null
                                ? null
                                : new SocketSettings.Encryption(security.keys(), security.acceptOpen()));
        return settings.contacts().addresses().isEmpty() ? usual : usual.toAnyCluster();
    }

    private MembershipSettings membership() {
        return Membership.get(system).settings();
    }
}
