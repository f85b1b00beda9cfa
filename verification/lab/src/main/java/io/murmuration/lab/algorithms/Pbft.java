package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Client;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Replica;
import io.murmuration.lab.model.Stamped;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Practical Byzantine Fault Tolerance (Castro and Liskov, 1999, section 4): n = 3f + 1 replicas
 * agree although f of them lie. The primary of a view gives each request a sequence number
 * (pre-prepare); the backups confirm that all were told the same (prepare); all confirm that this
 * will outlive the view (commit), execute and reply. A view change replaces the primary.
 *
 * <p>A stamp stands for a signature, and a request's value for its digest. There are no
 * checkpoints: a view change carries all that was ever prepared, and a replica that was left out
 * catches up only then. All state is on disk.
 */
public final class Pbft extends Replica {

    /** The water marks: a primary gets no sequence number this far beyond what is executed. */
    private static final int WINDOW = 16;

    /** A backup passes a client's request on to the primary. */
    public record Forward(Stamped request) implements Message {}

    /** The request has the client's stamp. Null is the null request, which does nothing. */
    public record PrePrepare(
            int view, int sequence, @Nullable Stamped request) implements Message {

        public String digest() {
            return request != null && request.message() instanceof Request asked ? asked.value() : NO_OP;
        }
    }

    public record Prepare(int view, int sequence, String digest) implements Message {}

    public record Commit(int view, int sequence, String digest) implements Message {}

    /**
     * The proof that a request was prepared: a pre-prepare, and 2f matching prepares of backups.
     */
    public record Prepared(Stamped prePrepare, List<Stamped> prepares) {}

    /** Has the paper's set P: the latest proof for each sequence number. */
    public record ViewChange(int view, List<Prepared> prepared) implements Message {}

    /**
     * Has the set V: 2f + 1 view changes. The set O follows from it, and is sent as pre-prepares.
     */
    public record NewView(int view, List<Stamped> viewChanges) implements Message {}

    /**
     * The client asks the primary, and after a timeout all replicas. It waits for f + 1 equal
     * replies: one of them is from an honest replica.
     */
    public static final class CarefulClient extends Client {

        public CarefulClient(Setup setup) {
            super(setup);
        }

        @Override
        protected int equalReplies() {
            return faulty(n) + 1;
        }
    }

    private final int f = faulty(n);

    /** The prepares and commits of all views, each with its senders. */
    private final Map<Message, Map<Integer, Stamped>> log = new LinkedHashMap<>();

    // By sequence number, of all views
    private final SortedMap<Integer, Prepared> prepared = new TreeMap<>();
    private final Map<Integer, PrePrepare> committed = new TreeMap<>();

    // The view, and whether this replica still waits for its new-view
    private int view;
    private boolean changing;

    // Pre-prepares of this view: the set O, those made as its primary, and those accepted
    private List<PrePrepare> fromEarlierViews = List.of();
    private final List<PrePrepare> assigned = new ArrayList<>();
    private final Map<Integer, Stamped> accepted = new TreeMap<>();

    /** The latest view change of each replica. */
    private final Map<Integer, Stamped> viewChanges = new TreeMap<>();

    // The requests that are not executed, and their timer
    private final Map<String, Stamped> pending = new LinkedHashMap<>();
    private long timeout = TIMEOUT;
    private long waited;

    // What was sent in this view, and whether to send it again
    private final List<Message> sent = new ArrayList<>();
    private boolean clientRepeated;

    public Pbft(Setup setup) {
        super(setup);
    }

    private static int faulty(int replicas) {
        return (replicas - 1) / 3;
    }

    private boolean isClient(int node) {
        return node >= n;
    }

    private int primary(int ofView) {
        return ofView % n;
    }

    @Override
    protected void receive(Stamped in) {
        if (isClient(in.from())) {
            onRequest(in);
        } else if (in.message() instanceof Forward forward) {
            addPending(forward.request);
        } else if (in.message() instanceof PrePrepare prePrepare) {
            onPrePrepare(in, prePrepare);
        } else if (in.message() instanceof Prepare prepare && in.from() != primary(prepare.view)) {
            senders(prepare).put(in.from(), in);
            advance(prepare.sequence);
        } else if (in.message() instanceof Commit commit) {
            senders(commit).put(in.from(), in);
            advance(commit.sequence);
        } else if (in.message() instanceof ViewChange change && isValid(change)) {
            onViewChange(in, change);
        } else if (in.message() instanceof NewView newView && in.from() == primary(newView.view)) {
            onNewView(newView);
        }
    }

