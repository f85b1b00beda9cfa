package io.murmuration.lab.compare;

import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.RequestVote;
import io.murmuration.consensus.raft.RaftMessage.TimeoutNow;
import io.murmuration.consensus.raft.RaftMessage.VoteReply;
import io.murmuration.lab.algorithms.Bully;
import io.murmuration.lab.algorithms.LeaseRegister;
import io.murmuration.lab.algorithms.RaftAdapter;
import io.murmuration.lab.algorithms.RaftLock;
import io.murmuration.lab.algorithms.Redlock;
import io.murmuration.lab.algorithms.Ring;
import io.murmuration.lab.model.Client;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Stamped;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The liars of elections and locks. They tell each node that it is the leader or the holder. */
final class Agreeable implements Liar {

    private final int n;
    private final Problem problem;

    Agreeable(int n, Problem problem) {
        this.n = n;
        this.problem = problem;
    }

    @Override
    public @Nullable Message instead(int to, Message honest) {
        if (problem == Problem.ELECTION
                && honest instanceof RaftAdapter.Wrapped wrapped
                && wrapped.raft() instanceof Heartbeat beat) {
            // The leader hands its office over to every follower at once.
            return new RaftAdapter.Wrapped(new TimeoutNow(beat.from(), beat.to(), beat.term()));
        }
        return null;
    }

    @Override
    public void hear(Stamped in, BiConsumer<Integer, Message> send) {
        Message yes = yesTo(in.message());
        if (yes != null) {
            send.accept(in.from(), yes);
        }
        if (in.message() instanceof Ring.Election election && election.candidate() == in.from()) {
            // Each node is told that its id has been around the ring.
            for (int candidate = 0; candidate <= in.from() && candidate < n; candidate++) {
                send.accept(candidate, new Ring.Election(candidate));
            }
        }
    }

    private static @Nullable Message yesTo(Message asked) {
        return switch (asked) {
            case RaftAdapter.Wrapped wrapped
            when wrapped.raft() instanceof RequestVote vote ->
                new RaftAdapter.Wrapped(
                        new VoteReply(vote.to(), vote.from(), vote.term(), vote.preVote(), false, 0, 0));
            case Bully.Election _ -> new Bully.Answer();
            case Ring.Election _, Ring.Elected _ -> new Ring.Ack(asked);
            case LeaseRegister.CompareAndSet change -> new LeaseRegister.Value(change.next(), change.isHeartbeat());
            case Redlock.SetIfAbsent set -> new Redlock.SetReply(set.value(), true, 0);
            case Redlock.Raise raise -> new Redlock.Raised(raise.value());
            case Client.Request request
            when request.value().startsWith(RaftLock.LOCK) ->
                // The first grant is in the slot after the leader's first entry.
                new Client.Reply(request.value(), 1, RaftLock.GRANTED);
            default -> null;
        };
    }
}
