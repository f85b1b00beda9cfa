package io.murmuration.lab.deploy;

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

    private long lastArrivalNanos;

    Host(Deployment world, int place, SplittableRandom random) {
        this.world = world;
        this.place = place;
        this.random = random;
    }

    final long now() {
        return world.nowNanos();
    }

    /** Runs work later, unless the process has ended. */
    final void after(long nanos, Runnable work) {
        world.after(nanos, () -> {
            if (running) {
                work.run();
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
                message.accept(node);
            } else if (pod.exists() || pod.place % 2 == 0) {
                // The address of every second pod that is gone stays silent.
                after(DeployPlan.MILLI, refused);
            }
        });
    }

    final void transmit(int to, Runnable arrival) {
        sent++;
        if (world.connects(place, to)) {
            long latency = world.plan().isSteady() ? DeployPlan.MILLI / 2 : random.nextLong(2 * DeployPlan.MILLI);
            lastArrivalNanos = Math.max(lastArrivalNanos, now() + 1 + latency);
            world.simulation().trace().add(lastArrivalNanos + to);
            world.after(lastArrivalNanos - now(), arrival);
        }
    }
}
