package io.murmuration.lab.scenario;

import io.murmuration.lab.stack.ScriptedRecipes.Delivered;
import java.time.Duration;
import java.util.List;

/**
 * Two clients consume a queue. The first is cut off while it has task 1. The second gets task 1
 * when the session of the first has ended, marked as delivered before, and every other task once.
 */
final class WorkerDies implements Scenario {

    private static final Duration TTL = Duration.ofSeconds(3);

    @Override
    public String name() {
        return "worker-dies-holding-task-1";
    }

    @Override
    public String question() {
        return "A worker dies while it has task 1 of a queue: does another one finish it, and no task twice?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        int runs = options.pick(4, 50, 500);
        List<Double> seconds = options.each(runs, i -> play(options.seed(i)));
        double slowest = seconds.stream().mapToDouble(each -> each).max().orElse(0);
        return new ScenarioResult.Builder(this)
                .figure("runs", runs)
                .figure("finished-after-s", slowest)
                .require(seconds.stream().allMatch(each -> each > 0), "a task was lost, or finished twice")
                .require(slowest <= 4.2, "task 1 was finished after " + slowest + " s")
                .build();
    }

    /**
     * Returns after how many seconds task 1 was finished; -1 if the tasks are not those expected.
     */
    private static double play(long seed) {
        LockPlay play = new LockPlay(2, TTL, seed);
        List<Delivered> first = play.recipes(1).consume("tasks", false);
        play.cluster.run(Duration.ofMillis(200));
        play.recipes(1).put("tasks", "task 1", "task 2", "task 3");
        play.await(() -> !first.isEmpty(), "task 1 is not delivered");
        List<Delivered> second = play.recipes(2).consume("tasks", true);
        play.awaitRenewal(1);
        long start = play.cluster.nowNanos();
        play.cluster.cutOff(List.of(), List.of(1));
        play.await(() -> second.size() == 3, "not all tasks are finished");
        play.cluster.run(TTL);
        Delivered last = second.get(second.size() - 1);
        boolean expected = first.get(0).content().equals("task 1")
                && second.stream().map(Delivered::content).toList().equals(List.of("task 2", "task 3", "task 1"))
                && last.deliveries() == 2;
        return expected ? play.secondsSince(start, last.atNanos()) : -1;
    }
}
