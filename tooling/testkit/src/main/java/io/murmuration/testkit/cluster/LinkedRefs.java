package io.murmuration.testkit.cluster;

import akka.actor.ActorPath;
import akka.actor.ActorPaths;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.DynamicAccess;
import akka.actor.LocalActorRefProvider;
import akka.event.EventStream;
import io.murmuration.membership.internal.variant.Variant;
import scala.Option;

/**
 * Makes a node's actors reachable from other nodes by their references, as Akka's remoting does.
 * Akka creates this class by name.
 */
public final class LinkedRefs extends LocalActorRefProvider {

    private final Lane lane;
    private final Address own;

    /** Creates the provider of the actor system with these settings. */
    public LinkedRefs(String system, ActorSystem.Settings settings, EventStream events, DynamicAccess access) {
        super(system, settings, events, access);
        lane = Lane.of(settings.config());
        own = addressOf(lane.node);
    }

    private static Address addressOf(int node) {
        io.murmuration.membership.member.Address at = Links.address(node);
        return new Address(Variant.NAME, Cluster.NAME, at.host(), at.port());
    }

    @Override
    public Address getDefaultAddress() {
        return own;
    }

    @Override
    public String addressString() {
        return own.toString();
    }

    @Override
    public Option<Address> getExternalAddressFor(Address address) {
        return address.hasLocalScope() ? Option.apply(own) : Option.apply(address);
    }

    @Override
    public ActorRef resolveActorRef(String path) {
        return resolveActorRef(ActorPaths.fromString(path));
    }

    @Override
    public ActorRef resolveActorRef(ActorPath path) {
        if (path.address().hasLocalScope() || path.address().equals(own)) {
            String uid = path.uid() == 0 ? "" : "#" + path.uid();
            return super.resolveActorRef(rootPath().address() + path.toStringWithoutAddress() + uid);
        }
        return new LinkedRef(lane, this, path);
    }
}
