package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Acquires a lock of the cluster and runs a command while it is held. */
@Command(
        name = "lock",
        customSynopsis = {"murmuration lock [OPTIONS] NAME -- COMMAND...", "murmuration lock (list | waits) [OPTIONS]"},
        description = "Acquires a lock of the cluster and runs a command while the lock is held.",
        footer = {
            "",
            "The fencing token is in MURMURATION_LOCK_TOKEN. With --hold, the command gets a",
            "SIGTERM after four fifths of that time, and a SIGKILL after nine tenths.",
            "Both come up to a fifth sooner if it has more processes than a tenth of that",
            "time has milliseconds.",
            "",
            "The same goes for --ttl while the lease cannot be renewed, so the command ends",
            "before another can get the lock. If this process is killed or stays paused, its",
            "command is killed too. A command that a signal ends takes its child processes",
            "with it. One that ends by itself leaves them running, so let it wait for them.",
            "",
            "Exit code: that of the command; 1 if the lock was not acquired in time, or was",
            "lost while the command ran, which is then killed; 4 if no majority of the",
            "cluster answered in time."
        })
@Subcommands({LockCommand.Held.class, LockCommand.Waits.class})
final class LockCommand extends NodeCommandOptions {

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The lock's name.")
    private @Nullable String name;

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command to run, after --.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--and",
            paramLabel = "NAME",
            description = "Another lock, acquired together with the first. Repeatable.")
    private List<String> others = new ArrayList<>();

    @Option(names = "--shared", description = "Acquire the lock in shared mode.")
    private boolean shared;

    @Option(names = "--permits", paramLabel = "N", description = "Acquire N permits of a semaphore; needs --limit.")
    private @Nullable Integer permits;

    @Option(names = "--limit", paramLabel = "N", description = "Total number of permits of the semaphore.")
    private @Nullable Integer limit;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for the lock (default: no limit); 0s: do not wait.")
    private @Nullable Duration timeout;

    @Option(
            names = "--hold",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest time to hold the lock (default: until the command ends).")
    private @Nullable Duration hold;

    @Option(
            names = "--delay",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Keep the lock blocked for this time if this command dies while it holds it (default: 0s).")
    private Duration delay = Duration.ZERO;

    @Option(
            names = "--ttl",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time until the lock is released if this command is killed (default: 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    @Override
    void check() {
        if (name == null || command.isEmpty()) {
            throw usage("give the lock and the command: murmuration lock NAME -- COMMAND");
        } else if ((permits == null) != (limit == null)) {
            throw usage("--permits and --limit go together");
        } else if (shared && permits != null) {
            throw usage("--shared and --permits exclude each other");
        } else if (!others.isEmpty() && (shared || permits != null)) {
            throw usage("--and needs exclusive locks: leave out --shared and --permits");
        } else if (hold != null && hold.toMillis() < 100) {
            throw usage("--hold must be 100ms or more, not " + TimeSpan.show(hold.toMillis()));
        } else if (ttl.toMillis() < 1_000) {
            throw usage("--ttl must be 1s or more, not " + TimeSpan.show(ttl.toMillis()));
        }
        ProgramFile.check(command, ExitCode.FAILED);
    }

    @Override
    int ask(NodeClient client) {
        List<String> names = names();
        String what = "lock '" + String.join("' and '", names) + "'";
        long asked = System.nanoTime();
        String first = Objects.requireNonNull(name);
        LockOverHttp.Granted granted =
                LockOverHttp.LOCK.obtain(client, first, new LockOverHttp.Waiting(ttl, timeout), this::withMode);
        long token = granted.token();
        try (ProgramLease lease = granted.lease()) {
            if (token == 0) {
                String why = LockOverHttp.LOCK.quiet(client).orElse("`murmuration lock list` shows its holder");
                throw new CommandFailure(ExitCode.FAILED, what + " was not acquired in time: " + why);
            }
            if (!delay.isZero()) {
                // If only the lease ended, the delay would apply as if this command had died.
                lease.releaseBy(LockOverHttp.LOCK.under(lease, first));
            }
            if (hold != null) {
                lease.limit(
                        LockOverHttp.LOCK
                                .grantedNanos(client, first, granted, limit)
                                .orElseThrow(() -> ProgramLease.lostBefore(what)),
                        hold);
            }
            long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked);
            if (json()) {
                ObjectNode held = JsonNodeFactory.instance
                        .objectNode()
                        .put("name", name)
                        .put("token", token)
                        .put("waited_ms", waited);
                names.forEach(held.putArray("names")::add);
                out().println(held);
            } else {
                note(what + " held under token " + token);
            }
            out().flush();
            return lease.run(command, what, Map.of("MURMURATION_LOCK_TOKEN", Long.toString(token)));
        }
    }

    private List<String> names() {
        List<String> names = new ArrayList<>(others);
        names.add(0, Objects.requireNonNull(name));
        return names;
    }

    /** Adds lock mode, time limits and further locks to the request. */
    private RequestPath withMode(RequestPath request) {
        boolean waits = timeout == null || !timeout.isZero();
        request.with("holder", HolderName.of("lock"))
                .with("mode", shared ? "shared" : permits != null ? "permits" : "exclusive")
                .with("permits", permits == null ? null : permits.toString())
                .with("limit", limit == null ? null : limit.toString())
                .with("hold_ms", hold == null ? 0 : hold.toMillis())
                .with("delay_ms", delay.toMillis())
                .with("wait", waits);
        others.forEach(other -> request.with("name", other));
        return request;
    }

    /** Lists holders and waiters. */
    @Command(name = "list", description = "Lists the holders and waiters of locks.")
    static final class Held extends NodeCommandOptions {

        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description = "One lock; a name that ends with a slash stands for all that start with it. Without it: "
                        + "all locks.")
        private @Nullable String name;

        @Override
        int ask(NodeClient client) {
            print(client.ask("GET", new RequestPath("/locks").with("name", name).toString()), Held::table);
            return ExitCode.OK;
        }

        private static List<String> table(JsonNode answer) {
            TextTable table = new TextTable("LOCK", "STATE", "FOR>", "MODE", "TOKEN>", "HOLDER");
            for (JsonNode entry : answer.path("locks")) {
                table.add(
                        names(entry),
                        entry.path("state").asText(),
                        TimeSpan.show(entry.path("for_ms").asLong()),
                        mode(entry),
                        entry.path("token").asLong() == 0
                                ? ""
                                : entry.path("token").asText(),
                        holder(entry));
            }
            return new ArrayList<>(table.lines());
        }

        private static String mode(JsonNode entry) {
            return entry.path("limit").asInt() == 0
                    ? entry.path("mode").asText()
                    : String.format(
                            Locale.ROOT,
                            "%d of %d permits",
                            entry.path("permits").asInt(),
                            entry.path("limit").asInt());
        }
    }

    /** Shows which holder blocks which waiter. */
    @Command(
            name = "waits",
            description = "Shows for each waiter which holder or earlier waiter blocks it, then the deadlocks.")
    static final class Waits extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            JsonNode answer = client.ask("GET", "/locks/waits");
            print(answer, Waits::lines);
            if (!json() && answer.path("more").asBoolean()) {
                note("the list is incomplete: too many wait");
            }
            if (!json()
                    && answer.path("more_deadlocks").asBoolean()
                    && !answer.path("waits").isEmpty()) {
                note("the search for deadlocks is incomplete: too many wait, or a replica runs an older release");
            }
            return ExitCode.OK;
        }

        private static List<String> lines(JsonNode answer) {
            List<String> lines = new ArrayList<>();
            for (JsonNode wait : answer.path("waits")) {
                JsonNode blocker = wait.path("blocker");
                lines.add(holder(wait.path("waiter")) + " waits for lock "
                        + wait.path("name").asText()
                        + (blocker.path("token").asLong() == 0 ? ", queued behind " : ", held by ")
                        + holder(blocker)
                        + otherPath(blocker, wait.path("name").asText()));
            }
            for (JsonNode deadlock : answer.path("deadlocks")) {
                lines.add("deadlock: " + deadlock.path("text").asText());
            }
            return lines;
        }

        /** In a tree, the blocker may have a path above or below that of the waiter. */
        private static String otherPath(JsonNode blocker, String name) {
            boolean differs = blocker.path("mode").asText().startsWith("tree-")
                    && !names(blocker).equals(name);
            return differs ? " at " + names(blocker) : "";
        }
    }

    private static String names(JsonNode entry) {
        List<String> names = new ArrayList<>();
        entry.path("names").forEach(each -> names.add(each.asText()));
        return String.join(" + ", names);
    }

    private static String holder(JsonNode entry) {
        String holder = entry.path("holder").asText();
        return holder.isEmpty() ? "session " + entry.path("session").asText() : holder;
    }
}
