package io.murmuration.lab.detectors;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * HashiCorp's memberlist with its defaults for a LAN, as Serf runs it: SWIM with Lifeguard, a
 * further probe over TCP, exchanges of the whole state, and Serf's attempts to reach dead members.
 *
 * <p>Not modelled: leaving, the removal of dead members, and the compression of packets.
 */
final class MemberlistModel extends Model {

    private static final long PROBE_INTERVAL = SECOND;
    private static final long PROBE_TIMEOUT = 500 * MILLI;
    private static final long GOSSIP_INTERVAL = 200 * MILLI;
    private static final long GOSSIP_TO_THE_DEAD = 30 * SECOND;
    private static final long EXCHANGE_INTERVAL = 30 * SECOND;
    private static final long RECONNECT_INTERVAL = 30 * SECOND;
    private static final int HELPERS = 3;
    private static final int FANOUT = 3;
    private static final int RETRANSMIT_MULT = 4;
    private static final int CONFIRMATIONS = 2;
    private static final int MAX_TIMEOUT_MULT = 6;
    private static final int WORST_HEALTH = 7;

    // With headers. A ping and its ack, and a member in an exchange, are fitted to Serf's traffic.
    private static final int PING_BYTES = 100;
    private static final int ACK_BYTES = 167;
    private static final int EXCHANGED_MEMBER_BYTES = 40;
    private static final int HEADER_BYTES = 40;
    private static final int CLAIM_BYTES = 50;
    private static final int PACKET_BYTES = 1_400;

    private enum State {
        ALIVE,
        SUSPECT,
        DEAD
    }

    private record Claim(State state, int subject, int incarnation, int from) {}

    private record Suspicion(long since, long least, int wanted, BitSet accusers) {}

    private static final class Probe {
        boolean acked;
        int nacksMissing;
    }

    private final double timeoutSeconds;
    private final Node[] nodes;
    private final int[] firstIncarnation;
    private final int[] incarnation;

    /** @param timeoutSeconds the shortest suspicion when all nodes are members */
    MemberlistModel(Site site, double timeoutSeconds) {
        super(site);
        this.timeoutSeconds = timeoutSeconds;
        nodes = new Node[size];
        firstIncarnation = new int[size];
        incarnation = new int[size];
    }

    /** Returns the shortest suspicion by default, in seconds. */
    static double defaultTimeout(int members) {
        return 4 * Math.max(1, StrictMath.log10(members));
    }

    @Override
    void boot(int node) {
        // A real process starts at 1, and gets here by refuting what its seed knows of the last.
        firstIncarnation[node] = ++incarnation[node];
        nodes[node] = new Node(node);
        nodes[node].start();
    }

    private final class Node {

        private final int self;
        private final Claim[] view = new Claim[size];
        private final long[] diedAt = new long[size];
        private final int[] order = new int[size];
        private final Map<Integer, Suspicion> suspicions = new HashMap<>();

        /** The newest claim about each member. It waits in the queue of how often it was sent. */
        private final Claim[] newest = new Claim[size];

        private final List<ArrayDeque<Claim>> queues = new ArrayList<>();
        private int known;
        private int dead;
        private int next;
        private int health;
        private boolean joined;

        Node(int self) {
            this.self = self;
        }

        void start() {
            adopt(new Claim(State.ALIVE, self, incarnation[self], self));
            join();
            after(self, PROBE_INTERVAL + random.nextLong(PROBE_INTERVAL), this::probe);
            every(self, random.nextLong(GOSSIP_INTERVAL), () -> GOSSIP_INTERVAL, this::gossip);
            every(self, EXCHANGE_INTERVAL + random.nextLong(EXCHANGE_INTERVAL), this::exchangeInterval, () -> {
                pick(1, node -> is(node, State.ALIVE)).forEach(this::exchange);
            });
            every(self, RECONNECT_INTERVAL, () -> RECONNECT_INTERVAL, () -> {
                if (random.nextDouble() * (known - dead) < dead) {
                    pick(1, node -> is(node, State.DEAD)).forEach(this::exchange);
                }
            });
        }

        private void join() {
            for (int seed = 0; seed < SEEDS && !joined; seed++) {
                if (seed != self) {
                    exchange(seed);
                }
            }
            if (!joined) {
                after(self, SECOND, this::join);
            }
        }

