package io.murmuration.agent.cli;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The process of a {@link Watchdog} on a system without a shell. It reads the same lines. */
final class JavaWatchdog {

    private static final long LOOK_MILLIS = 200;

    private JavaWatchdog() {}

    static ProcessBuilder command() {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx16m",
                "-Xint",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                JavaWatchdog.class.getName());
        // Options for the command, such as the port of a debugger, can keep it from starting.
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(java.environment()::remove);
        return java;
    }

    public static void main(String[] arguments) {
        Scanner lines = new Scanner(System.in, StandardCharsets.UTF_8);
        lines.nextLine(); // the mark, which is of no use here
        if (lines.hasNextLong()) {
            // A handle knows when its process has started, so it kills no later one of that id.
            Set<ProcessHandle> family = new HashSet<>();
            ProcessHandle.of(lines.nextLong()).ifPresent(family::add);
            CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
            Thread reader = new Thread(() -> read(lines, hasEnded));
            reader.setDaemon(true);
            reader.start();
            while (!hasEnded.isDone()) {
                follow(family);
                hasEnded.copy()
                        .completeOnTimeout(false, LOOK_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            }
            if (!hasEnded.join()) {
                family.forEach(JavaWatchdog::kill);
            }
        }
    }

    /** Completes with false if the program must be killed. */
    private static void read(Scanner lines, CompletableFuture<Boolean> hasEnded) {
        CompletableFuture<Boolean> isRenewed = new CompletableFuture<>();
        while (lines.hasNext(Watchdog.WITHIN)) {
            lines.next();
            long millis = new BigDecimal(lines.next()).movePointRight(3).longValue();
            isRenewed.complete(true);
            isRenewed = new CompletableFuture<>();
            CompletionStage<Boolean> timer = isRenewed.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS);
            timer.thenAccept(inTime -> {
                if (!inTime) {
                    hasEnded.complete(false);
                }
            });
        }
        hasEnded.complete(lines.hasNext() && !lines.next().equals(Watchdog.STOPPED));
    }

    /** Only memory links a process to the program once its parent has ended. */
    static void follow(Set<ProcessHandle> family) {
        family.removeIf(each -> !each.isAlive());
        // Each call of descendants() would read all processes of the machine.
        Map<ProcessHandle, List<ProcessHandle>> children = new HashMap<>();
        ProcessHandle.allProcesses()
                .filter(each -> !family.contains(each))
                .forEach(each -> each.parent()
                        .ifPresent(parent -> children.computeIfAbsent(parent, any -> new ArrayList<>())
                                .add(each)));
        ArrayDeque<ProcessHandle> open = new ArrayDeque<>(family);
        while (!open.isEmpty()) {
            children.getOrDefault(open.remove(), List.of()).stream()
                    .filter(family::add)
                    .forEach(open::add);
        }
    }

    static void kill(ProcessHandle program) {
        List<ProcessHandle> children = program.children().toList();
        program.destroyForcibly();
        children.forEach(JavaWatchdog::kill);
    }
}
