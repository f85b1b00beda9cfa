package io.murmuration.lab.faults;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.WireMessage;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A transient instance that runs workers and entities, and sends them numbered messages until it is
 * told to stop. It talks to {@link TrafficNodes} through files in its working directory.
 *
 * <p>It also runs on milestone 4 and, renamed, on Pekko. So it uses only their API, and no class of
 * the lab but {@link CartSnippets}.
 */
final class TrafficNode {

    /** What gets messages. */
    enum Target {
        SINGLETON,
        SHARDS,
        ENTITIES,
        CARTS;

        boolean isWorker() {
            return this == SINGLETON || this == SHARDS;
        }

        /** Returns the number of its actors. */
        int actors(int entities) {
            return isWorker() ? (this == SHARDS ? WORKER_SLOTS : 1) : entities;
        }

        /** Returns which of its actors gets a message. */
        int actor(int sender, int number, int entities) {
            return (sender * 3_821 + number / RUN) % actors(entities);
        }
    }

    /** So many messages in a row go to one actor. The last is an ask, the others are tells. */
    static final int RUN = 4;

    /** A system property that is true on a node of milestone 4. */
    static final String IS_OLD = "traffic.old";

    static final String SETTINGS = "node.conf";

    /** Gets a line for each message that is handled here: target, actor, token, and its fields. */
    static final String HANDLED = "handled.csv";

    /** Has a line for each target: its name, the number of messages, and the oldest open ask. */
    static final String PROGRESS = "progress.csv";

    /** Gets a line for each ask that fails: target, number, why. */
    static final String FAILED = "failed.csv";

    /** Gets a line for each event that is neither a start nor a stop: target, event. */
    static final String REPORTED = "reported.csv";

    /** If this file appears, the node deletes it and hands the singleton over. */
    static final String HAND_OVER = "hand-over";

    /** If this file appears, the node deletes it and sends no more. */
    static final String ENOUGH = "enough";

    private static final int WORKER_SLOTS = 8;
    private static final int ENTITY_SLOTS = 32;
    private static final int BUFFER = 100_000;
    private static final int TICKS_A_SECOND = 20;

    /** Paces the sender: a slow journal would fill the buffer. */
    private static final int OPEN_ASKS = 128;

    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final Duration STOPPING = Duration.ofSeconds(20);

    /** The times are for an overloaded machine. */
    private static final String DEFAULTS = """
            murmuration.membership.silence { floor = 30 s, ceiling = 40 s }
            murmuration.consensus { transient = on, client.candidate-ttl = 30 s, shutdown.timeout = 3 minutes }
            akka.persistence.journal.plugin = jdbc-journal
            jdbc-journal.bufferSize = 100000
            jdbc-journal { circuit-breaker.call-timeout = 4 minutes, recovery-event-timeout = 4 minutes }
            jdbc-journal.slick {
              profile = "slick.jdbc.PostgresProfile$"
              db { driver = org.postgresql.Driver, numThreads = 5, maxConnections = 5, minConnections = 1 }
              db.connectionTimeout = 60 s
            }
            """;

    interface Command extends WireMessage {}

    /** @param metOld whether a node of milestone 4 has sent, forwarded or got it */
    record Numbered(
            int sender,
            int number,
            boolean metOld,
            @Nullable ActorRef<Integer> replyTo) implements Command {

        // Also runs on each node that reads the message.
        Numbered {
            metOld |= Boolean.getBoolean(IS_OLD);
        }
    }

    record Stop() implements Command {}

    /** The way to the actors of a target. */
    private interface Way {
        void tell(int actor, int number);

        CompletionStage<Integer> ask(int actor, int number);
    }

    private final Murmuration node;
    private final int self;
    private final int entities;
    private final int runsInATick;
    private final boolean hasStopMessages;
    private final OutputStream handled = new FileOutputStream(HANDLED, true);
    private final OutputStream failed = new FileOutputStream(FAILED, true);
    private final OutputStream reported = new FileOutputStream(REPORTED, true);
    private final List<Sender> senders = new ArrayList<>();
    private boolean hasSentEnough;
    private volatile boolean isStopping;

    private TrafficNode(Murmuration node, Config traffic) throws IOException {
        this.node = node;
        self = traffic.getInt("number");
        entities = traffic.getInt("entities");
        runsInATick = Math.max(1, Math.round((float) traffic.getInt("rate") / RUN / TICKS_A_SECOND));
        hasStopMessages = traffic.getBoolean("stop-messages");
    }

    public static void main(String[] arguments) throws Exception {
        Config settings = ConfigFactory.parseFile(new File(SETTINGS)).withFallback(ConfigFactory.parseString(DEFAULTS));
        Murmuration node = Murmuration.start(settings);
        node.awaitCluster(PATIENCE);
        new TrafficNode(node, settings.getConfig("traffic")).run(settings.getEnumList(Target.class, "traffic.targets"));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test fails if the task ends
    private void run(List<Target> targets) {
        targets.forEach(target -> senders.add(new Sender(target, start(target))));
        CoordinatedShutdown.get(node.system())
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "last-messages", this::stop);
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(this::tick, 0, 1000 / TICKS_A_SECOND, TimeUnit.MILLISECONDS);
    }

    private Way start(Target target) {
        return switch (target) {
            case SINGLETON -> {
                ActorRef<Command> proxy = node.coordination().singleton(singleton());
                yield toWorkers(slot -> proxy);
            }
            case SHARDS -> toWorkers(shards()::slot);
            case ENTITIES -> toEntities();
            case CARTS -> toCarts();
        };
    }