    // Normal case (section 4.2)

    private void onRequest(Stamped in) {
        if (in.message() instanceof Request request) {
            clientRepeated |= isExecuted(request.value()) || pending.containsKey(request.value());
            answerWhenExecuted(in.from(), request.value());
            addPending(in);
            if (id != primary(view) && !isExecuted(request.value())) {
                send(primary(view), new Forward(in));
            }
        }
    }

    private void addPending(Stamped in) {
        if (isRequest(in) && in.message() instanceof Request request && !isExecuted(request.value())) {
            pending.put(request.value(), in);
            assign();
        }
    }

    private boolean isRequest(Stamped in) {
        return isClient(in.from()) && in.message() instanceof Request;
    }

    /** The primary gives the next sequence numbers to the requests that have none in this view. */
    private void assign() {
        if (id == primary(view) && !changing) {
            pending.forEach((value, request) -> {
                if (assigned.stream().noneMatch(each -> each.digest().equals(value))) {
                    prePrepare(new PrePrepare(view, assigned.size(), request));
                }
            });
        }
    }

    private void prePrepare(PrePrepare prePrepare) {
        assigned.add(prePrepare);
        multicast(prePrepare);
    }

    /** A replica accepts one pre-prepare for each sequence number of its view. */
    private void onPrePrepare(Stamped in, PrePrepare offered) {
        int sequence = offered.sequence;
        if (changing || offered.view != view || in.from() != primary(view) || sequence < 0) {
            return;
        }
        // A number of the set O must keep its request, and a new one be within the water marks.
        boolean fits = sequence < fromEarlierViews.size()
                ? offered.digest().equals(fromEarlierViews.get(sequence).digest())
                : sequence < executed() + WINDOW;
        boolean genuine = offered.request == null || isRequest(offered.request);
        if (fits && genuine && !accepted.containsKey(sequence)) {
            accepted.put(sequence, in);
            if (id != primary(view)) {
                multicast(new Prepare(view, sequence, offered.digest()));
            }
            advance(sequence);
        }
    }

    /** The paper's predicates "prepared" and "committed-local". */
    private void advance(int sequence) {
        Stamped in = accepted.get(sequence);
        if (in == null) {
            return;
        }
        PrePrepare prePrepare = (PrePrepare) in.message();
        Map<Integer, Stamped> prepares = senders(new Prepare(view, sequence, prePrepare.digest()));
        if (prepares.size() < 2 * f) {
            return;
        }
        Commit commit = new Commit(view, sequence, prePrepare.digest());
        if (!sent.contains(commit)) {
            prepared.put(sequence, new Prepared(in, List.copyOf(prepares.values())));
            multicast(commit);
        }
        if (senders(commit).size() >= 2 * f + 1) {
            committed.putIfAbsent(sequence, prePrepare);
            executeInOrder();
        }
    }

    private void executeInOrder() {
        for (PrePrepare next = committed.get(executed()); next != null; next = committed.get(executed())) {
            if (next.request != null && !isExecuted(next.digest())) {
                answerWhenExecuted(next.request.from(), next.digest());
            }
            execute(next.digest());
            if (pending.remove(next.digest()) != null) {
                waited = 0;
                timeout = TIMEOUT;
            }
        }
    }

    // View changes (sections 4.4 and 4.5.2)

    /**
     * The timer runs while a request waits, or a view that 2f + 1 replicas have asked for. The
     * primary has one too, since no checkpoint would help it if it were left behind.
     */
    @Override
    protected void tick() {
        boolean waiting = changing ? viewChangesFrom(view).size() >= 2 * f + 1 : !pending.isEmpty();
        waited = waiting ? waited + TICK : 0;
        if (waited > timeout) {
            // Each view gets twice as long, so that one succeeds however slow the network is.
            timeout *= 2;
            changeView(view + 1);
        }
        if (clientRepeated && every(TIMEOUT)) {
            // A client has repeated its request, so messages may be lost.
            clientRepeated = false;
            sent.forEach(this::broadcast);
        }
    }

