package io.murmuration.etcd.internal.auth;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.internal.caller.Callers;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** The open calls of each sender. They end within a second if its name is revoked. Thread-safe. */
final class Senders {

    private static final Duration TICK = Duration.ofSeconds(1);

    private record Sender(String name, Coordination coordination, Set<EtcdCall> calls) {}

    private final ActorSystem<?> system;
    private final Predicate<String> isRevoked;
    private final Callers<Sender> senders;
    private boolean ticks;

    Senders(ActorSystem<?> system, Predicate<String> isRevoked) {
        this.system = system;
        this.isRevoked = isRevoked;
        senders = new Callers<>(
                Coordination.get(system),
                Surroundings.of(system).nanoClock(),
                Callers.MOST,
                sender -> !sender.calls.isEmpty());
    }

    /**
     * Returns the node with the rights of a caller. For the port's thread.
     *
     * @param name that its certificate has, or would have
     */
    synchronized Coordination enter(EtcdCall call, Caller caller, String name) {
        if (isRevoked.test(name)) {
            throw revoked(name);
        }
        Sender sender = senders.of(caller, node -> new Sender(name, node, new HashSet<>()))
                .orElseThrow(EtcdException::tooManyRequests);
        if (sender.calls.add(call)) { // a stream is admitted again for each watch
            call.onClose(() -> leave(call, sender));
        }
        tickSoon();
        return sender.coordination;
    }

    private static EtcdException revoked(String name) {
        return new EtcdException(Code.UNAUTHENTICATED, "murmuration: " + name + " was revoked");
    }

    private synchronized void leave(EtcdCall call, Sender sender) {
        sender.calls.remove(call);
    }

    private void tickSoon() {
        if (!ticks) {
            ticks = true;
            var _ = system.scheduler().scheduleOnce(TICK, this::tick, OwnDispatcher.of(system));
        }
    }

    private synchronized void tick() {
        ticks = false;
        senders.forgetIdle();
        for (Sender sender : senders.all()) {
            tickSoon();
            if (isRevoked.test(sender.name)) {
                sender.calls.forEach(call -> call.execute(() -> call.fail(revoked(sender.name))));
            }
        }
    }
}
