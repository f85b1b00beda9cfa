package io.murmuration.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.murmuration.membership.MembershipActor.Command;
import io.murmuration.membership.MembershipActor.Counted;
import io.murmuration.membership.MembershipActor.FromTransport;
import io.murmuration.membership.MembershipCommand.GetStats;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.transport.Transport;
import io.murmuration.membership.transport.TransportCommand;
import io.murmuration.membership.transport.TransportCounters;
import io.murmuration.membership.transport.TransportEvent;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The transport of {@code MembershipActor}. There is at most one at a time. It is spawned when the
 * node joins, and again after it has stopped. Packets that are sent in between are lost, as on any
 * network.
 */
final class OwnTransport {

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    private final ActorContext<Command> context;
    private Transport transport;
    private @Nullable ActorRef<TransportCommand> running;

    OwnTransport(ActorContext<Command> context, Transport transport) {
        this.context = context;
        this.transport = transport;
    }

    /**
     * Starts the transport, unless the previous one is still stopping. The end of that one leads to
     * another call.
     */
    void bind() {
        if (running == null) {
            ActorRef<TransportEvent> events = context.messageAdapter(TransportEvent.class, FromTransport::new);
            running = context.spawn(transport.behavior(events), "transport", OwnDispatcher.props());
            context.watch(running);
        }
    }

    /** Sets the bound address, so that the next transport binds to the same. */
    void bound(Address local) {
        transport = transport.boundAgain(local);
    }

    /** Called when the transport has stopped. */
    void gone() {
        running = null;
    }

    void send(Address to, Packet packet) {
        if (running != null) {
            running.tell(new TransportCommand.Send(to, packet));
        }
    }

    void lookUpAgain(String host) {
        if (running != null) {
            running.tell(new TransportCommand.LookUpAgain(host));
        }
    }

    void close() {
        if (running != null) {
            running.tell(TransportCommand.Close.INSTANCE);
        }
    }

    /** Sends the transport's counters to the actor, or null if there is no answer. */
    void count(GetStats get) {
        if (running == null) {
            context.getSelf().tell(new Counted(null, get));
            return;
        }
        CompletionStage<TransportCounters> asked = AskPattern.ask(
                running,
                TransportCommand.GetCounters::new,
                ASK_TIMEOUT,
                context.getSystem().scheduler());
        context.pipeToSelf(OwnDispatcher.direct(asked), (counters, failure) -> new Counted(counters, get));
    }
}
