package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Starts a node, and runs commands of the launcher beside it, one after the other. */
public final class CommandRounds {

    private static final String HELP = "--help";
    private static final List<String> COMMANDS = List.of(HELP, "members", "kv get key");

    private CommandRounds() {}

    /**
     * Returns the milliseconds of each run, by command.
     *
     * @throws IOException if a command fails
     */
    public static Map<String, List<Double>> run(int rounds, Home home) throws IOException, InterruptedException {
        Path folder = Rota.fresh(home.work("commands"));
        Map<String, List<Double>> millis = new LinkedHashMap<>();
        try (Children children = new Children()) {
            String anyPort = Site.HOST + ":0";
            List<String> node = line(home, "node --memory --expect 1 --bind " + anyPort + " --http " + anyPort);
            if (children.start(node, folder, true)
                            .inputReader(StandardCharsets.UTF_8)
                            .readLine()
                    == null) {
                throw new IOException("the node has not started: see " + folder.resolve(Children.LOG));
            }
            time(children, line(home, "kv put key value"), folder);
            for (int round = 0; round < rounds; round++) {
                for (String command : COMMANDS) {
                    millis.computeIfAbsent(command, any -> new ArrayList<>())
                            .add(time(children, line(home, command), folder));
                }
            }
        }
        Rota.remove(folder);
        return millis;
    }

    private static List<String> line(Home home, String command) {
        List<String> line = new ArrayList<>(List.of(home.launcher().toString()));
        line.addAll(List.of(command.split(" ", -1)));
        if (!command.equals(HELP)) {
            line.addAll(List.of("--run-dir", "run"));
        }
        return line;
    }

    private static double time(Children children, List<String> line, Path folder)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        int code = children.start(line, folder, false).waitFor();
        if (code != 0) {
            throw new IOException(line + " has ended with code " + code + ": see " + folder.resolve(Children.LOG));
        }
        return (System.nanoTime() - begun) / 1e6;
    }
}