    private SingletonWorker<Command> singleton() {
        SingletonWorker<Command> worker = SingletonWorker.of(
                        "singleton", Command.class, token -> noting(Target.SINGLETON, "0", token))
                .withBuffer(BUFFER)
                .withListener(event -> report(Target.SINGLETON, event));
        return hasStopMessages ? worker.withStopMessage(new Stop(), STOPPING) : worker;
    }

    private Shards<Command> shards() {
        ShardedWorker<Command> worker = ShardedWorker.<Command>of(
                        "shards", Command.class, WORKER_SLOTS, (slot, token) -> noting(Target.SHARDS, "" + slot, token))
                .withBuffer(BUFFER)
                .withListener(event -> report(Target.SHARDS, event));
        return node.coordination().sharded(hasStopMessages ? worker.withStopMessage(new Stop(), STOPPING) : worker);
    }

    private Way toWorkers(IntFunction<ActorRef<Command>> proxies) {
        return new Way() {
            @Override
            public void tell(int actor, int number) {
                proxies.apply(actor).tell(new Numbered(self, number, false, null));
            }

            @Override
            public CompletionStage<Integer> ask(int actor, int number) {
                return AskPattern.ask(
                        proxies.apply(actor),
                        replyTo -> new Numbered(self, number, false, replyTo),
                        PATIENCE,
                        node.system().scheduler());
            }
        };
    }

    private Way toEntities() {
        EntityType<Command> type = EntityType.<Command>of(
                        "entities",
                        Command.class,
                        ENTITY_SLOTS,
                        entity -> noting(Target.ENTITIES, entity.id(), entity.token()))
                .withListener(event -> report(Target.ENTITIES, event));
        Entities<Command> all =
                node.coordination().entities(hasStopMessages ? type.withStopMessage(new Stop(), STOPPING) : type);
        return new Way() {
            @Override
            public void tell(int actor, int number) {
                all.entity(Integer.toString(actor)).tell(new Numbered(self, number, false, null));
            }

            @Override
            public CompletionStage<Integer> ask(int actor, int number) {
                return all.entity(Integer.toString(actor))
                        .ask(replyTo -> new Numbered(self, number, false, replyTo), PATIENCE);
            }
        };
    }

    private Way toCarts() {
        Entities<CartSnippets.Command> carts =
                node.coordination().entities(CartSnippets.carts().withListener(event -> report(Target.CARTS, event)));
        return new Way() {
            @Override
            public void tell(int actor, int number) {
                carts.entity(Integer.toString(actor)).tell(new CartSnippets.Add(self + "/" + number));
            }

            @Override
            public CompletionStage<Integer> ask(int actor, int number) {
                tell(actor, number);
                return carts.entity(Integer.toString(actor)).ask(CartSnippets.Size::new, PATIENCE);
            }
        };
    }

    private Behavior<Command> noting(Target target, String actor, long token) {
        return Behaviors.receiveMessage(command -> {
            if (!(command instanceof Numbered message)) {
                return Behaviors.stopped();
            }
            String fields = message.sender() + "," + message.number() + "," + message.metOld();
            note(handled, target + "," + actor + "," + token + "," + fields);
            if (message.replyTo() != null) {
                message.replyTo().tell(message.number());
            }
            return Behaviors.same();
        });
    }

    /** Milestone 4 has no {@code WorkerEvent.Unknown}, so this does not name it. */
    private void report(Target target, WorkerEvent event) {
        if (!(event instanceof WorkerEvent.Started || event instanceof WorkerEvent.Stopped)) {
            note(reported, target + "," + event);
        }
    }

    /** Writes without a buffer, as the process may end at any time. */
    private static void note(OutputStream file, String line) {
        try {
            file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test waits for the successor
    private synchronized void tick() {
        if (isStopping) {
            return;
        }
        if (!hasSentEnough) {
            senders.forEach(Sender::send);
        }
        try {
            Path next = Files.writeString(
                    Path.of(PROGRESS + ".next"),
                    senders.stream().map(Sender::progress).collect(Collectors.joining()));
            Files.move(next, Path.of(PROGRESS), StandardCopyOption.ATOMIC_MOVE);
            hasSentEnough |= Files.deleteIfExists(Path.of(ENOUGH));
            if (Files.deleteIfExists(Path.of(HAND_OVER))) {
                node.coordination().handOver("singleton");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends once more and waits for nothing, so that the node stops with messages on their way. */
    private synchronized CompletionStage<Done> stop() {
        tick();
        isStopping = true;
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    private final class Sender {

        private final Target target;
        private final Way way;
        private final ConcurrentSkipListSet<Integer> open = new ConcurrentSkipListSet<>();
        private int sent;

        Sender(Target target, Way way) {
            this.target = target;
            this.way = way;
        }

        void send() {
            for (int runs = Math.min(runsInATick, OPEN_ASKS - open.size()); runs > 0; runs--) {
                int actor = target.actor(self, sent, entities);
                for (int i = 1; i < RUN; i++) {
                    way.tell(actor, sent++);
                }
                ask(actor, sent++);
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // an ask that stays open fails the test
        private void ask(int actor, int number) {
            open.add(number);
            way.ask(actor, number).whenComplete((answer, failure) -> {
                // A node that stops does not wait for answers.
                if (failure != null && !isStopping) {
                    note(
                            failed,
                            target + "," + number + "," + failure.toString().replace('\n', ' '));
                }
                open.remove(number);
            });
        }

        String progress() {
            return target + "," + sent + "," + Objects.requireNonNullElse(open.ceiling(0), sent) + "\n";
        }
    }
}
