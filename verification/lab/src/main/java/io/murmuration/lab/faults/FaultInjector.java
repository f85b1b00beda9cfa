package io.murmuration.lab.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Injects random faults, one at a time. */
final class FaultInjector {

    private static final long DISK_EVERY_MILLIS = 30_000;
    private static final long STARTING_MILLIS = 30_000;

    private final Voters voters;
    private final Links links;
    private final ClusterStatus clusterStatus;
    private final FaultTimeline timeline;
    private final RandomGenerator random;
    private final List<FaultKind> kinds;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Committed> committed = new ArrayList<>();
    private final List<String> breaches = new ArrayList<>();
    private final DiskFaults disks;
    private long nextDiskMillis;

    /** A fault with its start and end, in milliseconds of the run. */
    record Committed(String what, long fromMillis, long toMillis) {}

    FaultInjector(
            Voters voters, Links links, ClusterStatus clusterStatus, FaultTimeline timeline, RandomGenerator random) {
        this.voters = voters;
        this.links = links;
        this.clusterStatus = clusterStatus;
        this.timeline = timeline;
        this.random = random;
        kinds = new ArrayList<>();
        disks = new DiskFaults(voters, clusterStatus, timeline, random, breaches);
    }

    /** Injects faults of these kinds until that time, and repairs all of them. */
    void commit(List<FaultKind> allowed, long untilMillis) throws IOException, InterruptedException {
        kinds.addAll(allowed);
        nextDiskMillis = timeline.nowMillis() + 5_000;
        while (timeline.nowMillis() < untilMillis) {
            one();
            timeline.pass(random.nextLong(300, 4_000));
        }
    }

    /** Kills and restarts each node in turn until that time. */
    void roll(long untilMillis, long everyMillis) throws IOException, InterruptedException {
        int node = 0;
        while (timeline.nowMillis() < untilMillis) {
            long begin = timeline.nowMillis();
            int victim = node++ % voters.size();
            timeline.tell(voters.name(victim), "killed");
            voters.kill(victim);
            timeline.pass(500);
            voters.start(victim);
            done("kill", begin);
            // Right after the kill, the leader still shows the old process as a follower.
            timeline.pass(Math.max(0, begin + everyMillis - 1_000 - timeline.nowMillis()));
            if (!clusterStatus.awaitWhole(60_000)) {
                breaches.add(voters.name(victim) + " has not caught up 60 s after its restart at " + begin + " ms: "
                        + clusterStatus.standing());
            }
            timeline.pass(1_000);
        }
    }

    private void one() throws IOException, InterruptedException {
        List<FaultKind> ready = new ArrayList<>(kinds);
        ready.removeIf(FaultKind::isOfDisk);
        if (ready.size() < kinds.size() && timeline.nowMillis() >= nextDiskMillis) {
            disk();
        } else if (ready.isEmpty()) {
            timeline.pass(500);
        } else {
            switch (ready.get(random.nextInt(ready.size()))) {
                case KILL -> kill();
                case MOST -> killMost();
                case PAUSE -> pause();
                case CUT -> cut();
                default -> throw new IllegalStateException("disk faults are injected by time");
            }
        }
    }

    private void disk() throws IOException, InterruptedException {
        if (!clusterStatus.awaitWhole(20_000)) {
            timeline.tell("run", "no disk fault now, as a node lags: " + clusterStatus.standing());
            nextDiskMillis = timeline.nowMillis() + 5_000;
            return;
        }
        List<FaultKind> ready = new ArrayList<>(kinds);
        ready.removeIf(kind -> !kind.isOfDisk());
        long begin = timeline.nowMillis();
        String what = disks.commit(ready.get(random.nextInt(ready.size())), victim());
        if (!what.isEmpty()) {
            done(what, begin);
        }
        nextDiskMillis = timeline.nowMillis() + random.nextLong(DISK_EVERY_MILLIS);
    }

    private void done(String what, long begin) {
        counts.merge(what, 1, Integer::sum);
        committed.add(new Committed(what, begin, timeline.nowMillis()));
    }

    /** Returns the leader half of the time, as its faults have the largest effect. */
    private int victim() throws InterruptedException {
        int leader = random.nextBoolean() ? clusterStatus.leader() : -1;
        return leader >= 0 ? leader : random.nextInt(voters.size());
    }

    private void kill() throws IOException, InterruptedException {
        List<Integer> victims = new ArrayList<>();
        int draw = random.nextInt(6);
        if (draw == 0) {
            for (int node = 0; node < voters.size(); node++) {
                victims.add(node);
            }
        } else {
            victims.add(victim());
            int second = random.nextInt(voters.size());
            if (draw == 1 && voters.size() > 3 && !victims.contains(second)) {
                victims.add(second);
            }
        }
        kill(victims, random.nextLong(50, 4_000), draw == 0 ? "kill-all" : "kill");
    }

