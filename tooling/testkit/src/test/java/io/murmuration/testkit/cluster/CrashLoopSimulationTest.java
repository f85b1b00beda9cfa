package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random chains of messages and reminders run through two types, and some end in a step that
 * crashes all transient instances. The crashes must end, and each other step must take effect once.
 */
@Tag("cluster")
@Tag("slow")
@Tag("simulations")
class CrashLoopSimulationTest {

    private static final List<String> TYPES = List.of("left", "right");
    private static final List<MissedTicks> RULES = List.of(MissedTicks.values());
    private static final int IDS = 3;
    private static final int CHAINS = 8;
    private static final Duration CALM = Duration.ofMinutes(4);

    /** How a step is reached from the one before. */
    enum Way {
        MESSAGE,
        REMINDER,
        TICK
    }

    /** @param seconds of a reminder or a tick, which stay at the entity of the step before */
    record Step(String name, Way way, String type, int id, int seconds, MissedTicks missed, boolean isFatal) {}

    sealed interface Command extends WireMessage {}

    record Chain(List<Step> steps) implements Command {}

    record Read(ActorRef<String> replyTo) implements Command {}

    record Done(String names) {}

    @TempDir
    private Path folder;

    private final List<Instance> doomed = new CopyOnWriteArrayList<>();

    /** Whether each type has an instance of its own. */
    private boolean isSplit;

    static LongStream seeds() {
        return SeedRange.oneFor(10);
    }

    private EntityRef<Command> entity(Instance at, String type, int id) {
        return at.coordination
                .entities(EntityType.durable(
                                type,
                                Command.class,
                                2,
                                Done.class,
                                () -> new Done(""),
                                (entity, done, command) -> handle(at, done, command))
                        .withTag("role", isSplit ? type : "both"))
                .entity("e" + id);
    }

    private Effect handle(Instance at, Done done, Command command) {
        if (command instanceof Read read) {
            return Effect.none().thenReply(read.replyTo(), done.names());
        }
        List<Step> steps = ((Chain) command).steps();
        Step step = steps.get(0);
        if (step.isFatal()) {
            // Nothing leaves the process from here on.
            at.process.pause();
            doomed.add(at);
        }
        Effect effect = Effect.save(new Done(done.names() + step.name() + " "));
        effect = step.way() == Way.TICK ? effect.forget(step.name()) : effect;
        if (steps.size() == 1) {
            return effect;
        }
        Step next = steps.get(1);
        Chain rest = new Chain(List.copyOf(steps.subList(1, steps.size())));
        Duration time = Duration.ofSeconds(next.seconds());
        return switch (next.way()) {
            case MESSAGE -> effect.send(entity(at, next.type(), next.id()), rest);
            case REMINDER -> effect.remind(next.name(), time, rest);
            case TICK -> effect.remindEvery(next.name(), time, rest, next.missed());
        };
    }

    private static Chain chain(int number, boolean endsFatally, SplittableRandom random) {
        List<Step> steps = new ArrayList<>();
        for (int left = random.nextInt(5); left >= 0; left--) {
            boolean isMessage = steps.isEmpty() || random.nextBoolean();
            steps.add(new Step(
                    number + "." + steps.size(),
                    isMessage ? Way.MESSAGE : random.nextBoolean() ? Way.REMINDER : Way.TICK,
                    TYPES.get(random.nextInt(TYPES.size())),
                    random.nextInt(IDS),
                    random.nextBoolean() ? 1 : random.nextInt(2, 45),
                    RULES.get(random.nextInt(RULES.size())),
                    endsFatally && left == 0));
        }
        return new Chain(steps);
    }

    /** Starts the instances again after each crash, until they live. Returns the crashes. */
    private int outlast(Platform platform, int most) {
        for (int crashes = 0; crashes <= most; crashes++) {
            for (String role : isSplit ? TYPES : List.of("both")) {
                platform.launch(1, "murmuration.membership.tags.role = " + role);
            }
            Duration end = platform.elapsed().plus(CALM);
            while (doomed.isEmpty() && platform.elapsed().compareTo(end) < 0) {
                Duration step = platform.elapsed().plusSeconds(10);
                platform.awaitExactly(
                        () -> !doomed.isEmpty() || platform.elapsed().compareTo(step) > 0);
            }
            if (doomed.isEmpty()) {
                return crashes;
            }
            doomed.clear();
            platform.crash(platform.running);
        }
        throw new AssertionError("the instances have crashed more than " + most + " times");
    }

    private List<String> done(Platform platform) {
        StringBuilder names = new StringBuilder();
        for (String type : TYPES) {
            for (int id = 0; id < IDS; id++) {
                EntityRef<Command> entity = entity(platform.running.get(0), type, id);
                names.append(platform.await(entity.<String>ask(Read::new, Duration.ofSeconds(30))));
            }
        }
        return List.of(names.toString().split(" "));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void onlyTheFatalStepsAreSetAside(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        isSplit = random.nextInt(3) > 0;
        int fatal = random.nextInt(1, 3);
        List<Step> steps = new ArrayList<>();
        try (Platform platform =
                new Platform("transient = on\nexpect = 1\nbackup.every = 1h\narbiter.url = \"" + folder + "\"")) {
            platform.atStart = at -> TYPES.forEach(type -> entity(at, type, 0));
            // Without a role, it only stores them.
            Instance first = platform.start(1).get(0);
            for (int number = 0; number < CHAINS; number++) {
                Chain chain = chain(number, number < fatal, random);
                Step start = chain.steps().get(0);
                platform.await(entity(first, start.type(), start.id()).send(chain));
                steps.addAll(chain.steps());
            }
            platform.stop(platform.running);

            assertThat(outlast(platform, 12 * fatal)).as("seed %d", seed).isGreaterThanOrEqualTo(5);

            assertThat(done(platform))
                    .as("seed %d: %s", seed, steps)
                    .containsExactlyInAnyOrderElementsOf(steps.stream()
                            .filter(step -> !step.isFatal())
                            .map(Step::name)
                            .toList());
        }
    }
}
