package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import java.util.ArrayList;
import java.util.List;

/**
 * Election in a ring (Chang and Roberts, 1979). Each node passes ids to its successor and swallows
 * those below its own, so only the highest id comes back to its owner, which is then the leader.
 *
 * <p>The paper has no failures. To replace a dead leader, this model adds heartbeats, and skips a
 * successor that does not acknowledge in time. In a partition each side forms a ring of its own.
 */
public final class Ring extends Node {

    public record Election(int candidate) implements Message {}

    public record Elected(int leader) implements Message {}

    public record Ack(Message of) implements Message {}

    public record Heartbeat() implements Message {
        @Override
        public boolean isHeartbeat() {
            return true;
        }
    }

    /** A message that the successor has not acknowledged. Its way ends at its owner. */
    private record Passed(Message message, int owner, int to, long deadline) {}

    private final List<Passed> passed = new ArrayList<>();
    private boolean participant;
    private int leader = NONE;
    private long deadline;

    public Ring(Setup setup) {
        super(setup);
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Election election) {
            send(in.from(), new Ack(election));
            onElection(election.candidate);
        } else if (in.message() instanceof Elected elected) {
            send(in.from(), new Ack(elected));
            if (elected.leader != id) {
                onElected(elected.leader);
            }
        } else if (in.message() instanceof Ack ack) {
            passed.removeIf(each -> each.to == in.from() && each.message.equals(ack.of));
        } else if (in.message() instanceof Heartbeat && in.from() == leader) {
            deadline = now + TIMEOUT;
        } else if (in.message() instanceof Heartbeat && !participant && in.from() > leader) {
            // A higher leader is heard, for example after a partition.
            nominate(id);
        }
    }

    /** A participant swallows a smaller id: a larger one is on its way already. */
    private void onElection(int candidate) {
        if (candidate > id) {
            nominate(candidate);
        } else if (candidate == id && participant) {
            onElected(id);
        } else if (candidate < id && leader == id) {
            // The election is late: the leader announces itself again.
            onElected(id);
        } else if (candidate < id && !participant) {
            nominate(id);
        }
    }

    private void nominate(int candidate) {
        participant = true;
        leader = NONE;
        // After two slow turns of the ring the election is lost, and begins again.
        deadline = now + 2L * n * (2 * MAX_DELAY + TICK);
        pass(new Election(candidate), candidate, id);
    }

    private void onElected(int winner) {
        participant = false;
        leader = winner;
        deadline = now + TIMEOUT;
        pass(new Elected(winner), winner, id);
    }

    /** Sends a message to the successor of the node {@code after}. */
    private void pass(Message message, int owner, int after) {
        int successor = (after + 1) % n;
        passed.add(new Passed(message, owner, successor, now + 2 * MAX_DELAY));
        send(successor, message);
    }

    @Override
    protected void tick() {
        while (!passed.isEmpty() && now > passed.get(0).deadline) {
            Passed silent = passed.remove(0);
            if (silent.to != silent.owner) {
                pass(silent.message, silent.owner, silent.to);
            }
        }
        if (leader == id && every(HEARTBEAT)) {
            broadcast(new Heartbeat());
        } else if (leader != id && now > deadline) {
            nominate(id);
        }
    }

    @Override
    protected int leader() {
        return leader;
    }
}