    /** Kills a majority at once, for a longer time than a single node. */
    private void killMost() throws IOException, InterruptedException {
        List<Integer> victims = new ArrayList<>(List.of(victim()));
        while (victims.size() <= voters.size() / 2) {
            int next = random.nextInt(voters.size());
            if (!victims.contains(next)) {
                victims.add(next);
            }
        }
        kill(victims, random.nextLong(500, 15_000), "kill-most");
    }

    private void kill(List<Integer> victims, long millis, String what) throws IOException, InterruptedException {
        long begin = timeline.nowMillis();
        timeline.tell(names(victims), "killed");
        for (int node : victims) {
            voters.kill(node);
        }
        timeline.pass(millis);
        timeline.tell(names(victims), "started");
        for (int node : victims) {
            voters.start(node);
        }
        done(what, begin);
        awaitAnswers(victims);
        timeline.pass(1_500);
    }

    /**
     * Waits until these nodes answer. A JVM may start more slowly than the next fault comes, and
     * with one node still down that fault would leave no majority. The outage would then show only
     * how slow the machine is.
     */
    private void awaitAnswers(List<Integer> nodes) throws InterruptedException {
        long until = timeline.nowMillis() + STARTING_MILLIS;
        for (int node : nodes) {
            while (clusterStatus.status(node).isEmpty() && timeline.nowMillis() < until) {
                timeline.pass(100);
            }
        }
    }

    private String names(List<Integer> nodes) {
        return String.join(",", nodes.stream().map(voters::name).toList());
    }

    private void pause() throws IOException, InterruptedException {
        long begin = timeline.nowMillis();
        int node = victim();
        // From half a second to ten, on a logarithmic scale.
        long millis = (long) (500 * Math.pow(20, random.nextDouble()));
        timeline.tell(voters.name(node), "paused for " + millis + " ms");
        voters.process(node).process().pause();
        try {
            timeline.pass(millis);
        } finally {
            voters.process(node).process().resume();
        }
        timeline.tell(voters.name(node), "resumed");
        done("pause", begin);
    }

    private void cut() throws InterruptedException {
        if (random.nextInt(6) == 0) {
            cutAll();
            return;
        }
        long begin = timeline.nowMillis();
        List<Integer> victims = new ArrayList<>(List.of(victim()));
        int second = random.nextInt(voters.size());
        if (voters.size() > 3 && random.nextInt(3) == 0 && !victims.contains(second)) {
            victims.add(second);
        }
        Links.State how = random.nextBoolean() ? Links.State.SILENT : Links.State.LOUD;
        long millis = random.nextLong(500, 8_000);
        int draw = random.nextInt(5);
        String what = switch (draw) {
            case 0, 1 -> "from all";
            case 2 -> "from the other nodes, not from clients";
            case 3 -> "receives nothing";
            default -> "slow";
        };
        String word = how.toString().toLowerCase(java.util.Locale.ROOT);
        timeline.tell(
                names(victims),
                draw == 4
                        ? "has slow links for " + millis + " ms"
                        : "cut, " + word + ", " + what + ", " + millis + " ms");
        for (int node : victims) {
            cut(voters.name(node), names(victims), draw, how);
        }
        timeline.pass(millis);
        links.heal();
        timeline.tell(names(victims), "connected again");
        done(draw == 4 ? "slow" : "cut-" + word, begin);
    }

    /** Cuts all links, to measure how fast the group recovers afterwards. */
    private void cutAll() throws InterruptedException {
        long begin = timeline.nowMillis();
        Links.State how = random.nextBoolean() ? Links.State.SILENT : Links.State.LOUD;
        long millis = random.nextLong(500, 8_000);
        timeline.tell(
                names(IntStream.range(0, voters.size()).boxed().toList()),
                "cut, " + how.toString().toLowerCase(java.util.Locale.ROOT) + ", each from all, " + millis + " ms");
        for (String node : voters.names()) {
            cut(node, node, 0, how);
        }
        timeline.pass(millis);
        links.heal();
        timeline.tell("run", "all connected again");
        done("cut-all", begin);
    }

    private void cut(String node, String together, int draw, Links.State how) {
        List<String> others = new ArrayList<>(voters.names());
        if (draw < 2) {
            others.addAll(clusterStatus.clients());
        }
        others.removeIf(other -> (together + ",").contains(other + ","));
        for (String other : others) {
            if (draw == 4) {
                long millis = random.nextLong(5, 150);
                links.delay(node, other, millis);
                links.delay(other, node, millis);
            } else {
                links.cut(other, node, how);
                if (draw != 3) {
                    links.cut(node, other, how);
                }
            }
        }
    }

    Map<String, Integer> counts() {
        return counts;
    }

    List<Committed> committed() {
        return committed;
    }

    /** Returns the violations. */
    List<String> breaches() {
        return breaches;
    }
}
