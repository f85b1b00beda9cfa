package io.murmuration.lab.actors;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.entity.LinkReports;
import io.murmuration.consensus.lock.LockEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A model of the store: sessions, the queues of elections, and the entry of each node. There is an
 * election for each slot, and then that of the members.
 */
final class Store {

    /** A session, as the store and its node know it. */
    static final class Session {

        final long id;
        final Node node;

        /** In true time. */
        long validUntilNanos;

        private long expiresNanos;
        private boolean isOver;

        Session(long id, Node node) {
            this.id = id;
            this.node = node;
        }
    }

    /** A place in the queue of an election. */
    static final class Request {

        final Session session;
        final int election;
        private final Consumer<Request> granted;
        private Bytes value;
        long token;

        Request(Session session, int election, Bytes value, Consumer<Request> granted) {
            this.session = session;
            this.election = election;
            this.value = value;
            this.granted = granted;
        }

        private LockEntry entry() {
            return new LockEntry(
                    LockSpace.ELECTIONS,
                    List.of(),
                    0,
                    0,
                    token == 0 ? LockState.WAITING : LockState.HELD,
                    LockMode.EXCLUSIVE,
                    0,
                    0,
                    1,
                    token,
                    session.id,
                    Bytes.EMPTY,
                    session.node.host.name,
                    0,
                    0,
                    0,
                    0,
                    value);
        }
    }

    private final ActorsCluster cluster;
    private final List<List<Request>> queues = new ArrayList<>();
    private final Map<Long, LinkReports.Entry> entries = new TreeMap<>();
    private List<List<LockEntry>> shown = new ArrayList<>();
    private long revision;

    Store(ActorsCluster cluster) {
        this.cluster = cluster;
        for (int election = 0; election <= cluster.plan().slots(); election++) {
            queues.add(new ArrayList<>());
            shown.add(List.of());
        }
    }

    /** Opens or renews a session. Returns false if it is over. */
    boolean renew(Session session) {
        session.expiresNanos = cluster.nowNanos() + ActorsPlan.TTL_NANOS;
        cluster.after(ActorsPlan.TTL_NANOS, () -> {
            if (cluster.nowNanos() >= session.expiresNanos) {
                end(session);
            }
        });
        return !session.isOver;
    }

    void end(Session session) {
        if (!session.isOver) {
            session.isOver = true;
            queues.stream()
                    .flatMap(List::stream)
                    .filter(request -> request.session == session)
                    .toList()
                    .forEach(this::remove);
            entries.remove(session.id);
            cluster.nodes().forEach(this::showEntries);
        }
    }

    void add(Request request) {
        if (!request.session.isOver) {
            queues.get(request.election).add(request);
            changed(request.election);
        }
    }

    void remove(Request request) {
        if (queues.get(request.election).remove(request)) {
            changed(request.election);
        }
    }

    void proclaim(Request request, Bytes value) {
        request.value = value;
        changed(request.election);
    }

    private void changed(int election) {
        List<Request> queue = queues.get(election);
        revision++;
        if (!queue.isEmpty() && queue.get(0).token == 0) {
            Request first = queue.get(0);
            first.token = revision;
            first.session.node.fromStore(() -> first.granted.accept(first));
        }
        shown = new ArrayList<>(shown);
        shown.set(election, queue.stream().map(Request::entry).toList());
        cluster.nodes().forEach(node -> show(node, election));
    }

    private void show(Node node, int election) {
        List<List<LockEntry>> now = shown;
        if (election == cluster.plan().slots()) {
            node.placement.membersChanged(now.get(election));
        } else {
            node.placement.slotsChanged(now);
        }
    }

    /** A node begins to watch. */
    void watch(Node node) {
        show(node, 0);
        show(node, cluster.plan().slots());
        showEntries(node);
    }

    void publish(Session session, String entry) {
        if (!session.isOver) {
            entries.put(session.id, Objects.requireNonNull(LinkReports.Entry.parse(entry)));
            cluster.nodes().forEach(this::showEntries);
        }
    }

    private void showEntries(Node node) {
        node.placement.entriesChanged(List.copyOf(entries.values()));
    }
}
