package io.murmuration.consensus.group;

import io.murmuration.consensus.raft.ReplicaSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which logs of an application's group the store has got. A node <i>gives</i> it a log that would
 * end with the node, or whose group it does not run. That replica stays stopped until it takes its
 * log back, and the store keeps the most advanced of these logs.
 *
 * <p>The group is <i>parked</i> once a majority of its voters have given theirs. As in an election,
 * the others then have no majority, and the most advanced log has every committed entry. The next
 * node that runs the group <i>takes</i> that log, and continues as the only voter in a later term.
 *
 * <p>A node only <i>offers</i> a log for which the store has no room. That replica is stopped too,
 * and counts for the majority. But the log stays where it is, and its node may take it back until
 * another has copied and taken it.
 *
 * @param cluster in which this was written
 * @param term in which the group was taken last; 0 = never
 * @param founder the replica that has taken it; 0 if that was in another cluster
 * @param best {@link Log#NONE} while no log is given
 * @param parts the number of keys that have the best log
 */
public record Parking(
        long cluster, long term, long founder, ReplicaSet given, Log best, int parts, List<Offer> offers) {

    public static final Parking NONE = new Parking(0, 0, 0, ReplicaSet.EMPTY, Log.NONE, 0, List.of());

    /** More than the terms that a log which was not given may have beyond the best one. */
    public static final long TERMS = 1_000;

    /** The same for entries. A replica that still runs with such a log thus gets a snapshot. */
    public static final long ENTRIES = 1L << 24;

    /** Stands in the place of a set's size where an offer begins. */
    private static final long OFFER = -1;

    /**
     * A log that stays on its node.
     *
     * @param endpoint of that node, which may have no replica of the store any more
     */
    public record Offer(String endpoint, Log log) {}

    /**
     * The end of a log.
     *
     * @param voters each set that may decide: both halves of a change that may not be complete
     */
    public record Log(long replica, long term, long index, List<ReplicaSet> voters) {

        public static final Log NONE = new Log(0, 0, 0, List.of());

        public boolean isAheadOf(Log other) {
            return term != other.term ? term > other.term : index > other.index;
        }

        /** An equal log has fewer sets of voters if it knows that a change of them is committed. */
        private Log knowing(Log other) {
            boolean isEqual = term == other.term && index == other.index;
            return isEqual && !other.voters.isEmpty() && voters.containsAll(other.voters)
                    ? new Log(replica, term, index, other.voters)
                    : this;
        }

        public boolean hasVoter(long id) {
            return voters.stream().anyMatch(each -> each.contains(id));
        }
    }

    /** Returns what still counts in this cluster, to which a restore gives other replicas. */
    public Parking in(long now) {
        if (now == cluster) {
            return this;
        }
        Parking moved = new Parking(now, term, 0, given, best, parts, List.of());
        return isParked() ? moved : moved.withoutLogs();
    }

    public boolean isParked() {
        return parts > 0 && best.voters().stream().allMatch(each -> 2 * countGiven(each) > each.size());
    }

    /** Returns how many of these replicas have given their logs. */
    public long countGiven(ReplicaSet replicas) {
        return Arrays.stream(replicas.toArray()).filter(given::contains).count();
    }

    /** Returns whether a replica has given or offers its log. */
    public boolean isStopped(long replica) {
        return given.contains(replica) || offered().anyMatch(each -> each.replica() == replica);
    }

    /** Returns whether the store knows a log in which a replica votes. */
    public boolean hasVoter(long replica) {
        return best.hasVoter(replica) || offered().anyMatch(each -> each.hasVoter(replica));
    }

    /** Returns the offered logs that would win an election among the stopped replicas. */
    public List<Offer> electable() {
        return offers.stream()
                .filter(each -> !replaces(each.log()) && !best.isAheadOf(each.log()) && wins(each.log()))
                .toList();
    }

    private boolean wins(Log candidate) {
        List<Long> votes = offered()
                .filter(each -> !each.isAheadOf(candidate))
                .map(Log::replica)
                .toList();
        return candidate.index() > 0
                && candidate.voters().stream()
                        .allMatch(each -> 2
                                        * (countGiven(each)
                                                + votes.stream()
                                                        .filter(each::contains)
                                                        .count())
                                > each.size());
    }

    private Stream<Log> offered() {
        return offers.stream().map(Offer::log);
    }

    private List<Offer> offersWithout(long replica) {
        return offers.stream().filter(each -> each.log().replica() != replica).toList();
    }

    /**
     * Returns whether the group goes on without this log. Each node that tries to take the group
     * creates a log first, and only that of the founder counts. After a restore or a recovery, an
     * older log is all that is left.
     */
    public boolean replaces(Log log) {
        boolean isOfLoser = log.term() == term && log.replica() != founder;
        return log.index() > 0 && (isParked() || (founder != 0 && (log.term() < term || isOfLoser)));
    }

    /**
     * Returns whether a recovery leaves out the most advanced log that it has reached. One from
     * before the group was taken is better than an older backup, or than nothing.
     */
    public boolean excludes(Log log) {
        return replaces(log) && (isParked() || log.term() == term);
    }

    /** Returns whether it helps to give this log. */
    public boolean lacks(Log log) {
        return !isParked()
                && !replaces(log)
                && !given.contains(log.replica())
                && (log.index() > 0 || hasVoter(log.replica()));
    }

    /** Adds a log. Its parts count only if it is ahead of the best one. */
    public Parking with(Log log, int partsOfLog) {
        ReplicaSet more = given.with(log.replica());
        Parking next = log.isAheadOf(best)
                ? new Parking(cluster, term, founder, more, log, partsOfLog, offersWithout(log.replica()))
                : new Parking(cluster, term, founder, more, best.knowing(log), parts, offersWithout(log.replica()));
        return next.withLesserOffersGiven();
    }

    /** Adds the offer of a log that it {@link #lacks}. */
    public Parking with(Offer offer) {
        List<Offer> more = new ArrayList<>(offersWithout(offer.log().replica()));
        more.add(offer);
        return new Parking(cluster, term, founder, given, best, parts, List.copyOf(more)).withLesserOffersGiven();
    }

    /** To give a log that is not ahead of the best one takes no room, and so its offer gives it. */
    private Parking withLesserOffersGiven() {
        return offered()
                .filter(each -> parts > 0 && !each.isAheadOf(best))
                .findFirst()
                .map(lesser -> with(lesser, 0))
                .orElse(this);
    }

    /** Lets a replica run again, while the group is not parked. The store keeps its log. */
    public Parking without(long replica) {
        return new Parking(cluster, term, founder, given.without(replica), best, parts, offersWithout(replica));
    }

    /** Forgets the logs of a group that is not parked, and has gone on without them. */
    public Parking withoutLogs() {
        return new Parking(cluster, term, founder, ReplicaSet.EMPTY, Log.NONE, 0, List.of());
    }

    public long nextTerm() {
        return best.term() + TERMS;
    }

    public long nextIndex() {
        return best.index() + ENTRIES;
    }

    public Parking takenBy(long replica) {
        return new Parking(cluster, nextTerm(), replica, ReplicaSet.EMPTY, Log.NONE, 0, List.of());
    }

    /** Returns numbers of 8 bytes. Each set and each text has its size first. */
    public byte[] encode() {
        List<Long> numbers = new ArrayList<>(
                List.of(cluster, term, founder, (long) parts, best.replica(), best.term(), best.index()));
        add(given, numbers);
        best.voters().forEach(each -> add(each, numbers));
        for (Offer offer : offers) {
            Log log = offer.log();
            numbers.addAll(List.of(OFFER, log.replica(), log.term(), log.index(), (long)
                    offer.endpoint().length()));
            offer.endpoint().chars().asLongStream().forEach(numbers::add);
            log.voters().forEach(each -> add(each, numbers));
        }
        ByteBuffer out = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(out::putLong);
        return out.array();
    }

    private static void add(ReplicaSet set, List<Long> numbers) {
        numbers.add((long) set.size());
        Arrays.stream(set.toArray()).forEach(numbers::add);
    }

    public static Parking decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long[] head = numbers(in, 7);
        ReplicaSet given = ReplicaSet.of(numbers(in, in.getLong()));
        Log best = new Log(head[4], head[5], head[6], sets(in));
        List<Offer> offers = new ArrayList<>();
        while (in.hasRemaining()) {
            long[] offer = numbers(in, 5);
            StringBuilder endpoint = new StringBuilder();
            Arrays.stream(numbers(in, offer[4])).forEach(each -> endpoint.append((char) each));
            offers.add(new Offer(endpoint.toString(), new Log(offer[1], offer[2], offer[3], sets(in))));
        }
        return new Parking(head[0], head[1], head[2], given, best, (int) head[3], List.copyOf(offers));
    }

    private static List<ReplicaSet> sets(ByteBuffer in) {
        List<ReplicaSet> sets = new ArrayList<>();
        while (in.hasRemaining() && in.getLong(in.position()) != OFFER) {
            sets.add(ReplicaSet.of(numbers(in, in.getLong())));
        }
        return List.copyOf(sets);
    }

    private static long[] numbers(ByteBuffer in, long count) {
        long[] numbers = new long[(int) Math.min(count, in.remaining())];
        Arrays.setAll(numbers, place -> in.getLong());
        return numbers;
    }
}
