package io.murmuration.consensus.internal.worker;

import akka.actor.Address;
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
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.WaitingReplies;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Informs a proxy about messages that Akka's remoting has dropped, such as those that are larger
 * than its frames. Akka reports them only on its event stream. It also sends the replies of
 * entities again for which Akka's queue had no room.
 */
final class UndeliveredActor extends AbstractBehavior<Object> {

    /** This proxy sends its messages to {@code place} from now on. */
    record Placed(ActorRef<Object> proxy, ActorRef<?> place) {}

    /** This proxy has stopped. */
    private record Gone(ActorRef<Object> proxy) {}

    private enum Wake {
        ROUND
    }

    private static final Duration ROUND = Duration.ofMillis(10);
    private static final int WAITING_REPLIES = 100_000;

    /** Akka names the actor of an ask after the actor that is asked. */
    private static final String ASK_OF_AN_ENTITY = "murmuration-entities-";

    static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    private final Map<ActorRef<Object>, ActorRef<?>> places = new LinkedHashMap<>();
    private final WaitingReplies<Address, Dropped> waiting = new WaitingReplies<>(WAITING_REPLIES);
    private final TimerScheduler<Object> timers;
    private long replies;

    private UndeliveredActor(ActorContext<Object> context, TimerScheduler<Object> timers) {
        super(context);
        this.timers = timers;
        context.getSystem()
                .eventStream()
                .tell(new EventStream.Subscribe<>(
                        Dropped.class, context.getSelf().narrow()));
    }

    static Behavior<Object> create() {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new UndeliveredActor(context, timers)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Placed.class, this::onPlaced)
                .onMessage(Gone.class, this::onGone)
                .onMessage(Dropped.class, this::onDropped)
                .onMessageEquals(Wake.ROUND, this::onRound)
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
                && recipient.path().parent().name().equals("temp")) {
            onReplyDropped(dropped);
        }
        places.forEach((proxy, place) -> {
            if (place.equals(recipient)) {
                proxy.tell(new SingletonProxyActor.Lost(why(dropped)));
            }
        });
        return this;
    }

    private void onReplyDropped(Dropped reply) {
        if (isOversized(reply)) {
            // The message was handled, so it must not be taken for one that is safe to repeat.
            Failure failure = new Failure(Outcome.UNKNOWN, Reason.TOO_LARGE, "its reply is lost: " + why(reply));
            reply.recipient().tell(failure, akka.actor.ActorRef.noSender());
            lost(reply);
        } else if (reply.reason().contains("overflow")
                && waiting.add(reply.recipient().path().address(), reply)) {
            if (!timers.isTimerActive(Wake.ROUND)) {
                timers.startSingleTimer(Wake.ROUND, ROUND);
            }
        } else {
            lost(reply);
        }
    }

    /** Akka reports an overflow before {@code tell} returns, and so before the next round. */
    private Behavior<Object> onRound() {
        waiting.nextRound(this::lost).forEach(reply -> reply.recipient().tell(reply.message(), reply.sender()));
        if (!waiting.isIdle()) {
            timers.startSingleTimer(Wake.ROUND, ROUND);
        }
        return this;
    }

    private void lost(Dropped reply) {
        if (Long.bitCount(++replies) == 1) {
            getContext()
                    .getLog()
                    .warn("replies of entities dropped by Akka's remoting: total={} reason={}", replies, why(reply));
        }
    }

    private static boolean isOversized(Dropped dropped) {
        return dropped.reason().contains("versized");
    }

    private String why(Dropped dropped) {
        return isOversized(dropped) ? tooLarge(dropped.message(), getContext().getSystem()) : dropped.reason();
    }

    static String tooLarge(Object message, ActorSystem<?> system) {
        String most = system.settings().config().getString(FRAME);
        return "a " + message.getClass().getName() + " is too large for Akka to send to another node (" + FRAME + " = "
                + most + "): split it, or raise that setting on every node";
    }
}
