package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes part in an election, and runs a program while it is the leader. */
@Command(
        name = "campaign",
        description = "Takes part in an election, and runs a program while it is the leader.",
        footer = {
            "",
            "The epoch is in MURMURATION_EPOCH. The program can publish another value with",
            "`murmuration elect proclaim`. When it ends, the next participant leads.",
            "",
            "Exit code: that of the program; 1 if it was not elected in time, or lost its",
            "leadership: the program is then killed before another participant can lead; 4 if",
            "no majority of the cluster answered in time."
        })
final class ElectCampaign extends NodeCommandOptions {

    static final String ELECTION = "MURMURATION_ELECTION";
    static final String EPOCH = "MURMURATION_EPOCH";
    static final String LEASE = "MURMURATION_LEASE";

    @Parameters(index = "0", paramLabel = "NAME", description = "The election.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "PROGRAM", description = "The program to run, after --.")
    private List<String> program = new ArrayList<>();

    @Option(names = "--value", paramLabel = "TEXT", description = "Published to all observers, such as an address.")
    private String value = "";

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "0 to 255 (default: 0); the waiting participant with the highest priority is next.")
    private int priority;

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Longest wait for leadership (default: no limit).")
    private @Nullable Duration timeout;

    @Option(
            names = "--ttl",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time until another participant can lead if this command is killed (default: 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    @Override
    void check() {
        if (program.isEmpty()) {
            throw usage("give the program to run: murmuration elect campaign NAME -- PROGRAM");
        } else if (priority < 0 || priority > 255) {
            throw usage("--priority must be from 0 to 255, not " + priority);
        } else if (ttl.toMillis() < 1_000) {
            throw usage("--ttl must be 1s or more, not " + TimeSpan.show(ttl.toMillis()));
        }
        ProgramFile.check(program, ExitCode.FAILED);
    }

    @Override
    int ask(NodeClient client) {
        String what = "leadership of '" + name + "'";
        long asked = System.nanoTime();
        LockOverHttp.Granted granted = LockOverHttp.ELECTION.obtain(
                client,
                name,
                new LockOverHttp.Waiting(ttl, timeout),
                request -> request.with("holder", HolderName.of("elect"))
                        .with("value", value)
                        .with("priority", priority));
        long epoch = granted.token();
        try (ProgramLease lease = granted.lease()) {
            if (epoch == 0) {
                String why = LockOverHttp.ELECTION.quiet(client).orElse("`murmuration elect list` shows who leads");
                throw new CommandFailure(ExitCode.FAILED, what + " was not acquired in time: " + why);
            }
            report(epoch, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked));
            return lease.run(program, what, Map.of(ELECTION, name, EPOCH, Long.toString(epoch), LEASE, lease.id()));
        }
    }

    private void report(long epoch, long waitedMillis) {
        if (json()) {
            out().println(JsonNodeFactory.instance
                    .objectNode()
                    .put("name", name)
                    .put("epoch", epoch)
                    .put("waited_ms", waitedMillis));
            out().flush();
        } else {
            note("leading '" + name + "' under epoch " + epoch);
        }
    }
}
