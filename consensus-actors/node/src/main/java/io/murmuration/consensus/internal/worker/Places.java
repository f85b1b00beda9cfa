package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.ActorRefProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.InternalActorRef;
import akka.actor.LocalRef;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRef;
import akka.remote.artery.Association;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.DirectRef;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of regions. A place is the path of a reference that takes frames. Its name has a
 * random part, so no later process at the same address has it.
 *
 * <p>The value of a candidate is the path to which a node of milestone 4 sends: the place for
 * entities, and the proxy of the slot for a worker. The name of a proxy begins with that of its
 * place.
 */
final class Places {

    /** Akka names an ask after what is asked, and nodes of milestone 4 know it by this. */
    private static final String ENTITIES = "murmuration-entities-";

    private static final String WORKERS = "murmuration-workers-";
    static final String TEMP = "/temp/";
    private static final Pattern VALUE = Pattern.compile("(.*" + TEMP + "murmuration-[a-z]+-x[0-9a-f]+)(-\\d+)?");

    private static final String UNTRUSTED = "akka.remote.artery.untrusted-mode";

    private Places() {}

    static String newName(ActorSystem<?> system, WorkerType<?> type) {
        return (type.isEntities() ? ENTITIES : WORKERS) + "x"
                + Long.toHexString(Surroundings.of(system).seeds().getAsLong());
    }

    /** Returns the place of a candidate. That of an older node is its value. */
    static String of(String value) {
        Matcher parts = VALUE.matcher(value);
        return parts.matches() ? parts.group(1) : value;
    }

    /** Returns why this node cannot send to the value of a candidate; empty if it can. */
    static String obstacle(ActorSystem<?> system, String node, String value) {
        String own = system.address().protocol();
        if (!value.contains("@") || !system.address().hasGlobalScope()) {
            return "the worker runs on node " + node + ", and " + (value.contains("@") ? "this" : "that")
                    + " node has no Akka remoting: remove akka.actor.provider = local;"
                    + " an actor system of your own includes murmuration-artery.conf";
        } else if (!value.startsWith(own + ":")) {
            return "the worker runs on node " + node + ", whose actors speak "
                    + value.substring(0, Math.max(0, value.indexOf(':'))) + ", and those of this node speak " + own
                    + ": messages cannot pass between the two kinds";
        }
        return "";
    }

    static boolean isOld(String place) {
        return !place.contains(TEMP);
    }

    static boolean isAskOfEntity(String name) {
        return name.startsWith(ENTITIES);
    }

    /** Returns the address of the node of a path. */
    static String address(String path) {
        int end = path.indexOf('/', path.indexOf("//") + 2);
        return end < 0 ? path : path.substring(0, end);
    }

    static ActorRefProvider provider(ActorSystem<?> system) {
        return ((ExtendedActorSystem) system.classicSystem()).provider();
    }

    /**
     * Returns the reference for the place of another node. It uses Artery's control stream, where
     * no message of the application is before a frame. In the ordinary stream, a backlog of those
     * would look like a link that has failed. But frames would delay the heartbeats of Akka's own
     * cluster there, which a node can join unless it runs in untrusted mode.
     */
    static ActorRef<Object> resolve(ActorSystem<?> system, String place) {
        InternalActorRef ref = (InternalActorRef) provider(system).resolveActorRef(place);
        if (ref instanceof RemoteActorRef remote
                && SettingsReader.of(system.settings().config()).onOff(UNTRUSTED)) {
            remote.cachedSendQueueIndex_$eq(Association.ControlQueueIndex());
        }
        return Adapter.toTyped(ref);
    }

    /** Returns a reference that other nodes can reach too, and whose sender calls the receiver. */
    static ActorRef<Object> register(ActorSystem<?> system, String name, Consumer<Object> receiver) {
        ActorRefProvider provider = provider(system);
        ActorPath path = provider.tempContainer().path().child(name);
        Receiver ref = new Receiver(provider, path, receiver);
        provider.registerTempActor(ref, path);
        return Adapter.toTyped(ref);
    }

    @SuppressWarnings("serial") // Akka serializes a reference as its path
    private static final class Receiver extends DirectRef implements LocalRef {

        private final ActorPath path;
        private final Consumer<Object> receiver;

        Receiver(ActorRefProvider provider, ActorPath path, Consumer<Object> receiver) {
            super(provider);
            this.path = path;
            this.receiver = receiver;
        }

        @Override
        public ActorPath path() {
            return path;
        }

        @Override
        public boolean isLocal() {
            return true;
        }

        @Override
        public void $bang(Object message, akka.actor.@Nullable ActorRef sender) {
            receiver.accept(message);
        }
    }
}
