package io.murmuration.membership;

import akka.actor.Identify;
import akka.actor.typed.ActorSystem;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lets this node's actors reach a member that has the Akka address of a former one. Artery
 * quarantines the address of a system that has stopped in order, and drops all messages to it until
 * the next system there sends first. Only an actor selection passes, and its handshake ends the
 * quarantine. The selection itself may be refused.
 *
 * <p>Artery gives that handshake up 3 s after the last selection, which a process that has just
 * started can miss. So the selection is repeated.
 */
final class RestartedPeers implements MembershipListener {

    private static final int MAX_ADDRESSES = 10_000;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** For as long as {@code murmuration-artery.conf} lets a handshake take. */
    private static final int SELECTIONS = 60;

    private final ActorSystem<?> system;

    /** The last process at each address, the oldest first. */
    private final Map<String, NodeId> processes = BoundedMap.firstInFirstOut(MAX_ADDRESSES);

    /** The processes that get further selections. */
    private final Set<NodeId> selected = new HashSet<>();

    RestartedPeers(ActorSystem<?> system) {
        this.system = system;
    }

    @Override
    public void onSnapshot(MembershipView view) {
        view.members().forEach(this::look);
    }

    @Override
    public void onEvent(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberChanged changed) {
            look(changed.member());
        }
    }

    private synchronized void look(Member member) {
        if (member.state() == MemberState.LEFT) {
            selected.remove(member.id());
        }
        String address = member.endpoint(Attributes.AKKA).orElse("");
        if (member.state() != MemberState.ALIVE
                || !address.startsWith(system.address().protocol() + ":")) {
            return;
        }
        NodeId before = processes.remove(address);
        processes.put(address, member.id());
        if (before != null && !before.equals(member.id())) {
            selected.add(member.id());
            select(address, member.id(), SELECTIONS);
        }
    }

    private synchronized void select(String address, NodeId process, int times) {
        if (times == 0 || !selected.contains(process)) {
            selected.remove(process);
            return;
        }
        system.classicSystem()
                .actorSelection(address + "/system")
                .tell(new Identify(0), system.classicSystem().deadLetters());
        try {
            system.scheduler().scheduleOnce(PAUSE, () -> select(address, process, times - 1), OwnDispatcher.of(system));
        } catch (IllegalStateException ended) {
            // The actor system has ended, and sends nothing any more.
            selected.remove(process);
        }
    }
}
