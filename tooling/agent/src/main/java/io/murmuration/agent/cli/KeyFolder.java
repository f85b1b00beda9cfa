package io.murmuration.agent.cli;

import io.murmuration.membership.member.Address;
import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Certificates;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The key files that a folder has before new ones are made. They show what the nodes of the cluster
 * use, and so which new files would cut them off.
 */
final class KeyFolder {

    /**
     * Whose files are made: nodes with their addresses, and users. The file that all nodes share
     * counts as that of a node named {@link #SHARED} with an empty address.
     */
    record Named(Map<String, String> nodes, List<String> users) {}

    /** The name of the file that all nodes can share. */
    static final String SHARED = "shared";

    static final String ENDING = ".keys";

    private static final long MAX_BYTES = 1 << 20;

    private final Path folder;
    private final String cluster;
    private final SortedMap<Path, Keys> files = new TreeMap<>();
    private final SortedMap<Path, Authority> authorities = new TreeMap<>();

    KeyFolder(Path folder, String cluster) throws IOException {
        this.folder = folder;
        this.cluster = cluster;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*" + ENDING)) {
            for (Path file : found) {
                read(file);
            }
        }
    }

    private void read(Path file) {
        try {
            String text = text(file);
            try {
                files.put(file, Keys.parse(text));
            } catch (IllegalArgumentException e) {
                authorities.put(file, Authority.parse(text));
            }
        } catch (IOException | IllegalArgumentException e) {
            // The file is damaged, or has no keys: it shows nothing.
        }
    }

    /** Returns the text of a key file. */
    static String text(Path file) throws IOException {
        if (Files.isDirectory(file) || Files.size(file) > MAX_BYTES) {
            throw new IllegalArgumentException("this is no key file");
        }
        return SavedText.orLatin1(SavedText.bytes(file, (int) MAX_BYTES));
    }

    Path target(String name) {
        return folder.resolve(name + ENDING);
    }

    /** Returns the keys that a node or user of the cluster has here; null if there are none. */
    @Nullable
    Keys of(String name) {
        Keys found = files.get(target(name));
        return found != null
                        && found.subject().cluster().equals(cluster)
                        && nameOf(found).equals(name)
                ? found
                : null;
    }

    private static String nameOf(Keys keys) {
        return isShared(keys) ? SHARED : keys.subject().name();
    }

    private static boolean isShared(@Nullable Keys keys) {
        return keys != null && keys.subject().kind() == Subject.Kind.ANY_NODE;
    }

    /** Returns whether the file of this name is the one that all nodes share. */
    boolean isShared(String name) {
        return isShared(of(name));
    }

    /** Returns whether there is a file of a user with this name. */
    boolean isUser(String name) {
        Keys keys = of(name);
        return keys != null && keys.subject().kind() == Subject.Kind.USER;
    }

    private SortedMap<String, Keys> all(Subject.Kind kind) {
        SortedMap<String, Keys> all = new TreeMap<>();
        for (Keys each : files.values()) {
            String name = nameOf(each);
            if ((isShared(each) ? Subject.Kind.NODE : each.subject().kind()) == kind && each.equals(of(name))) {
                all.put(name, each);
            }
        }
        return all;
    }

    private static CommandFailure refused(String why) {
        return new CommandFailure(ExitCode.FAILED, why);
    }

    /** Refuses a second CA for a cluster that has one. */
    void refuseOtherAuthority(String name) {
        Path usual = target(name);
        refuseOtherCluster(usual);
        Path known = authorityOf(all(Subject.Kind.NODE).values());
        Path file = known == null && Files.exists(usual) ? usual : known;
        if (file != null) {
            throw refused(file + " exists, nothing was written: give --ca " + file
                    + " to add nodes or users, or to renew their keys");
        }
        for (Keys keys : files.values()) {
            if (keys.equals(of(nameOf(keys)))) {
                throw refused(withoutAuthority(target(nameOf(keys))));
            }
        }
    }

    private String withoutAuthority(Path target) {
        return target + " exists, nothing was written: give --ca FILE, with the CA of cluster " + cluster
                + ", to add keys or to renew them, or --out DIR for the files of a new cluster";
    }

    /** Returns the file of the CA that has signed some keys; else of any; null if there is none. */
    private @Nullable Path authorityOf(Iterable<Keys> signed) {
        Path any = null;
        for (Map.Entry<Path, Authority> each : authorities.entrySet()) {
            if (each.getValue().cluster().equals(cluster)) {
                any = any == null ? each.getKey() : any;
                X509Certificate own = each.getValue().certificates().get(0);
                for (Keys keys : signed) {
                    if (hasSigned(own, keys)) {
                        return each.getKey();
                    }
                }
            }
        }
        return any;
    }

    private static boolean hasSigned(X509Certificate authority, Keys keys) {
        try {
            keys.chain().get(0).verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private void refuseOtherCluster(Path target) {
        Keys keys = files.get(target);
        Authority authority = authorities.get(target);
        String other = keys != null ? keys.subject().cluster() : authority != null ? authority.cluster() : cluster;
        if (!other.equals(cluster)) {
            throw refused(target + " has keys of cluster " + other
                    + ", nothing was written: choose another folder with --out");
        }
    }

    /**
     * Refuses to write a file in place of one that has to stay.
     *
     * @param replace whether keys are renewed
     * @param known whether they are of a CA that existed before
     */
    void refuseLoss(Path target, boolean replace, boolean known) {
        if (!Files.exists(target)) {
            return;
        }
        refuseOtherCluster(target);
        String exists = target + " exists, nothing was written: ";
        if (authorities.containsKey(target)) {
            throw refused(exists + "it has the keys of a CA, so choose another name");
        }
        if (!known) {
            throw refused(withoutAuthority(target));
        }
        if (!replace) {
            throw refused(exists + "give --replace to renew it");
        }
    }

    /** Returns the keys of nodes that were not revoked. */
    private SortedMap<String, Keys> nodes(Authority authority) {
        SortedMap<String, Keys> nodes = all(Subject.Kind.NODE);
        nodes.keySet().removeIf(authority::isRevoked);
        return nodes;
    }

    /**
     * Returns the CA with what the nodes' files say of revoked names and gossip keys, which another
     * CA of the cluster may have changed.
     *
     * @param file has the CA
     * @throws CommandFailure if nodes do not trust this CA
     */
    Authority caughtUp(Authority authority, Path file) {
        X509Certificate own = authority.certificates().get(0);
        SortedMap<String, Keys> nodes = nodes(authority);
        boolean trusted =
                nodes.values().stream().anyMatch(node -> node.authorities().contains(own));
        Authority next = authority;
        for (Map.Entry<String, Keys> node : nodes.entrySet()) {
            List<X509Certificate> others = node.getValue().authorities();
            if (others.contains(own)) {
                next = next.caughtUpWith(node.getValue());
            } else if (!trusted || !Collections.disjoint(others, authority.certificates())) {
                Path held = target(node.getKey());
                throw refused(held + " does not trust the CA of " + file + " (" + Certificates.nameOf(own)
                        + "), but another one (" + Certificates.namesOf(others) + "), nothing was written: give --ca "
                        + fileOf(others) + (trusted ? ", or delete " + held + " if this node is gone" : ""));
            }
        }
        return next;
    }

    /** Returns the file that has the keys of one of these CAs, for an option. */
    private String fileOf(List<X509Certificate> certificates) {
        return authorities.entrySet().stream()
                .filter(each ->
                        certificates.contains(each.getValue().certificates().get(0)))
                .map(each -> each.getKey().toString())
                .findFirst()
                .orElse("with the file of that one");
    }

    /** Refuses to end the trust in older CAs while this one is not in use everywhere. */
    void refuseEarlyDrop(Authority authority, Path file) {
        List<X509Certificate> trusted = authority.certificates();
        X509Certificate own = trusted.get(0);
        if (authority.hasSuccessor()) {
            throw refused("--drop-old-ca: " + file + " is the old CA (" + Certificates.nameOf(own) + "): give --ca "
                    + fileOf(trusted.subList(1, trusted.size())));
        }
        if (trusted.size() == 1) {
            throw refused("--drop-old-ca: there is no old CA: the files trust that of " + file + " only ("
                    + Certificates.nameOf(own) + ")");
        }
        for (Map.Entry<String, Keys> node : nodes(authority).entrySet()) {
            for (X509Certificate old : trusted.subList(1, trusted.size())) {
                if (hasSigned(old, node.getValue())) {
                    throw refused("--drop-old-ca: " + target(node.getKey()) + " is still of the old CA ("
                            + Certificates.nameOf(old) + "), nothing was written: the second step is missing. Do the "
                            + "same without --drop-old-ca, and copy the files, before you do this");
                }
            }
        }
    }

    /**
     * Returns who has no new file although a change concerns it.
     *
     * @param ofAuthority whether the change concerns users, too
     */
    Named leftOut(Authority authority, Named made, boolean ofAuthority) {
        Map<String, String> nodes = new TreeMap<>();
        nodes(authority).forEach((name, keys) -> {
            if (!made.nodes.containsKey(name)) {
                nodes.put(name, keys.address());
            }
        });
        List<String> users = ofAuthority
                ? all(Subject.Kind.USER).keySet().stream()
                        .filter(user -> !made.users.contains(user) && !authority.isRevoked(user))
                        .toList()
                : List.of();
        return new Named(nodes, users);
    }

    /** Returns the addresses of nodes that have no new file, and no former one that names them. */
    List<String> unnamed(Authority authority, Named made) {
        return authority.seeds().stream()
                .filter(seed -> !made.nodes.containsValue(seed)
                        && all(Subject.Kind.NODE).values().stream()
                                .noneMatch(keys -> keys.address().equals(seed)))
                .toList();
    }

    /** Returns what is new in files that are to renew others: names and addresses. */
    List<String> changes(Authority authority, Named made) {
        List<String> lines = new ArrayList<>();
        boolean empty = all(Subject.Kind.NODE).isEmpty();
        made.nodes.forEach((name, address) -> {
            Keys former = of(name);
            if (former == null && !(empty && authority.seeds().contains(address))) {
                lines.add(name + " is new: it had no file here");
            } else if (former != null && !former.address().equals(address)) {
                lines.add(name + " had the address " + former.address() + " before");
            }
        });
        for (String user : made.users) {
            if (of(user) == null && !empty) {
                lines.add(user + " is new: it had no file here");
            }
        }
        return lines;
    }

    /**
     * Returns the port that a node has had, if only its host is given now.
     *
     * @param seeds addresses of nodes, of which one may be the node's
     */
    int formerPort(String name, String host, List<String> seeds, int otherwise) {
        Keys former = of(name);
        if (former != null) {
            return port(former.address(), otherwise);
        }
        List<String> there =
                seeds.stream().filter(seed -> seed.startsWith(host + ":")).toList();
        boolean free = all(Subject.Kind.NODE).values().stream().noneMatch(keys -> there.contains(keys.address()));
        return there.size() == 1 && free ? port(there.get(0), otherwise) : otherwise;
    }

    private static int port(String address, int otherwise) {
        try {
            return Address.parse(address).port();
        } catch (IllegalArgumentException e) {
            return otherwise;
        }
    }
}
