package io.murmuration.lab.deploy;

import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** A process on the network. Its messages arrive in order, unless a partition drops them. */
abstract class Host {

    final Deployment world;
    final int place;
    final SplittableRandom random;
    boolean running = true;

    /** The cluster that it names when it connects; 0 = none. */
    long identity;

    /** The number of messages that it has sent. */
    long sent;

    /** In true time. */
    long pausedUntilNanos = Long.MIN_VALUE;

    /** How fast its clock runs. */
    private final double pace;

    /** What has come during a pause. */
    private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();

    private long lastArrivalNanos;

    Host(Deployment world, int place, SplittableRandom random) {
        this.world = world;
        this.place = place;
        this.random = random;
        pace = world.drawPace(random);
    }

    /** Returns the time by its own clock. */
    final long now() {
        return (long) (world.nowNanos() * pace);
    }

    /** Runs work later by its own clock, unless the process has ended. */
    final void after(long nanos, Runnable work) {
        world.after((long) Math.ceil(nanos / pace), () -> run(work));
    }

    /** Runs work now, or after a pause, unless the process has ended. */
    final void run(Runnable work) {
        if (running && (isPaused() || !backlog.isEmpty())) {
            backlog.add(work);
        } else if (running) {
            work.run();
        }
    }

    final boolean isPaused() {
        return world.nowNanos() < pausedUntilNanos;
    }

    final void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
        world.after(nanos, () -> {
            while (running && !isPaused() && !backlog.isEmpty()) {
                backlog.remove().run();
            }
        });
    }

    /**
     * Sends a message to the process at an endpoint.
     *
     * @param refused runs if no process listens there, or one of another cluster
     */
    final void send(String endpoint, Consumer<Node> message, Runnable refused) {
        Pod pod = world.podAt(endpoint);
        transmit(pod.place, () -> {
            Node node = pod.node;
            if (node != null && (identity == 0 || node.identity == 0 || identity == node.identity)) {
                node.run(() -> message.accept(node));
            } else if (pod.exists() || pod.place % 2 == 0) {
                // The address of every second pod that is gone stays silent.
                after(DeployPlan.MILLI, refused);
            }
        });
    }

    final void transmit(int to, Runnable arrival) {
        sent++;
        if (world.troubles.connects(place, to)) {
            long latency = world.plan().isSteady() ? DeployPlan.MILLI / 2 : random.nextLong(2 * DeployPlan.MILLI);
            latency += world.plan().has(DeployPlan.Feature.FAR) && world.isAnyStopping() ? 80 * DeployPlan.MILLI : 0;
            lastArrivalNanos = Math.max(lastArrivalNanos, world.nowNanos() + 1 + latency);
            world.simulation().trace().add(lastArrivalNanos + to);
            world.after(lastArrivalNanos - world.nowNanos(), arrival);
        }
    }
}
