package io.murmuration.etcd.internal.auth;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The node with the rights of each sender who has lately called. One who has had no call for ten
 * minutes is forgotten, with its session. Calls of one whose name is revoked end within a second.
 * Thread-safe.
 */
final class Senders {

    private static final int MOST = 1_000;
    private static final Duration IDLE = Duration.ofMinutes(10);
    private static final Duration TICK = Duration.ofSeconds(1);

    private static final class Sender {
        final String name;
        final Coordination coordination;
        final Set<EtcdCall> calls = new HashSet<>();
        long usedNanos;

        Sender(String name, Coordination coordination) {
            this.name = name;
            this.coordination = coordination;
        }
    }

    private final ActorSystem<?> system;
    private final Surroundings clock;
    private final Predicate<String> isRevoked;
    private final Map<Caller, Sender> senders = new LinkedHashMap<>(16, 0.75f, true);
    private boolean ticks;

    Senders(ActorSystem<?> system, Predicate<String> isRevoked) {
        this.system = system;
        this.clock = Surroundings.of(system);
        this.isRevoked = isRevoked;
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
        Sender sender = senders.get(caller);
        if (sender == null) {
            makeRoom();
            sender = new Sender(name, Coordination.get(system).as(caller));
            senders.put(caller, sender);
            tickSoon();
        }
        Sender entered = sender;
        if (entered.calls.add(call)) { // a stream is admitted again for each watch
            call.onClose(() -> leave(call, entered));
        }
        return entered.coordination;
    }

    private static EtcdException revoked(String name) {
        return new EtcdException(Code.UNAUTHENTICATED, "murmuration: " + name + " was revoked");
    }

    private synchronized void leave(EtcdCall call, Sender sender) {
        sender.calls.remove(call);
        sender.usedNanos = clock.nowNanos();
    }

    private void makeRoom() {
        for (Iterator<Sender> eldest = senders.values().iterator(); senders.size() >= MOST; ) {
            if (!eldest.hasNext()) {
                throw EtcdException.tooManyRequests();
            }
            Sender sender = eldest.next();
            if (sender.calls.isEmpty()) {
                eldest.remove();
                sender.coordination.forget();
            }
        }
    }

    private void tickSoon() {
        if (!ticks && !senders.isEmpty()) {
            ticks = true;
            var unused = system.scheduler().scheduleOnce(TICK, this::tick, OwnDispatcher.of(system));
        }
    }

    private synchronized void tick() {
        long now = clock.nowNanos();
        for (Iterator<Sender> all = senders.values().iterator(); all.hasNext(); ) {
            Sender sender = all.next();
            if (sender.calls.isEmpty() && now - sender.usedNanos >= IDLE.toNanos()) {
                all.remove();
                sender.coordination.forget();
            } else if (isRevoked.test(sender.name)) {
                sender.calls.forEach(call -> call.execute(() -> call.fail(revoked(sender.name))));
            }
        }
        ticks = false;
        tickSoon();
    }
}