        private void probe() {
            int target = nextTarget();
            if (target < 0) {
                after(self, PROBE_INTERVAL, this::probe);
                return;
            }
            Probe probe = new Probe();
            int probed = view[target].incarnation;
            boolean suspect = is(target, State.SUSPECT);
            long deadline = now() + PROBE_INTERVAL * (1 + health);
            send(target, PING_BYTES, () -> {
                nodes[target].send(self, ACK_BYTES, () -> acked(probe));
                if (suspect) {
                    nodes[target].merge(new Claim(State.SUSPECT, target, probed, self));
                }
            });
            after(self, PROBE_TIMEOUT, () -> {
                if (!probe.acked) {
                    probeIndirectly(target, probe);
                }
            });
            after(
                    self,
                    PROBE_INTERVAL,
                    () -> conclude(probe, new Claim(State.SUSPECT, target, probed, self), deadline));
        }

        /** The next probe waits for this one, which may take longer while the node is unwell. */
        private void conclude(Probe probe, Claim suspicion, long deadline) {
            if (!probe.acked && now() < deadline) {
                after(self, Math.min(PROBE_INTERVAL, deadline - now()), () -> conclude(probe, suspicion, deadline));
                return;
            }
            if (!probe.acked) {
                probe.acked = true; // A later ack changes nothing.
                worsen(probe.nacksMissing);
                merge(suspicion);
            }
            probe();
        }

        private void acked(Probe probe) {
            if (!probe.acked) {
                probe.acked = true;
                worsen(-1);
            }
        }

        private void worsen(int points) {
            health = Math.max(0, Math.min(WORST_HEALTH, health + points));
        }

        private void probeIndirectly(int target, Probe probe) {
            List<Integer> helpers = pick(HELPERS, node -> node != target && is(node, State.ALIVE));
            probe.nacksMissing = Math.max(1, helpers.size());
            for (int helper : helpers) {
                send(helper, PING_BYTES, () -> nodes[helper].help(this, target, probe));
            }
            Runnable answer = () -> stream(target, self, ACK_BYTES, () -> acked(probe));
            connect(self, target, () -> stream(self, target, PING_BYTES, answer));
        }

        private void help(Node asker, int target, Probe asked) {
            Probe own = new Probe();
            Runnable relay = () -> {
                if (!own.acked) {
                    own.acked = true;
                    send(asker.self, HEADER_BYTES, () -> asker.acked(asked));
                }
            };
            send(target, PING_BYTES, () -> nodes[target].send(self, ACK_BYTES, relay));
            after(self, PROBE_TIMEOUT, () -> {
                if (!own.acked) {
                    own.acked = true;
                    send(asker.self, HEADER_BYTES, () -> asked.nacksMissing--);
                }
            });
        }

        /** Goes round the members, in a new random order each time. */
        private int nextTarget() {
            for (int tried = 0; tried < 2 * known; tried++) {
                if (next >= known) {
                    next = 0;
                    for (int i = known - 1; i > 0; i--) {
                        swap(i, random.nextInt(i + 1));
                    }
                }
                int node = order[next++];
                if (node != self && !is(node, State.DEAD)) {
                    return node;
                }
            }
            return -1;
        }

        private void swap(int i, int j) {
            int node = order[i];
            order[i] = order[j];
            order[j] = node;
        }

        private List<Integer> pick(int count, IntPredicate wanted) {
            List<Integer> picked = new ArrayList<>(count);
            for (int tried = 0; tried < 3 * known && picked.size() < count; tried++) {
                int node = order[random.nextInt(known)];
                if (node != self && wanted.test(node) && !picked.contains(node)) {
                    picked.add(node);
                }
            }
            return picked;
        }

        private boolean is(int node, State state) {
            return view[node].state == state;
        }

        private void gossip() {
            if (hasNews()) {
                for (int to :
                        pick(FANOUT, node -> !is(node, State.DEAD) || now() - diedAt[node] < GOSSIP_TO_THE_DEAD)) {
                    if (hasNews()) {
                        send(to, HEADER_BYTES, () -> {});
                    }
                }
            }
        }

        private boolean hasNews() {
            while (!queues.isEmpty() && queues.get(queues.size() - 1).isEmpty()) {
                queues.remove(queues.size() - 1);
            }
            return !queues.isEmpty();
        }

        /** Every datagram is filled up with the claims that were sent least often. */
        private void send(int to, int length, Runnable message) {
            List<Claim> claims = hasNews() ? take((PACKET_BYTES - length) / CLAIM_BYTES) : List.of();
            datagram(self, to, length + claims.size() * CLAIM_BYTES, () -> {
                message.run();
                claims.forEach(nodes[to]::merge);
            });
        }

