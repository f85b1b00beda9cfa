package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A node that is told to stop while it starts, as by SIGTERM. */
@Tag("real-time")
class StoppedStartTest {

    @SuppressWarnings("InlineFormatString") // It is too long for its call.
    private static final String SETTINGS = """
            akka {
              actor.typed.extensions = ["%s"]
              coordinated-shutdown.phases.before-service-unbind.timeout = 60 s
            }
            """;

    /** Stops the actor system at its start. The shutdown waits until the node has joined. */
    public static final class Stop extends ExtensionId<Stop> implements Extension {

        private static final Stop INSTANCE = new Stop();

        /** Called by Akka. */
        public static Stop getInstance() {
            return INSTANCE;
        }

        @Override
        public Stop createExtension(ActorSystem<?> system) {
            CompletableFuture<Done> joined = new CompletableFuture<>();
            Membership.get(system).listen(new Published(joined), Runnable::run);
            CoordinatedShutdown.get(system)
                    .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "await-join", () -> joined);
            system.terminate();
            return this;
        }
    }

    /** Waits until the node has published its endpoint, the last step of its start. */
    private record Published(CompletableFuture<Done> done) implements MembershipListener {

        @Override
        public void onSnapshot(MembershipView view) {}

        @Override
        public void onEvent(MembershipEvent event) {
            if (event instanceof MembershipEvent.TagsChanged change
                    && change.member().endpoint("http").isPresent()) {
                done.complete(Done.getInstance());
            }
        }
    }

    @Test
    void itDoesNotSayThatItIsUp(@TempDir Path folder) throws Exception {
        Path settings = Files.writeString(folder.resolve("node.conf"), SETTINGS.formatted(Stop.class.getName()));
        StringWriter out = new StringWriter();
        CommandLine line = Murmuration.commandLine().setOut(new PrintWriter(out, true));
        String[] command = {
            "node",
            "--name",
            "alpha",
            "--bind",
            "127.0.0.1:0",
            "--http",
            "127.0.0.1:0",
            "--config",
            settings.toString(),
            "--run-dir",
            folder.toString()
        };

        int code = CompletableFuture.supplyAsync(() -> line.execute(command)).get(60, TimeUnit.SECONDS);

        assertThat(code).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).isEmpty();
    }
}
