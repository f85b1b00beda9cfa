package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.store.Children;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The processes of one cluster, and their loopback interface: their own, if Linux grants a
 * namespace.
 */
final class Network implements AutoCloseable {

    private static final String HOLD = "ip link set lo up && command -v nsenter && exec cat";

    private final Children children = new Children();
    private final Path folder;
    private List<String> enter = List.of();
    private Path counters = Path.of("/proc/net/dev");

    /** What the kernel has passed through loopback: whole IP packets, of UDP and TCP alike. */
    record Traffic(long bytes, long packets) {

        /** Reads the line of loopback in the text of {@code /proc/net/dev}. */
        static Optional<Traffic> of(String devices) {
            return devices.lines()
                    .map(String::strip)
                    .filter(line -> line.startsWith("lo:"))
                    .map(line -> line.substring("lo:".length()).strip().split(" +", -1))
                    .map(fields -> new Traffic(Long.parseLong(fields[0]), Long.parseLong(fields[1])))
                    .findFirst();
        }
    }

    /** @param folder gets a folder for each process */
    Network(Path folder) {
        this.folder = folder;
        if (!hold("-n", List.of("-n"))) {
            hold("-rn", List.of("-U", "-n", "--preserve-credentials"));
        }
    }

    /** Starts a process that keeps a new namespace open; returns whether that has worked. */
    private boolean hold(String unshare, List<String> nsenter) {
        try {
            Process holder = children.start(List.of("unshare", unshare, "sh", "-c", HOLD), folder, true);
            if (holder.inputReader(StandardCharsets.UTF_8).readLine() == null) {
                return false;
            }
            enter = new ArrayList<>(List.of("nsenter", "-t", Long.toString(holder.pid())));
            enter.addAll(nsenter);
            counters = Path.of("/proc", Long.toString(holder.pid()), "net/dev");
            return true;
        } catch (IOException noUnshare) {
            return false;
        }
    }

    boolean isPrivate() {
        return !enter.isEmpty();
    }

    /** Returns the traffic so far; empty if the system does not report it. */
    Optional<Traffic> traffic() throws IOException {
        return Files.exists(counters) ? Traffic.of(Files.readString(counters)) : Optional.empty();
    }

    /**
     * Starts a process in a folder of this name.
     *
     * @param lines gets each line of its output at once, on a thread for this process
     */
    Process start(List<String> command, String name, Consumer<String> lines) throws IOException {
        List<String> whole = new ArrayList<>(enter);
        whole.addAll(command);
        Process process = children.start(whole, folder.resolve(name), true);
        Thread reader = new Thread(() -> read(process, lines), "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
        return process;
    }

    private static void read(Process process, Consumer<String> lines) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.accept(line);
            }
        } catch (IOException killed) {
            // The output of a killed process is closed.
        }
    }

    /** Sends a signal, such as STOP. */
    static void signal(Process process, String signal) throws IOException, InterruptedException {
        String command = "kill -" + signal + " " + process.pid();
        if (new ProcessBuilder("sh", "-c", command).start().waitFor() != 0) {
            throw new IOException(command + " has failed");
        }
    }

    /** Kills a process and waits until it has ended. */
    void kill(Process process) {
        children.kill(process);
    }

    @Override
    public void close() {
        children.close();
    }
}
