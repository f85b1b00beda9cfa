package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Replica;
import io.murmuration.lab.model.Stamped;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Multi-Paxos (Lamport, "Paxos Made Simple", 2001, section 3): instance i of {@link Paxos} chooses
 * command i of a state machine. A new leader runs phase 1 once for all instances that it does not
 * know; after that a command needs phase 2 only.
 *
 * <p>The paper leaves the election open. Here a node that hears no leader begins phase 1.
 */
public final class MultiPaxos extends Replica {

    public record Proposal(int number, String value) {}

    public record Prepare(int number, int firstInstance) implements Message {}

    /** Has the last accepted proposal of each instance that was asked for. */
    public record Promise(int number, SortedMap<Integer, Proposal> accepted) implements Message {}

    public record Accept(int instance, Proposal proposal) implements Message {}

    public record Accepted(int instance, Proposal proposal) implements Message {}

    public record Refusal(int promised) implements Message {}

    public record Chosen(int instance, String value) implements Message {}

    public record Heartbeat(int number, int executed) implements Message {
        @Override
        public boolean isHeartbeat() {
            return true;
        }
    }

    /** A learner asks for what is chosen, from this instance on. */
    public record Missing(int firstInstance) implements Message {}

    private enum Role {
        FOLLOWER,
        PREPARING,
        LEADER
    }

    // Acceptor and learner
    private final SortedMap<Integer, Proposal> accepted = new TreeMap<>();
    private final SortedMap<Integer, String> chosen = new TreeMap<>();
    private int promised;

    // Proposer
    private final Map<Integer, Promise> promises = new TreeMap<>();
    private final Map<Integer, String> proposed = new TreeMap<>();
    private final Map<Integer, Set<Integer>> acceptedBy = new TreeMap<>();
    private Role role = Role.FOLLOWER;
    private int number;
    private int nextInstance;
    private long prepareAt;

    public MultiPaxos(Setup setup) {
        super(setup);
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Request request) {
            onRequest(in.from(), request.value());
        } else if (in.message() instanceof Prepare prepare) {
            onPrepare(in.from(), prepare);
        } else if (in.message() instanceof Promise promise) {
            onPromise(in.from(), promise);
        } else if (in.message() instanceof Accept accept) {
            onAccept(in.from(), accept);
        } else if (in.message() instanceof Accepted answer) {
            onAccepted(in.from(), answer);
        } else if (in.message() instanceof Chosen news) {
            learn(news);
        } else if (in.message() instanceof Refusal refusal && refusal.promised > promised) {
            promise(refusal.promised);
        } else if (in.message() instanceof Heartbeat beat) {
            onHeartbeat(in.from(), beat);
        } else if (in.message() instanceof Missing missing) {
            chosen.tailMap(missing.firstInstance).forEach((at, value) -> send(in.from(), new Chosen(at, value)));
        }
    }

    /** Phase 1b. */
    private void onPrepare(int proposer, Prepare prepare) {
        if (promiseOrRefuse(proposer, prepare.number)) {
            send(proposer, new Promise(promised, new TreeMap<>(accepted.tailMap(prepare.firstInstance))));
        }
    }

    /** Phase 2b. */
    private void onAccept(int proposer, Accept accept) {
        if (promiseOrRefuse(proposer, accept.proposal.number)) {
            accepted.put(accept.instance, accept.proposal);
            send(proposer, new Accepted(accept.instance, accept.proposal));
        }
    }

    private void onHeartbeat(int proposer, Heartbeat beat) {
        if (promiseOrRefuse(proposer, beat.number) && beat.executed > executed()) {
            send(proposer, new Missing(executed()));
        }
    }

    /** Promises the proposer's number, or refuses it if a higher one was promised. */
    private boolean promiseOrRefuse(int proposer, int asked) {
        if (asked < promised) {
            send(proposer, new Refusal(promised));
            return false;
        }
        promise(asked);
        return true;
    }

    private void promise(int highest) {
        promised = highest;
        prepareAt = randomDeadline();
        if (highest > number) {
            role = Role.FOLLOWER;
        }
    }

    /** Phase 1a, for all instances that are not executed here. */
    private void prepare() {
        role = Role.PREPARING;
        number = (Math.max(promised, number) / n + 1) * n + id;
        nextInstance = executed();
        promises.clear();
        proposed.clear();
        acceptedBy.clear();
        prepareAt = randomDeadline();
        broadcast(new Prepare(number, nextInstance));
    }

    /** A new leader proposes again what may be chosen, and fills the gaps with no-ops. */
    private void onPromise(int acceptor, Promise promise) {
        if (role != Role.PREPARING || promise.number != number) {
            return;
        }
        promises.put(acceptor, promise);
        if (promises.size() == majority()) {
            role = Role.LEADER;
            SortedMap<Integer, Proposal> highest = new TreeMap<>();
            for (Promise each : promises.values()) {
                each.accepted.forEach((instance, proposal) ->
                        highest.merge(instance, proposal, (one, other) -> one.number > other.number ? one : other));
            }
            while (!highest.isEmpty() && nextInstance <= highest.lastKey()) {
                propose(highest.getOrDefault(nextInstance, new Proposal(0, NO_OP)).value);
            }
        }
    }

    private void onRequest(int client, String value) {
        answerWhenExecuted(client, value);
        if (role == Role.LEADER && !isExecuted(value) && !proposed.containsValue(value)) {
            propose(value);
        }
    }

    /** Phase 2a, in the next instance. */
    private void propose(String value) {
        proposed.put(nextInstance, value);
        broadcast(new Accept(nextInstance++, new Proposal(number, value)));
    }

    private void onAccepted(int acceptor, Accepted answer) {
        if (answer.proposal.number == number && proposed.containsKey(answer.instance)) {
            Set<Integer> all = acceptedBy.computeIfAbsent(answer.instance, any -> new TreeSet<>());
            if (all.add(acceptor) && all.size() == majority()) {
                proposed.remove(answer.instance);
                broadcast(new Chosen(answer.instance, answer.proposal.value));
            }
        }
    }

    /** Commands may be chosen in any order, but are executed without gaps. */
    private void learn(Chosen news) {
        chosen.putIfAbsent(news.instance, news.value);
        for (String next = chosen.get(executed()); next != null; next = chosen.get(executed())) {
            execute(next);
        }
    }

    @Override
    protected void tick() {
        if (role != Role.LEADER && now >= prepareAt) {
            prepare();
        }
        if (role == Role.LEADER && every(HEARTBEAT)) {
            broadcast(new Heartbeat(number, executed()));
        }
        if (role == Role.LEADER && every(TIMEOUT / 2)) {
            proposed.forEach((instance, value) -> broadcast(new Accept(instance, new Proposal(number, value))));
        }
    }

    @Override
    protected void restart() {
        role = Role.FOLLOWER;
        proposed.clear();
        prepareAt = randomDeadline();
    }

    @Override
    protected int leader() {
        return role == Role.LEADER ? id : NONE;
    }

    @Override
    public long term() {
        return promised;
    }
}
