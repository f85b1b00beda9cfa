package io.murmuration.consensus.internal.worker;

import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Informs a proxy about messages that Akka's remoting has dropped, such as those that are larger
 * than its frames. Akka reports them only on its event stream. It also logs dropped replies of
 * entities.
 */
final class UndeliveredActor extends AbstractBehavior<Object> {

    /** This proxy sends its messages to {@code place} from now on. */
    record Placed(ActorRef<Object> proxy, ActorRef<?> place) {}

    /** This proxy has stopped. */
    private record Gone(ActorRef<Object> proxy) {}

    /** Akka names the actor of an ask after the actor that is asked. */
    private static final String ASK_OF_AN_ENTITY = "murmuration-entities-";

    static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    private final Map<ActorRef<Object>, ActorRef<?>> places = new LinkedHashMap<>();
    private long replies;

    private UndeliveredActor(ActorContext<Object> context) {
        super(context);
        context.getSystem()
                .eventStream()
                .tell(new EventStream.Subscribe<>(
                        Dropped.class, context.getSelf().narrow()));
    }

    static Behavior<Object> create() {
        return Behaviors.setup(UndeliveredActor::new);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Placed.class, this::onPlaced)
                .onMessage(Gone.class, this::onGone)
                .onMessage(Dropped.class, this::onDropped)
                .build();
    }

    private Behavior<Object> onPlaced(Placed placed) {
        if (places.put(placed.proxy(), placed.place()) == null) {
            getContext().watchWith(placed.proxy(), new Gone(placed.proxy()));
        }
        return this;
    }

    private Behavior<Object> onGone(Gone gone) {
        places.remove(gone.proxy());
        return this;
    }

    private Behavior<Object> onDropped(Dropped dropped) {
        ActorRef<?> recipient = Adapter.toTyped(dropped.recipient());
        if (recipient.path().name().startsWith(ASK_OF_AN_ENTITY)
                && recipient.path().parent().name().equals("temp")
                && Long.bitCount(++replies) == 1) {
            getContext()
                    .getLog()
                    .warn(
                            "replies of entities dropped by Akka's remoting, their asks time out: total={} reason={}",
                            replies,
                            why(dropped));
        }
        places.forEach((proxy, place) -> {
            if (place.equals(recipient)) {
                proxy.tell(new SingletonProxyActor.Lost(why(dropped)));
            }
        });
        return this;
    }

    private String why(Dropped dropped) {
        return dropped.reason().contains("versized")
                ? tooLarge(dropped.message(), getContext().getSystem())
                : dropped.reason();
    }

    static String tooLarge(Object message, ActorSystem<?> system) {
        String most = system.settings().config().getString(FRAME);
        return "a " + message.getClass().getName() + " is too large for Akka to send to another node (" + FRAME + " = "
                + most + "): split it, or raise that setting on every node";
    }
}
