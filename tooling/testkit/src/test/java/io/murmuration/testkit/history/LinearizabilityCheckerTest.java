package io.murmuration.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {

    private static final KvModel KV = new KvModel();

    private static final Model<Optional<String>, KvModel.Input, KvModel.Output> WITHOUT_MAY_ANSWER =
            new WithoutMayAnswer(false);

    /** The same store without {@link Model#mayAnswer}. If whole, all keys are one part. */
    private record WithoutMayAnswer(boolean whole) implements Model<Optional<String>, KvModel.Input, KvModel.Output> {

        @Override
        public Optional<String> initial() {
            return KV.initial();
        }

        @Override
        public Optional<Optional<String>> step(Optional<String> state, KvModel.Input input, KvModel.Output output) {
            return KV.step(state, input, output);
        }

        @Override
        public Optional<String> unheard(Optional<String> state, KvModel.Input input) {
            return KV.unheard(state, input);
        }

        @Override
        public String part(String key, KvModel.Input input) {
            return whole ? "" : key;
        }
    }

    private final History<KvModel.Input, KvModel.Output> history = new History<>(1000);
    private long nowNanos;

    @Test
    void theVerdictOfSmallHistoriesEqualsThatOfBruteForce() {
        int violated = 0;
        for (long seed = 1; seed <= 1000; seed++) {
            var small = random(new SplittableRandom(seed), 6);
            boolean linearizable = Witness.bruteForce(KV, small.operations(), List.of());
            for (var model : List.of(KV, WITHOUT_MAY_ANSWER)) {
                Verdict verdict = LinearizabilityChecker.of(model).check(small);
                assertThat(verdict).as("seed %d", seed).isNotInstanceOf(Verdict.Unknown.class);
                if (linearizable) {
                    Witness.accept(KV, small, verdict);
                } else {
                    assertFirstWrongResponse(small, verdict, seed);
                }
            }
            violated += linearizable ? 0 : 1;
        }
        assertThat(violated).isBetween(100, 900);
    }

    private static void assertFirstWrongResponse(
            History<KvModel.Input, KvModel.Output> small, Verdict verdict, long seed) {
        assertThat(verdict).as("seed %d", seed).isInstanceOf(Verdict.Violated.class);
        Verdict.Violated violated = (Verdict.Violated) verdict;
        int end = small.operations().get(violated.stuck()).endOrder();
        assertThat(Witness.bruteForce(KV, until(small, end), List.of()))
                .as("seed %d", seed)
                .isFalse();
        assertThat(Witness.bruteForce(KV, until(small, end - 1), List.of()))
                .as("seed %d", seed)
                .isTrue();
        assertThat(Witness.explains(
                        KV,
                        violated.order().stream()
                                .map(id -> until(small, end - 1).stream()
                                        .filter(operation -> operation.id() == id)
                                        .findFirst()
                                        .orElseThrow())
                                .toList()))
                .isTrue();
    }

    @Test
    void anEmptyHistoryIsLinearizable() {
        assertThat(check()).isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    void aFailedOperationHasNoEffect() {
        history.fail(invoke("a", new KvModel.Put("x")));
        complete("a", new KvModel.Get(), KvModel.Got.of("x"));

        assertThat(check()).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void anOperationOfUnknownOutcomeMayTakeEffectLateAndOnlyOnce() {
        history.unknown(invoke("a", new KvModel.Append("x")));
        complete("a", new KvModel.Get(), KvModel.Got.none());
        complete("a", new KvModel.Get(), KvModel.Got.of("x"));
        assertThat(check()).isInstanceOf(Verdict.Linearizable.class);

        complete("a", new KvModel.Get(), KvModel.Got.of("xx"));
        assertThat(check()).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void anOperationOfUnknownOutcomeHasNoEffectBeforeItsInvocation() {
        complete("a", new KvModel.Get(), KvModel.Got.of("x"));
        history.unknown(invoke("a", new KvModel.Put("x")));

        assertThat(check()).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void keysAreIndependent() {
        complete("a", new KvModel.Put("x"), new KvModel.Done(true));
        complete("b", new KvModel.Get(), KvModel.Got.none());

        assertThat(check()).isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    void aModelWithOnePartSeesAllKeysTogether() {
        complete("a", new KvModel.Put("x"), new KvModel.Done(true));
        complete("b", new KvModel.Get(), KvModel.Got.of("x"));

        assertThat(check()).isInstanceOf(Verdict.Violated.class);
        assertThat(LinearizabilityChecker.of(new WithoutMayAnswer(true)).check(history))
                .isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    void aSearchThatIsTooLongEndsUndecided() {
        addDifficultPart("a");

        Verdict verdict = LinearizabilityChecker.of(WITHOUT_MAY_ANSWER)
                .within(Budget.standard().withSteps(50_000))
                .check(history);

        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
        assertThat(((Verdict.Unknown) verdict).parts()).containsExactly("a");
        assertThat(verdict.steps()).isBetween(50_000L, 70_000L);
    }

    @Test
    void aSearchThatNeedsTooMuchMemoryEndsUndecided() {
        addDifficultPart("a");

        Budget small = new Budget(Long.MAX_VALUE, 1 << 20, () -> false);
        assertThat(LinearizabilityChecker.of(WITHOUT_MAY_ANSWER).within(small).check(history))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void theSearchEndsWhenTheCallersTimeIsUp() {
        addDifficultPart("a");
        int[] calls = {0};

        Budget brief = Budget.standard().until(() -> ++calls[0] > 3);
        assertThat(LinearizabilityChecker.of(WITHOUT_MAY_ANSWER).within(brief).check(history))
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(calls[0]).isLessThan(10);
    }

    @Test
    void aSimpleViolationIsFoundDespiteADifficultPart() {
        addDifficultPart("a");
        complete("b", new KvModel.Get(), KvModel.Got.of("x"));

        Verdict verdict = LinearizabilityChecker.of(WITHOUT_MAY_ANSWER).check(history);

        assertThat(verdict).isInstanceOf(Verdict.Violated.class);
        assertThat(verdict.steps()).isLessThan(50_000);
    }

    @Test
    void theTimelineShowsTheImpossibleResponse() {
        int write = invoke("a", new KvModel.Put("x"));
        complete("a", new KvModel.Get(), KvModel.Got.of("x"));
        complete("a", new KvModel.Get(), KvModel.Got.none());
        history.ok(write, new KvModel.Done(true), nowNanos);

        assertThat(check().toString().lines().map(String::stripTrailing))
                .containsExactly(
                        "\"a\" is not linearizable: no order explains the response marked !",
                        "an order of 2 operations explains all responses before it, ending in #0 #1",
                        "and leads to the state Optional[x]",
                        line("      1. #0 c Put[value=x] -> Done[applied=true]", "0.001 ms .. 0.005 ms     |---->"),
                        line("      2. #1 c Get[] -> Got[\"x\"]", "0.002 ms .. 0.003 ms      ||"),
                        line("!      - #2 c Get[] -> Got[none]", "0.004 ms .. 0.005 ms        ||"));
    }

    @Test
    void theSameHistoryTakesTheSameSteps() {
        addDifficultPart("a");
        Budget budget = Budget.standard().withSteps(30_000);

        assertThat(LinearizabilityChecker.of(WITHOUT_MAY_ANSWER).within(budget).check(history))
                .isEqualTo(LinearizabilityChecker.of(WITHOUT_MAY_ANSWER)
                        .within(budget)
                        .check(history));
    }

    @Test
    void anEmptyBudgetIsRefused() {
        assertThatThrownBy(() -> Budget.standard().withSteps(0)).hasMessageContaining("stepsPerPart is 0");
        assertThatThrownBy(() -> new Budget(1, 0, () -> false)).hasMessageContaining("memoryBytesPerPart is 0");
    }

    /** Twelve concurrent appends, and a read that contradicts all their orders. */
    private void addDifficultPart(String key) {
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            ids.add(invoke(key, new KvModel.Append(i + ";")));
        }
        ids.forEach(id -> history.ok(id, new KvModel.Done(true), nowNanos));
        complete(key, new KvModel.Get(), KvModel.Got.of("0;1;"));
    }

    private static String line(String operation, String times) {
        return operation + " ".repeat(74 - operation.length()) + times;
    }

    private int invoke(String key, KvModel.Input input) {
        return history.invoke("c", key, input, nowNanos += 1_000);
    }

    private void complete(String key, KvModel.Input input, KvModel.Output output) {
        history.ok(invoke(key, input), output, nowNanos += 1_000);
    }

    private Verdict check() {
        return LinearizabilityChecker.of(KV).check(history);
    }

    private static List<Operation<KvModel.Input, KvModel.Output>> until(
            History<KvModel.Input, KvModel.Output> all, int end) {
        return all.operations().stream()
                .filter(operation -> operation.invoked().order() < end)
                .map(operation -> operation.endOrder() <= end || !operation.mayHaveHappened()
                        ? operation
                        : operation.ended(new Outcome.Unknown<>()))
                .filter(Operation::mayHaveHappened)
                .toList();
    }

    /** Creates overlapping random operations with random plausible responses. */
    private static History<KvModel.Input, KvModel.Output> random(RandomGenerator random, int size) {
        History<KvModel.Input, KvModel.Output> drawn = new History<>(size);
        List<Integer> inProgress = new ArrayList<>();
        long now = 0;
        while (drawn.operations().size() < size || !inProgress.isEmpty()) {
            boolean invoke = drawn.operations().size() < size && (inProgress.isEmpty() || random.nextInt(5) < 3);
            if (invoke) {
                inProgress.add(drawn.invoke("c", "k", input(random), now++));
                continue;
            }
            int id = inProgress.remove(/* index */ random.nextInt(inProgress.size()));
            if (random.nextInt(5) == 0) {
                drawn.unknown(id);
            } else {
                boolean read = drawn.operations().get(id).input() instanceof KvModel.Get;
                drawn.ok(id, read ? got(random) : new KvModel.Done(true), now++);
            }
        }
        return drawn;
    }

    private static KvModel.Input input(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0 -> new KvModel.Put("a");
            case 1, 2 -> new KvModel.Append(random.nextBoolean() ? "a" : "b");
            case 3 -> new KvModel.Delete();
            case 4 -> new KvModel.Cas("a", "b");
            default -> new KvModel.Get();
        };
    }

    private static KvModel.Output got(RandomGenerator random) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> KvModel.Got.none();
            case 2, 3 -> KvModel.Got.of("a");
            case 4 -> KvModel.Got.of("b");
            default -> KvModel.Got.of("ab");
        };
    }
}
