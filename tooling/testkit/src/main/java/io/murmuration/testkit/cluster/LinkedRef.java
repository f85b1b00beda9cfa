package io.murmuration.testkit.cluster;

import akka.actor.ActorPath;
import akka.actor.ActorRef;
import akka.actor.ActorRefProvider;
import io.murmuration.membership.internal.actor.DirectRef;
import org.jspecify.annotations.Nullable;

/**
 * Reference to an actor of another node. Messages go there as bytes. As with Akka's remoting, they
 * are lost without notice if the link is cut or the node is down, and {@code watch} reports
 * nothing.
 */
final class LinkedRef extends DirectRef {

    private final Lane lane;
    private final ActorPath path;

    LinkedRef(Lane lane, ActorRefProvider provider, ActorPath path) {
        super(provider);
        this.lane = lane;
        this.path = path;
    }

    @Override
    public void $bang(Object message, @Nullable ActorRef sender) {
        lane.links.send(lane.node, path, message);
    }

    @Override
    public ActorPath path() {
        return path;
    }

    @Override
    public boolean isLocal() {
        return false;
    }
}
