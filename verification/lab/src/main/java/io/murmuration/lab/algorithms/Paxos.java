package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Client.Reply;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Single-decree Paxos (Lamport, "Paxos Made Simple", 2001, section 2). Each node is proposer,
 * acceptor and learner. A value is chosen once a majority has accepted one proposal with it.
 *
 * <p>The paper elects a distinguished proposer for progress. Here proposers back off instead.
 */
public final class Paxos extends Node {

    public record Proposal(int number, String value) {}

    public record Prepare(int number) implements Message {}

    /** The acceptor will accept nothing below this number; it tells what it has accepted last. */
    public record Promise(int number, @Nullable Proposal accepted) implements Message {}

    public record Accept(Proposal proposal) implements Message {}

    public record Accepted(Proposal proposal) implements Message {}

    /** The acceptor has promised a higher number. Safety does not need this message. */
    public record Refusal(int promised) implements Message {}

    /** Is repeated as a heartbeat, for learners that have missed it. */
    public record Chosen(String value, boolean isHeartbeat) implements Message {}

    // Acceptor
    private int promised;
    private @Nullable Proposal accepted;

    // Proposer
    private final Map<Integer, Promise> promises = new TreeMap<>();
    private final Set<Integer> acceptedBy = new TreeSet<>();
    private @Nullable String wanted;
    private int number;
    private int highestSeen;
    private boolean preparing;
    private long retryAt;
    private boolean backsOff = true;

    // Learner
    private final Map<Integer, String> requests = new TreeMap<>();
    private @Nullable String chosen;

    public Paxos(Setup setup) {
        super(setup);
    }

    /** Sets whether a proposer that was outbid waits before it tries again. */
    public void backOff(boolean waits) {
        backsOff = waits;
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Request request) {
            onRequest(in.from(), request.value());
        } else if (in.message() instanceof Prepare prepare) {
            onPrepare(in.from(), prepare.number);
        } else if (in.message() instanceof Promise promise) {
            onPromise(in.from(), promise);
        } else if (in.message() instanceof Accept accept) {
            onAccept(in.from(), accept.proposal);
        } else if (in.message() instanceof Accepted answer) {
            onAccepted(in.from(), answer.proposal);
        } else if (in.message() instanceof Refusal refusal) {
            onNumber(refusal.promised);
        } else if (in.message() instanceof Chosen news) {
            learn(news.value);
        }
    }

    private void onRequest(int client, String value) {
        requests.put(client, value);
        if (chosen != null) {
            learn(chosen);
        } else if (wanted == null) {
            wanted = value;
            prepare();
        }
    }

    /** Phase 1a. No two proposers use the same number: it is the id, modulo n. */
    private void prepare() {
        number = (highestSeen / n + 1) * n + id;
        highestSeen = number;
        promises.clear();
        acceptedBy.clear();
        preparing = true;
        retryAt = randomDeadline();
        broadcast(new Prepare(number));
    }

    /** Phase 1b. */
    private void onPrepare(int proposer, int asked) {
        if (asked < promised) {
            send(proposer, new Refusal(promised));
            return;
        }
        promised = asked;
        send(proposer, new Promise(asked, accepted));
        onNumber(asked);
    }

    /** Phase 2a: the value is that of the highest proposal that was reported, else the own one. */
    private void onPromise(int acceptor, Promise promise) {
        if (!preparing || promise.number != number || wanted == null) {
            return;
        }
        promises.put(acceptor, promise);
        if (promises.size() == majority()) {
            preparing = false;
            Proposal highest = new Proposal(0, wanted);
            for (Promise each : promises.values()) {
                if (each.accepted != null && each.accepted.number > highest.number) {
                    highest = each.accepted;
                }
            }
            broadcast(new Accept(new Proposal(number, highest.value)));
        }
    }

    /** Phase 2b. Accepting a proposal is also a promise for its number. */
    private void onAccept(int proposer, Proposal proposal) {
        if (proposal.number < promised) {
            send(proposer, new Refusal(promised));
            return;
        }
        promised = proposal.number;
        accepted = proposal;
        send(proposer, new Accepted(proposal));
        if (wanted == null) {
            // A learner that hears no result finds it out with a proposal of its own.
            wanted = proposal.value;
            retryAt = randomDeadline();
        }
    }

    /** The proposer is the distinguished learner: it tells the others. */
    private void onAccepted(int acceptor, Proposal proposal) {
        if (proposal.number == number && acceptedBy.add(acceptor) && acceptedBy.size() == majority()) {
            broadcast(new Chosen(proposal.value, false));
        }
    }

    /**
     * A proposer that is outbid tries again: after a random wait, or at once, which makes a duel.
     */
    private void onNumber(int seen) {
        boolean outbid = seen > highestSeen && wanted != null && chosen == null;
        highestSeen = Math.max(highestSeen, seen);
        if (outbid && backsOff) {
            retryAt = randomDeadline();
        } else if (outbid) {
            prepare();
        }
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
        if (chosen != null && every(TIMEOUT)) {
            broadcast(new Chosen(chosen, true));
        } else if (chosen == null && wanted != null && now >= retryAt) {
            prepare();
        }
    }

    @Override
    protected void restart() {
        preparing = false;
        acceptedBy.clear();
        requests.clear();
    }
}
