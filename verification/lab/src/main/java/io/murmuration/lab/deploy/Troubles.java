package io.murmuration.lab.deploy;

import io.murmuration.lab.simulation.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The faults of a {@link Deployment}: those that wait for a moment, and those under way. */
final class Troubles {

    private static final long SECOND = DeployPlan.SECOND;

    /** A fault, and the number of moments that it lets pass. */
    private static final class Armed {
        final Fault<Action> fault;
        int passes;

        Armed(Fault<Action> fault) {
            this.fault = fault;
            passes = (int) (fault.strength() * fault.strength() * 12);
        }
    }

    /** Instances that reach only each other and the clients, and perhaps the arbiter. */
    private record Island(List<Integer> places, boolean reachesArbiter) {}

    private final Deployment world;
    private final SplittableRandom random;
    private final List<Armed> armed = new ArrayList<>();
    private final List<Fault<Action>> partitions = new ArrayList<>();
    private final List<Fault<Action>> outages = new ArrayList<>();
    private final List<Island> islands = new ArrayList<>();
    private int shaking;
    private boolean isArbiterAway;
    private IntPredicate unmounted = _ -> false;
    private int underWay;
    private long lastNanos = Long.MIN_VALUE;

    Troubles(Deployment world) {
        this.world = world;
        random = world.simulation().random("troubles");
    }

    void arm(Fault<Action> fault) {
        armed.add(new Armed(fault));
    }

    void disarm() {
        armed.clear();
    }

    /** A fault that has found no moment strikes between the steps. */
    void strikeAll() {
        List.copyOf(armed).forEach(each -> strike(each, null, 0));
    }

    /** A node is in the middle of a founding, a claim or a handover. */
    void moment(Node node, Count during) {
        for (Armed each : List.copyOf(armed)) {
            if (each.passes-- == 0) {
                world.tally().add(during);
                // Most strike within the few round trips of a change.
                strike(each, node.pod, each.fault.atNanos() / (each.fault.number() % 3 == 0 ? 8 : 100));
            }
        }
    }

    private void strike(Armed due, @Nullable Pod actor, long delayNanos) {
        Fault<Action> fault = due.fault;
        armed.remove(due);
        underWay++;
        world.after(delayNanos, () -> {
            underWay--;
            Pod victim = victim(fault, actor);
            List<Pod> victims = victim == null ? List.of() : List.of(victim);
            world.tally().add(fault.kind());
            last(
                    fault.lengthNanos(),
                    switch (fault.kind()) {
                        case PARTITION -> split(fault);
                        case OUTAGE -> outage(fault);
                        case SHAKY -> shake();
                        case PAUSE -> pause(victims, fault.lengthNanos());
                        case CUT -> cut(victims, fault.strength() < 0.5);
                        default -> crash(victims, fault.kind() == Action.RESTART);
                    });
        });
    }

    /** Ends a fault later. */
    private void last(long nanos, Runnable end) {
        underWay++;
        world.after(nanos, () -> {
            end.run();
            underWay--;
            lastNanos = world.nowNanos();
        });
    }

    /** Takes instances away at one moment, in one of four ways. */
    void lose(List<Pod> victims, Fault<Action> step) {
        double way = step.strength();
        long nanos = step.lengthNanos();
        if (way < 0.6) {
            last(nanos, crash(victims, way >= 0.4));
            return;
        }
        last(nanos, way < 0.75 ? pause(victims, nanos) : cut(victims, way >= 0.92));
        if (step.isOfLeader()) {
            // The platform takes them for lost, and stops them some time after they are back.
            world.note("deployment", "no longer lists " + victims);
            world.tally().add(Count.UNLISTED, victims.size());
            victims.forEach(each -> each.unlistedNanos = Math.min(each.unlistedNanos, world.nowNanos()));
            world.start(victims.size());
            last(nanos + random.nextLong(20 * SECOND), () -> victims.forEach(world::stop));
        }
    }

    /** Starts crashed instances again, one by one. For that time they reach only each other. */
    void bringBack(List<Pod> crashed, long apartNanos) {
        if (apartNanos > 0) {
            last(apartNanos, cut(crashed, false));
        }
        crashed.forEach(pod -> last(random.nextLong(3 * SECOND), () -> world.launch(pod)));
    }