        private List<Claim> take(int room) {
            List<Claim> claims = new ArrayList<>();
            List<Integer> sent = new ArrayList<>();
            for (int times = 0; times < queues.size(); times++) {
                ArrayDeque<Claim> queue = queues.get(times);
                while (claims.size() < room && !queue.isEmpty()) {
                    Claim claim = queue.pop();
                    if (claim.equals(newest[claim.subject])) {
                        claims.add(claim);
                        sent.add(times + 1);
                    }
                }
            }
            double limit = RETRANSMIT_MULT * Math.ceil(StrictMath.log10(known + 1));
            for (int i = claims.size() - 1; i >= 0; i--) {
                if (sent.get(i) < limit) {
                    enqueue(claims.get(i), sent.get(i));
                }
            }
            return claims;
        }

        private void enqueue(Claim claim, int times) {
            while (queues.size() <= times) {
                queues.add(new ArrayDeque<>());
            }
            newest[claim.subject] = claim;
            queues.get(times).push(claim);
        }

        private long exchangeInterval() {
            return EXCHANGE_INTERVAL * (1 + Integer.SIZE - Integer.numberOfLeadingZeros((known - 1) / 32));
        }

        private void exchange(int peer) {
            connect(self, peer, () -> push(peer, () -> nodes[peer].push(self, () -> joined = true)));
        }

        /** Sends the whole view. The receiver only suspects who is dead in it. */
        private void push(int to, Runnable first) {
            Claim[] state = view.clone();
            stream(self, to, 4 * HEADER_BYTES + known * EXCHANGED_MEMBER_BYTES, () -> {
                first.run();
                for (Claim claim : state) {
                    if (claim != null) {
                        boolean alive = claim.state == State.ALIVE;
                        nodes[to].merge(alive ? claim : new Claim(State.SUSPECT, claim.subject, claim.incarnation, to));
                    }
                }
            });
        }

        private void merge(Claim claim) {
            Claim held = view[claim.subject];
            if (claim.state == State.ALIVE) {
                if (held == null || claim.incarnation > held.incarnation) {
                    adopt(claim);
                }
            } else if (held != null && claim.incarnation >= held.incarnation && held.state != State.DEAD) {
                if (claim.subject == self) {
                    worsen(1);
                    adopt(new Claim(State.ALIVE, self, ++incarnation[self], self));
                } else if (claim.state == State.SUSPECT && held.state == State.SUSPECT) {
                    confirm(claim);
                } else {
                    adopt(claim);
                }
            }
        }

        private void adopt(Claim claim) {
            int subject = claim.subject;
            if (view[subject] == null) {
                order[known] = subject;
                swap(known, random.nextInt(known + 1));
                known++;
            } else if (is(subject, State.DEAD)) {
                dead--;
            }
            view[subject] = claim;
            enqueue(claim, 0);
            suspicions.remove(subject);
            if (claim.state == State.SUSPECT) {
                long least = (long) (SECOND * timeoutSeconds * defaultTimeout(known) / defaultTimeout(size));
                int wanted = known - 2 < CONFIRMATIONS ? 0 : CONFIRMATIONS;
                suspicions.put(subject, new Suspicion(now(), least, wanted, new BitSet()));
                confirm(claim);
            } else if (claim.state == State.DEAD) {
                diedAt[subject] = now();
                dead++;
            }
            if (claim.incarnation >= firstIncarnation[subject]) {
                switch (claim.state) {
                    case ALIVE -> verdicts.alive(self, subject);
                    case SUSPECT -> verdicts.suspect(self, subject);
                    case DEAD -> verdicts.dead(self, subject);
                }
            }
        }

        /** Each further accuser shortens the suspicion, by the logarithm of their number. */
        private void confirm(Claim claim) {
            Suspicion suspicion = suspicions.get(claim.subject);
            if (suspicion == null
                    || suspicion.accusers.get(claim.from)
                    || suspicion.accusers.cardinality() > suspicion.wanted) {
                return;
            }
            suspicion.accusers.set(claim.from);
            int accusers = suspicion.accusers.cardinality();
            if (accusers > 1) {
                enqueue(claim, 0);
            }
            double share = suspicion.wanted == 0 ? 1 : StrictMath.log(accusers) / StrictMath.log(suspicion.wanted + 1);
            long timeout = (long) (suspicion.least * (MAX_TIMEOUT_MULT - share * (MAX_TIMEOUT_MULT - 1)));
            after(self, Math.max(0, suspicion.since + timeout - now()), () -> {
                if (suspicion.equals(suspicions.get(claim.subject))) {
                    merge(new Claim(State.DEAD, claim.subject, view[claim.subject].incarnation, self));
                }
            });
        }
    }
}
