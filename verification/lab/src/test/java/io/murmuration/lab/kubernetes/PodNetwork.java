package io.murmuration.lab.kubernetes;

import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Network namespaces on a bridge. They reach each other and the name server of this process, and
 * nothing else. Everything is removed at the end, also when the JVM is asked to end.
 */
final class PodNetwork implements AutoCloseable {

    /** For tests of networks (RFC 2544), so that no machine uses it. */
    private static final String SUBNET = "198.18.53.";

    private static final String PREFIX = "mmr-test";

    /** Undone in reverse order. */
    private final Deque<Runnable> made = new ArrayDeque<>();

    private final Thread atEnd = new Thread(this::undo);
    final NameServer names;
    private int lastAddress = 1;
    private int lastPod;

    PodNetwork() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(atEnd);
        try {
            run("ip", "link", "add", PREFIX, "type", "bridge");
            made.push(() -> quietly("ip", "link", "del", PREFIX));
            run("ip", "addr", "add", SUBNET + "1/24", "dev", PREFIX);
            run("ip", "link", "set", PREFIX, "up");
            names = new NameServer(new InetSocketAddress(SUBNET + "1", 53));
            made.push(names::close);
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns why this machine cannot run pods; empty if it can. */
    static String missing() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return "only root can make network namespaces";
        }
        try {
            run("ip", "netns", "add", PREFIX);
            run("ip", "netns", "del", PREFIX);
            run("nsenter", "--version");
            return "";
        } catch (IOException e) {
            return "no network namespaces here: "
                    + e.getMessage().lines().findFirst().orElse("");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    static String run(String... command) throws IOException, InterruptedException {
        return Programs.run(Path.of("").toAbsolutePath(), List.of(command), "a command failed");
    }

    private static void quietly(String... command) {
        try {
            run(command);
        } catch (IOException e) {
            // It is gone already.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A namespace with one address. */
    record Place(String namespace, String address) {}

    /** Makes a namespace with an address that no other had. */
    Place make(String search) throws IOException, InterruptedException {
        String namespace = PREFIX + ++lastPod;
        String address = SUBNET + ++lastAddress;
        run("ip", "netns", "add", namespace);
        made.push(() -> quietly("ip", "netns", "del", namespace));
        mountPoint(Path.of("/etc/netns"));
        Path etc = Files.createDirectories(Path.of("/etc/netns", namespace));
        made.push(() -> quietly("rm", "-r", etc.toString()));
        Files.writeString(
                etc.resolve("resolv.conf"), "nameserver " + SUBNET + "1\nsearch " + search + "\noptions ndots:5\n");
        run("ip", "link", "add", namespace, "type", "veth", "peer", "name", "eth0", "netns", namespace);
        // The kernel deletes the links of a namespace some time after the namespace.
        made.push(() -> quietly("ip", "link", "del", namespace));
        run("ip", "link", "set", namespace, "master", PREFIX, "up");
        run("ip", "-n", namespace, "link", "set", "lo", "up");
        run("ip", "-n", namespace, "addr", "add", address + "/24", "dev", "eth0");
        run("ip", "-n", namespace, "link", "set", "eth0", "up");
        return new Place(namespace, address);
    }

    /** Makes a folder where something is mounted. */
    void mountPoint(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            mountPoint(folder.getParent());
            Files.createDirectory(folder);
            made.push(() -> quietly("rmdir", folder.toString()));
        }
    }

    /** Makes an empty file where one is mounted. */
    void mountPointOfFile(Path file) throws IOException {
        mountPoint(file.getParent());
        if (!Files.exists(file)) {
            Files.createFile(file);
            made.push(() -> quietly("rm", file.toString()));
        }
    }

    void atEnd(Runnable task) {
        made.push(task);
    }

    private synchronized void undo() {
        while (!made.isEmpty()) {
            made.pop().run();
        }
    }

    @Override
    public void close() {
        undo();
        Runtime.getRuntime().removeShutdownHook(atEnd);
    }
}