    private void changeView(int next) {
        view = next;
        changing = true;
        waited = 0;
        accepted.clear();
        assigned.clear();
        sent.clear();
        multicast(new ViewChange(view, List.copyOf(prepared.values())));
    }

    private void onViewChange(Stamped in, ViewChange change) {
        viewChanges.merge(in.from(), in, (old, fresh) -> viewOf(old) < change.view ? fresh : old);
        List<Stamped> ahead = viewChangesFrom(view + 1);
        if (ahead.size() >= f + 1) {
            // One of them is honest, so this replica follows without waiting for its timer.
            changeView(ahead.stream().mapToInt(Pbft::viewOf).min().orElseThrow());
        }
        List<Stamped> proof = viewChanges.values().stream()
                .filter(each -> viewOf(each) == view)
                .toList();
        if (changing && id == primary(view) && proof.size() >= 2 * f + 1) {
            multicast(new NewView(view, proof));
            enterView(proof);
            fromEarlierViews.forEach(this::prePrepare);
            assign();
        }
    }

    private void onNewView(NewView offered) {
        List<Stamped> proof = offered.viewChanges.stream()
                .filter(each -> !isClient(each.from())
                        && each.message() instanceof ViewChange change
                        && change.view == offered.view
                        && isValid(change))
                .toList();
        if ((offered.view > view || (offered.view == view && changing)) && count(proof) >= 2 * f + 1) {
            if (offered.view > view) {
                changeView(offered.view);
            }
            enterView(proof);
        }
    }

    /**
     * Computes the set O: each sequence number keeps the request that was prepared in the highest
     * view, and gaps get the null request. So whatever was committed keeps its number.
     */
    private void enterView(List<Stamped> proof) {
        SortedMap<Integer, PrePrepare> highest = new TreeMap<>();
        for (Stamped change : proof) {
            for (Prepared each : ((ViewChange) change.message()).prepared) {
                PrePrepare old = (PrePrepare) each.prePrepare.message();
                highest.merge(old.sequence, old, (one, other) -> one.view >= other.view ? one : other);
            }
        }
        fromEarlierViews = new ArrayList<>();
        for (int sequence = 0; !highest.tailMap(sequence).isEmpty(); sequence++) {
            PrePrepare old = highest.get(sequence);
            fromEarlierViews.add(new PrePrepare(view, sequence, old == null ? null : old.request));
        }
        changing = false;
    }

    private boolean isValid(ViewChange change) {
        return change.prepared.stream().allMatch(proof -> isValid(proof, change.view));
    }

    private boolean isValid(Prepared proof, int nextView) {
        if (!(proof.prePrepare.message() instanceof PrePrepare old) || old.view >= nextView) {
            return false;
        }
        Prepare matching = new Prepare(old.view, old.sequence, old.digest());
        List<Stamped> ofBackups = proof.prepares.stream()
                .filter(each -> !isClient(each.from()) && each.from() != primary(old.view))
                .filter(each -> each.message().equals(matching))
                .toList();
        return proof.prePrepare.from() == primary(old.view)
                && (old.request == null || isRequest(old.request))
                && count(ofBackups) >= 2 * f;
    }

    /** Returns the latest view changes of those replicas that ask for this view or a later one. */
    private List<Stamped> viewChangesFrom(int lowest) {
        return viewChanges.values().stream()
                .filter(each -> viewOf(each) >= lowest)
                .toList();
    }

    private static int viewOf(Stamped viewChange) {
        return ((ViewChange) viewChange.message()).view;
    }

    /** Returns the number of different senders. */
    private static int count(List<Stamped> messages) {
        return (int) messages.stream().mapToInt(Stamped::from).distinct().count();
    }

    private Map<Integer, Stamped> senders(Message message) {
        return log.computeIfAbsent(message, any -> new TreeMap<>());
    }

    /** Broadcasts a message, and keeps it for repeating. */
    private void multicast(Message message) {
        sent.add(message);
        broadcast(message);
    }

    @Override
    protected int leader() {
        return changing ? NONE : primary(view);
    }

    @Override
    public long term() {
        return view;
    }
}
