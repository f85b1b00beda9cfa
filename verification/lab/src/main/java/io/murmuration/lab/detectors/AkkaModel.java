package io.murmuration.lab.detectors;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Akka Cluster 2.8 with its defaults, over TCP: each node sends heartbeats to the next nine on a
 * ring, and judges their answers by phi accrual. One observer makes a member unreachable for all,
 * which counts as its death here. Nodes gossip their whole state.
 *
 * <p>Not modelled: the leader and downing. A node is a member once its seed has it, and a new
 * process replaces the old one at once.
 */
final class AkkaModel extends Model {

    /** The default of {@code acceptable-heartbeat-pause}, in seconds. */
    static final double DEFAULT_TIMEOUT = 3;

    private static final int MONITORED = 9;
    private static final int WINDOW = 1_000;
    private static final double MIN_DEVIATION_MILLIS = 100;

    /** Akka's approximation of phi reaches its threshold of 8 at so many standard deviations. */
    private static final double DEVIATIONS = 5.226;

    // Fitted to the traffic of ten nodes: envelopes, handshakes of Artery, headers.
    private static final int MESSAGE_BYTES = 455;
    private static final double FURTHER_PACKETS = 0.54;

    /** An estimate of what a member adds to the compressed state. */
    private static final int MEMBER_BYTES = 30;

    private record Member(int node, int life) {}

    /** Whom one member finds unreachable. Only that member writes it, with a growing version. */
    private record Row(int life, long version, List<Member> unreachable) {}

    /** The rows by node, and who has seen just these. Neither is ever changed. */
    private static final class Gossip {

        final Row[] rows;
        final BitSet seen;

        Gossip(Row[] rows, BitSet seen) {
            this.rows = rows;
            this.seen = seen;
        }
    }

    private static final Row NO_MEMBER = new Row(0, 0, List.of());

    private final double pauseMillis;
    private final Node[] nodes;
    private final int[] lives;
    private final int[] ring;
    private long versions;

    /** @param timeoutSeconds the acceptable pause of heartbeats */
    AkkaModel(Site site, double timeoutSeconds) {
        super(site);
        pauseMillis = 1_000 * timeoutSeconds;
        nodes = new Node[size];
        lives = new int[size];
        ring = IntStream.range(0, size).toArray();
        for (int i = size - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            int node = ring[i];
            ring[i] = ring[j];
            ring[j] = node;
        }
    }

    @Override
    void boot(int node) {
        nodes[node] = new Node(node, ++lives[node]);
        nodes[node].start();
    }

    /** The intervals between the answers of one process. */
    private final class Monitor {

        private final Member member;
        private final int[] intervals = new int[WINDOW];
        private int samples;
        private long sum;
        private long squares;
        private long heardAt = now() + SECOND; // The first answer is expected by then.
        private boolean answered;

        Monitor(Member member) {
            this.member = member;
            add(750);
            add(1_250);
        }

        void heard() {
            if ((answered || now() > heardAt) && isAvailable()) {
                add((int) ((now() - heardAt) / MILLI));
            }
            answered = true;
            heardAt = now();
        }

        private void add(int millis) {
            int oldest = intervals[samples % WINDOW];
            intervals[samples++ % WINDOW] = millis;
            sum += millis - oldest;
            squares += (long) millis * millis - (long) oldest * oldest;
        }

        boolean isAvailable() {
            double count = Math.min(samples, WINDOW);
            double mean = sum / count;
            double deviation = Math.sqrt(Math.max(0, squares / count - mean * mean));
            double limit = mean + pauseMillis + DEVIATIONS * Math.max(MIN_DEVIATION_MILLIS, deviation);
            return now() - heardAt < limit * MILLI;
        }
    }

    private final class Node {

        private final int self;
        private final int life;
        private final int place;
        private final Map<Integer, Monitor> monitors = new TreeMap<>();
        private Gossip state;
        private BitSet members = new BitSet();
        private BitSet unreachable = new BitSet();
        private final BitSet accused = new BitSet();
        private final BitSet receivers = new BitSet();

        Node(int self, int life) {
            this.self = self;
            this.life = life;
            place = IntStream.range(0, size).filter(i -> ring[i] == self).sum();
            Row[] rows = new Row[size];
            Arrays.fill(rows, NO_MEMBER);
            state = new Gossip(rows, new BitSet());
        }

        void start() {
            write(List.of());
            join();
            every(self, SECOND + random.nextLong(SECOND), () -> SECOND, this::heartbeat);
            every(self, SECOND + random.nextLong(SECOND), () -> SECOND, this::reap);
            every(self, SECOND + random.nextLong(SECOND), () -> SECOND, () -> {
                gossip();
                if (fewHaveSeen()) {
                    after(self, SECOND / 3, this::hurry);
                    after(self, 2 * SECOND / 3, this::hurry);
                }
            });
        }

        /** The first seed founds the cluster. Others ask a seed that is a member. */
        private void join() {
            if (self != 0 && members.cardinality() == 1) {
                int seed = random.nextInt(Math.min(self, SEEDS));
                Gossip own = state;
                send(seed, 0, () -> {
                    if (seed == 0 || nodes[seed].members.cardinality() > 1) {
                        nodes[seed].merge(self, own);
                    }
                });
                after(self, SECOND, this::join);
            }
        }

