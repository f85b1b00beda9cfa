package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a program, and registers it for as long as it runs. */
@Command(
        name = "run",
        description = "Runs a program in any language, and registers it as an instance while it runs.",
        footer = {
            "",
            "At a SIGTERM, the instance is deregistered first, then the program gets the",
            "signal. If its node ends or does not answer, another one of this machine takes over: any,",
            "or one of those given with several --node or --http. While none answers, the program",
            "goes on, and is registered again later.",
            "",
            "Exit code: that of the program."
        })
final class ServiceRun extends NodeCommandOptions {

    @Parameters(index = "0", paramLabel = "NAME", description = "The service.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "PROGRAM", description = "The program to run, after --.")
    private List<String> program = new ArrayList<>();

    @Mixin
    private final ServiceCommand.Definition definition = new ServiceCommand.Definition();

    @Option(names = "--check-http", paramLabel = "PATH", description = "Check that a GET of this path returns 2xx.")
    private @Nullable String http;

    @Option(names = "--check-https", paramLabel = "PATH", description = "The same over HTTPS.")
    private @Nullable String https;

    @Option(
            names = "--check-ca",
            paramLabel = "FILE",
            description =
                    "Certificates that the HTTPS check trusts: CAs, or self-signed ones (default: those of Java).")
    private String ca = "";

    @Option(
            names = "--check-name",
            paramLabel = "HOST",
            description = "Host name in the certificate (default: the address of the instance).")
    private String certified = "";

    @Option(names = "--check-any-certificate", description = "Let the HTTPS check accept every certificate.")
    private boolean anyCertificate;

    @Option(names = "--check-tcp", description = "Check that the port accepts connections.")
    private boolean tcp;

    @Option(
            names = "--check-every",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time between two checks (default: 10s).")
    private Duration every = Duration.ofSeconds(10);

    @Option(
            names = "--ttl",
            paramLabel = "SPAN",
            converter = TimeSpan.class,
            description = "Time until the instance is removed if this command is killed (default: 10s).")
    private Duration ttl = Duration.ofSeconds(10);

    /** What the options ask for, after {@link #check}. */
    final List<Check> checks = new ArrayList<>();

    @Override
    void check() {
        if (program.isEmpty()) {
            throw usage("give the program to run: murmuration service run NAME --port PORT -- PROGRAM");
        } else if (ttl.toMillis() < 1_000) {
            throw usage("--ttl must be 1s or more, not " + TimeSpan.show(ttl.toMillis()));
        } else if (!definition.hasPort() && (http != null || https != null || tcp)) {
            throw usage("an instance without a port cannot have an HTTP or TCP check");
        }
        try {
            if (http != null) {
                checks.add(Check.http(http).every(every));
            }
            if (https != null) {
                checks.add(Check.http(https)
                        .accepting(new Check.Tls(ca, certified, !anyCertificate))
                        .every(every));
            }
            if (tcp) {
                checks.add(Check.tcp().every(every));
            }
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    @Override
    int run() {
        return ask(connectAny().get(0));
    }

    @Override
    int ask(NodeClient client) {
        ServiceUpkeep upkeep = new ServiceUpkeep(this::connectAny, name, definition.path(name), ttl, new Report());
        upkeep.reserve(checks);
        try (upkeep) {
            return PlainProgram.run(client, program, upkeep::begin, upkeep::close);
        }
    }

    /** Prints what happens to the instance. */
    private final class Report implements ServiceUpkeep.Listener {

        @Override
        public void changed(ServiceInstance instance, boolean registered) {
            String health = ServiceUpkeep.name(instance.health());
            if (json()) {
                out().println(JsonNodeFactory.instance
                        .objectNode()
                        .put("name", name)
                        .put("id", instance.id())
                        .put("address", instance.address())
                        .put("port", instance.port())
                        .put("health", health)
                        .put("reason", instance.reason()));
                out().flush();
            } else if (registered) {
                note("registered as '" + instance.id() + "', " + health);
            } else {
                String reason = instance.reason();
                note("'" + instance.id() + "' is " + health + (reason.isEmpty() ? "" : ": " + reason));
            }
        }

        @Override
        public void problem(String text) {
            note(text);
        }
    }
}
