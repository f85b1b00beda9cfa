package io.murmuration.membership;

import akka.actor.Identify;
import akka.actor.typed.ActorSystem;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets this node's actors reach a member that has the Akka address of a former one. Artery
 * quarantines the address of a system that has stopped in order, and drops all messages to it until
 * the next system there sends first. Only an actor selection passes, and its handshake ends the
 * quarantine. The selection itself may be refused.
 */
final class RestartedPeers implements MembershipListener {

    private static final int MAX_ADDRESSES = 10_000;

    private final ActorSystem<?> system;

    /** The last process at each address, the oldest first. */
    private final Map<String, NodeId> processes = new LinkedHashMap<>();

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
        String address = member.endpoint(Attributes.AKKA).orElse("");
        if (member.state() != MemberState.ALIVE
                || !address.startsWith(system.address().protocol() + ":")) {
            return;
        }
        NodeId before = processes.remove(address);
        processes.put(address, member.id());
        if (processes.size() > MAX_ADDRESSES) {
            processes.remove(processes.keySet().iterator().next());
        }
        if (before != null && !before.equals(member.id())) {
            system.classicSystem()
                    .actorSelection(address + "/system")
                    .tell(new Identify(0), system.classicSystem().deadLetters());
        }
    }
}
