package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Client.Reply;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fast Paxos (Lamport, 2006) for one value. Clients are the proposers; each node is coordinator,
 * acceptor and learner. In a fast round proposals go straight to the acceptors, which saves one
 * message delay and needs three quarters of them. If proposals collide, a classic round decides.
 *
 * <p>Here only round 1 is fast. Node 0 coordinates rounds 1 and 2, and node i mod n round i after
 * that. The paper's rnd is {@code round}, vrnd and vval are {@code vote}, crnd is {@code begun}.
 */
public final class FastPaxos extends Node {

    private static final int FAST_ROUND = 1;
    private static final int RECOVERY_ROUND = 2;

    /** An acceptor's vote; round 0 means that it has not voted. */
    public record Vote(int round, String value) {}

    public record Phase1a(int round) implements Message {}

    public record Phase1b(int round, Vote last) implements Message {}

    /** Phase 2a of the fast round: each acceptor may vote for the first proposal that it gets. */
    public record Any() implements Message {}

    public record Phase2a(int round, String value) implements Message {}

    public record Phase2b(Vote vote) implements Message {}

    /** Is repeated as a heartbeat, for learners that have missed votes. */
    public record Chosen(String value, boolean isHeartbeat) implements Message {}

    // Acceptor
    private int round;
    private Vote vote = new Vote(0, "");
    private boolean mayVoteForAny;

    // Coordinator
    private final Map<Integer, Vote> reported = new TreeMap<>();
    private int begun;
    private boolean picking;
    private @Nullable String proposed;
    private long retryAt;

    // Learner
    private final Map<Integer, Map<Integer, Vote>> votesByRound = new TreeMap<>();
    private final Map<Integer, String> requests = new TreeMap<>();
    private @Nullable String chosen;

    public FastPaxos(Setup setup) {
        super(setup);
    }

    /** A fast quorum is 3/4 of n, rounded up: any two of them and a majority share an acceptor. */
    private int quorum(int ofRound) {
        return ofRound == FAST_ROUND ? (3 * n + 3) / 4 : majority();
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Any) {
            mayVoteForAny = true;
        } else if (in.message() instanceof Request request) {
            onProposal(in.from(), request.value());
        } else if (in.message() instanceof Phase1a asked && asked.round > round) {
            round = asked.round;
            retryAt = randomDeadline();
            send(in.from(), new Phase1b(round, vote));
        } else if (in.message() instanceof Phase1b answer) {
            onPhase1b(in.from(), answer);
        } else if (in.message() instanceof Phase2a asked) {
            vote(new Vote(asked.round, asked.value));
        } else if (in.message() instanceof Phase2b cast) {
            onPhase2b(in.from(), cast.vote);
        } else if (in.message() instanceof Chosen news) {
            learn(news.value);
        }
    }

    /** A proposal that comes before "any" gets no vote until its client repeats it. */
    private void onProposal(int client, String value) {
        requests.put(client, value);
        expect(value);
        if (chosen != null) {
            learn(chosen);
        } else if (mayVoteForAny) {
            vote(new Vote(FAST_ROUND, value));
        }
    }

    /** A node that knows of a proposal begins a classic round if nothing is chosen in time. */
    private void expect(String value) {
        if (proposed == null) {
            proposed = value;
            retryAt = randomDeadline();
        }
    }

    /** An acceptor votes once in a round, and not after it has taken part in a higher one. */
    private void vote(Vote asked) {
        if (asked.round >= round && asked.round > vote.round) {
            round = asked.round;
            vote = asked;
            broadcast(new Phase2b(vote));
        }
    }

    private void onPhase2b(int acceptor, Vote cast) {
        expect(cast.value);
        Map<Integer, Vote> votes = votesByRound.computeIfAbsent(cast.round, any -> new TreeMap<>());
        votes.put(acceptor, cast);
        int equal = Collections.frequency(votes.values(), cast);
        if (equal >= quorum(cast.round)) {
            learn(cast.value);
        } else if (begun == FAST_ROUND
                && cast.round == FAST_ROUND
                && votes.size() >= majority()
                && equal < votes.size()) {
            // A collision. Coordinated recovery: the votes serve as phase 1b of the next round.
            begun = RECOVERY_ROUND;
            broadcast(new Phase2a(begun, pick(votes.values(), cast.value)));
        }
    }

    private void beginClassicRound() {
        begun = (Math.max(round, begun) / n + 1) * n + id;
        reported.clear();
        picking = true;
        retryAt = randomDeadline();
        broadcast(new Phase1a(begun));
    }

    private void onPhase1b(int acceptor, Phase1b answer) {
        if (picking && answer.round == begun && proposed != null) {
            reported.put(acceptor, answer.last);
            if (reported.size() == majority()) {
                picking = false;
                broadcast(new Phase2a(begun, pick(reported.values(), proposed)));
            }
        }
    }

    /**
     * The coordinator's rule: only votes of the highest round k count. If k is fast they may
     * differ. A fast quorum has more than half of any majority, so only the most frequent value can
     * have been chosen.
     */
    private static String pick(Collection<Vote> votes, String ifNobodyVoted) {
        int k = votes.stream().mapToInt(Vote::round).max().orElse(0);
        List<Vote> last = votes.stream().filter(each -> each.round == k).toList();
        Comparator<Vote> byFrequency = Comparator.comparingInt(each -> Collections.frequency(last, each));
        return k == 0 ? ifNobodyVoted : Collections.max(last, byFrequency).value;
    }

    private void learn(String value) {
        if (chosen == null) {
            chosen = value;
            report(new Effect.Decided(0, value));
        }
        requests.forEach((client, request) -> send(client, new Reply(request, 0, value)));
        requests.clear();
    }

    @Override
    protected void tick() {
        if (id == 0 && begun == 0) {
            // No round lies before the first, so it needs no phase 1.
            begun = FAST_ROUND;
            broadcast(new Any());
        } else if (chosen != null && every(TIMEOUT)) {
            broadcast(new Chosen(chosen, true));
        } else if (chosen == null && proposed != null && now >= retryAt) {
            beginClassicRound();
        }
    }

    @Override
    protected void restart() {
        picking = false;
        votesByRound.clear();
        requests.clear();
    }
}