    /** Returns the node whose moment it is, the leader, or any. */
    private @Nullable Pod victim(Fault<Action> fault, @Nullable Pod actor) {
        Node leader = world.leader();
        List<Node> nodes = world.nodes();
        int choice = (int) (fault.choice() & 0xFF);
        if (choice % 3 == 0 && actor != null && actor.node != null) {
            return actor;
        } else if (choice % 3 == 1 && leader != null) {
            return leader.pod;
        }
        return nodes.isEmpty() ? null : nodes.get(choice / 3 % nodes.size()).pod;
    }

    // Each of these returns what ends the fault.

    private Runnable crash(List<Pod> victims, boolean keepsFiles) {
        for (Pod pod : victims) {
            world.note(pod.name, "crashes");
            if (keepsFiles && pod.stays()) {
                world.kill(pod);
            } else {
                world.start(pod.stays() ? 1 : 0);
                world.remove(pod);
            }
        }
        return () ->
                victims.stream().filter(pod -> pod.exists() && pod.node == null).forEach(world::launch);
    }

    private Runnable pause(List<Pod> victims, long nanos) {
        for (Pod pod : victims) {
            if (pod.node != null) {
                world.note(pod.name, "is paused for " + nanos / DeployPlan.MILLI + " ms");
                pod.node.pause(nanos);
            }
        }
        return this::refute;
    }

    private Runnable cut(List<Pod> victims, boolean reachesArbiter) {
        Island island = new Island(victims.stream().map(pod -> pod.place).toList(), reachesArbiter);
        world.note("network", "cuts off " + victims + (reachesArbiter ? "" : ", also from the arbiter"));
        islands.add(island);
        return () -> {
            world.note("network", "reaches " + victims + " again");
            islands.remove(island);
            refute();
        };
    }

    private Runnable split(Fault<Action> fault) {
        partitions.add(fault);
        world.note("network", "splits off " + onSide(fault));
        return () -> {
            world.note("network", "heals");
            partitions.remove(fault);
            refute();
        };
    }

    private Runnable outage(Fault<Action> fault) {
        outages.add(fault);
        world.note("arbiter", "is away for " + (isForAll(fault) ? "all" : onSide(fault)));
        return () -> {
            world.note("arbiter", "is back");
            outages.remove(fault);
        };
    }

    private Runnable shake() {
        shaking++;
        world.note("arbiter", "is shaky");
        return () -> {
            world.note("arbiter", "is steady");
            shaking--;
        };
    }

    private void refute() {
        world.nodes().forEach(node -> node.after(random.nextLong(SECOND), node.gossip::refute));
    }

    private List<Node> onSide(Fault<Action> fault) {
        return world.nodes().stream().filter(node -> side(fault, node.place)).toList();
    }

    private static boolean side(Fault<Action> fault, int place) {
        return fault.side(place % (Long.SIZE - Fault.SIDES_FROM_BIT));
    }

    private static boolean isForAll(Fault<Action> outage) {
        return outage.isOfLeader();
    }

    boolean connects(int from, int to) {
        for (int i = 0; i < partitions.size(); i++) {
            if (side(partitions.get(i), from) != side(partitions.get(i), to)) {
                return false;
            }
        }
        for (int i = 0; i < islands.size() && Math.min(from, to) >= Deployment.CLIENTS; i++) {
            if (islands.get(i).places().contains(from)
                    != islands.get(i).places().contains(to)) {
                return false;
            }
        }
        return true;
    }

    void setArbiterAway(boolean isAway) {
        world.note("arbiter", isAway ? "is away for all" : "is back");
        isArbiterAway = isAway;
    }

    /** Takes the arbiter's volume from some instances, also from those that start later. */
    void unmount(IntPredicate places) {
        unmounted = places;
        lastNanos = world.nowNanos();
    }

    boolean lacksVolume(int place) {
        return unmounted.test(place);
    }

    boolean reachesArbiter(int place) {
        return !isArbiterAway
                && !lacksVolume(place)
                && outages.stream().noneMatch(each -> isForAll(each) || side(each, place))
                && islands.stream()
                        .noneMatch(
                                each -> !each.reachesArbiter() && each.places().contains(place));
    }

    boolean isArbiterShaky() {
        return shaking > 0;
    }

    boolean areUnderWay() {
        return underWay > 0;
    }

    boolean wereSince(long nanos) {
        return underWay > 0 || lastNanos >= nanos;
    }
}