        private void send(int to, int further, Runnable message) {
            count(FURTHER_PACKETS, 0);
            stream(self, to, MESSAGE_BYTES + further, message);
        }

        private void heartbeat() {
            for (int to = receivers.nextSetBit(0); to >= 0; to = receivers.nextSetBit(to + 1)) {
                monitors.computeIfAbsent(to, node -> new Monitor(new Member(node, state.rows[node].life)));
            }
            // A former receiver is monitored for as long as it does not answer.
            monitors.values().removeIf(monitor -> !receivers.get(monitor.member.node) && monitor.isAvailable());
            for (Monitor monitor : monitors.values()) {
                int to = monitor.member.node;
                send(to, 0, () -> {
                    if (lives[to] == monitor.member.life) {
                        nodes[to].send(self, 0, monitor::heard);
                    }
                });
            }
        }

        private void reap() {
            List<Member> silent = monitors.values().stream()
                    .filter(monitor -> !monitor.isAvailable())
                    .map(monitor -> monitor.member)
                    .toList();
            if (!silent.equals(state.rows[self].unreachable)) {
                write(silent);
            }
        }

        private void write(List<Member> silent) {
            Row[] rows = state.rows.clone();
            rows[self] = new Row(life, ++versions, silent);
            update(rows, new BitSet());
        }

        private boolean fewHaveSeen() {
            return state.seen.cardinality() < members.cardinality() / 2;
        }

        private void hurry() {
            if (fewHaveSeen()) {
                gossip();
            }
        }

        /** Prefers a member that has not seen this state. One that has gets only its version. */
        private void gossip() {
            BitSet peers = (BitSet) members.clone();
            peers.andNot(accused);
            peers.clear(self);
            BitSet behind = (BitSet) peers.clone();
            behind.andNot(state.seen);
            if (!behind.isEmpty()) {
                gossipTo(anyOf(behind));
            } else if (!peers.isEmpty()) {
                int to = anyOf(peers);
                Gossip own = state;
                send(to, 0, () -> {
                    Node peer = nodes[to];
                    boolean same = peer.state.seen.equals(own.seen) && Arrays.equals(peer.state.rows, own.rows);
                    if (!same && peer.listensTo(self)) {
                        peer.gossipTo(self);
                    }
                });
            }
        }

        private int anyOf(BitSet set) {
            int node = set.nextSetBit(0);
            for (int skipped = random.nextInt(set.cardinality()); skipped > 0; skipped--) {
                node = set.nextSetBit(node + 1);
            }
            return node;
        }

        private boolean listensTo(int node) {
            return members.get(node) && !accused.get(node);
        }

        private void gossipTo(int to) {
            Gossip own = state;
            send(to, members.cardinality() * MEMBER_BYTES, () -> {
                Node peer = nodes[to];
                boolean welcome = peer.members.cardinality() == 1 && own.rows[to].life == peer.life;
                if (welcome || peer.listensTo(self)) {
                    peer.merge(self, own);
                }
            });
        }

        private void merge(int from, Gossip remote) {
            Row[] rows = state.rows.clone();
            boolean ahead = false;
            boolean behind = false;
            for (int node = 0; node < size; node++) {
                ahead |= rows[node].version > remote.rows[node].version;
                if (rows[node].version < remote.rows[node].version) {
                    behind = true;
                    rows[node] = remote.rows[node];
                }
            }
            BitSet seen = behind ? new BitSet() : (BitSet) state.seen.clone();
            if (!ahead) {
                seen.or(remote.seen);
            }
            if (behind) {
                update(rows, seen);
            } else {
                state = new Gossip(state.rows, seen);
            }
            if (ahead || !remote.seen.get(self)) {
                gossipTo(from);
            }
        }

        private void update(Row[] rows, BitSet seen) {
            Row[] before = state.rows;
            BitSet wasUnreachable = unreachable;
            seen.set(self);
            state = new Gossip(rows, seen);
            members = new BitSet(size);
            unreachable = new BitSet(size);
            accused.clear();
            for (int node = 0; node < size; node++) {
                members.set(node, rows[node].life > 0);
                for (Member member : rows[node].unreachable) {
                    if (rows[member.node].life == member.life) {
                        unreachable.set(member.node);
                        accused.set(member.node, node == self || accused.get(member.node));
                    }
                }
            }
            for (int node = 0; node < size; node++) {
                boolean replaced = rows[node].life != before[node].life;
                if (replaced) {
                    monitors.remove(node);
                }
                boolean changed = replaced || unreachable.get(node) != wasUnreachable.get(node);
                if (changed && node != self && rows[node].life == lives[node]) {
                    report(node);
                }
            }
            chooseReceivers();
        }

        private void report(int node) {
            if (unreachable.get(node)) {
                verdicts.dead(self, node);
            } else {
                verdicts.alive(self, node);
            }
        }

        /** Nine reachable members, and the unreachable ones among the first nine. */
        private void chooseReceivers() {
            receivers.clear();
            int reachable = 0;
            for (int step = 1; step < size && reachable < MONITORED; step++) {
                int node = ring[(place + step) % size];
                if (members.get(node) && (!unreachable.get(node) || receivers.cardinality() < MONITORED)) {
                    receivers.set(node);
                    reachable += unreachable.get(node) ? 0 : 1;
                }
            }
        }
    }
}
