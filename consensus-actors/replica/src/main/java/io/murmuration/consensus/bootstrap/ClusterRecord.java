package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.membership.member.Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The record in the arbiter, which says which cluster is current. A node changes a {@link #copy},
 * and swaps it in. The stored form is text, with a line for each field.
 */
public final class ClusterRecord {

    /** What the cluster of the record has done. */
    public enum State {
        /** It was claimed from a backup, and has taken no command yet. */
        FORMING,
        OPEN,
        /** Its last voter has stopped, and the backup has every write. */
        CLOSED
    }

    /** A backup, with the last entry of its store. */
    public record Saved(String file, long cluster, long term, long index) {}

    /**
     * A person has restored a backup, and so has given up what earlier generations have left.
     *
     * @param sourceMillis when that backup was taken
     */
    private record Restore(long generation, long sourceMillis) {}

    /**
     * A cluster that has been replaced.
     *
     * @param renewals those of the record that its successor has replaced
     */
    public record Former(long cluster, long renewals) {

        /** Reads the two words of {@link #toString}, or a cluster alone, which has no known end. */
        static Former parse(String text) {
            String[] words = text.split(" ", -1);
            return new Former(id(words[0]), words.length > 1 ? number(words[1]) : Long.MAX_VALUE);
        }

        @Override
        public String toString() {
            return Long.toHexString(cluster) + " " + renewals;
        }
    }

    /** The one of two voters that may take a group over in a term. */
    record Survivor(long replica, long term) {}

    /** The longest wait of a claimant without a lease. */
    static final long UNLEASED_MILLIS = 15_000;

    private static final String FORMAT = "murmuration-record 1";
    private static final int FORMERS = 100;

    /** Lasts through all generations. */
    long store;

    /** Makes each version differ, also where the arbiter derives versions from the content. */
    long nonce;

    long generation;
    long cluster;
    State state = State.OPEN;

    /** Whether its writer knew of no confirmed swap that has opened the cluster. */
    boolean isOpening;

    /**
     * Whether the cluster may have gone back, and waits for its first backup. Nothing shows
     * whether a person has chosen its state. Only that backup outranks the logs and backups which
     * it has left behind, so a crash before it would undo the choice.
     */
    boolean owesBackup;

    /** Any other cluster without a backup has a store from elsewhere, as after a move. */
    boolean hasBegunEmpty;

    /** When the cluster was claimed, by the wall clock of its claimant; 0 if it never was. */
    long beganMicros;

    /** When a leader of any generation has last renewed it, by its wall clock; 0 for never. */
    long aliveMicros;

    /** Of the leader that has written it last. A deposed leader changes nothing. */
    long term;

    /** The process of that leader. Only the copy of a disk makes a second one in a term. */
    long leader;

    /** Of an entry that was committed by then, and so is in the log of each later leader. */
    long index;

    /** How many earlier swaps of this cluster their writers knew as confirmed. */
    long renewals;

    /** The last cluster that has run beside this one, on another record; 0 for none. */
    long rival;

    /** That leader has written a test file after it had applied this index; 0 for none. */
    long testedIndex;

    /** 0 for none. */
    long leaseMillis;

    /** For how long a claimant waits. It follows a shorter lease when the longer one has ended. */
    long waitMillis;

    QuietTimes quiet = QuietTimes.NONE;

    @Nullable
    Saved backup;

    /** Null once a cluster since that restore has recorded a backup of its own. */
    private @Nullable Restore restore;

    /** Whether the backup has all that any cluster has acknowledged. */
    boolean isWhole;

    /** Where this generation comes from, if it may lack acknowledged writes; else empty. */
    String loss = "";

    Rollbacks rollbacks = Rollbacks.NONE;

    final List<Former> formers = new ArrayList<>();
    final List<Address> voters = new ArrayList<>();
    final SortedMap<String, Survivor> survivors = new TreeMap<>();

    ClusterRecord() {}

    ClusterRecord copy() {
        return decode(encode());
    }

    /** Returns the first record of a store, or that of the cluster that follows another. */
    static ClusterRecord after(@Nullable ClusterRecord former, long cluster, long random) {
        ClusterRecord next = new ClusterRecord();
        next.store = former == null ? random : former.store;
        next.generation = former == null ? 1 : former.generation + 1;
        next.cluster = cluster;
        if (former != null) {
            next.quiet = former.quiet;
            next.backup = former.backup;
            next.restore = former.restore;
            next.aliveMicros = former.aliveMicros;
            next.rollbacks = former.rollbacks;
            next.owesBackup = former.owesBackup();
            next.formers.add(new Former(former.cluster, former.renewals));
            former.formers.stream().limit(FORMERS - 1).forEach(next.formers::add);
        }
        return next;
    }

    /** Lists the clusters first that a record which has gone back does not know. */
    void follow(List<Former> later) {
        formers.removeIf(each -> later.stream().anyMatch(known -> known.cluster() == each.cluster()));
        formers.addAll(0, later);
        formers.subList(Math.min(FORMERS, formers.size()), formers.size()).clear();
    }

    /** @param sourceMillis when the backup was taken that a person has restored; 0 for none */
    void restoredFrom(long sourceMillis) {
        if (sourceMillis != 0) {
            restore = new Restore(generation, sourceMillis);
            backup = null;
        }
    }

    /** Names a backup that the cluster has written, if there is one. */
    void name(@Nullable Saved written) {
        if (written != null) {
            backup = written;
            restore = null;
        }
    }

    /**
     * Notes what the cluster of this claim begins with.
     *
     * @param from null for a replica or an empty store
     */
    void begin(@Nullable Saved from, String lost, long wallMicros, @Nullable ClusterRecord former) {
        loss = lost;
        beganMicros = wallMicros;
        hasBegunEmpty = state == State.FORMING && from == null;
        backup = from == null ? backup : from;
        isWhole = state == State.FORMING && lost.isEmpty();
        // A backup may lack writes of groups, and still have all of the store.
        boolean hasStore = lost.isEmpty() || (former != null && former.isWhole && Objects.equals(from, former.backup));
        owesBackup |= from != null && !hasStore;
        if (state == State.FORMING && !hasStore) {
            rollbacks = rollbacks.and(aliveMicros, wallMicros);
        }
    }

    public long cluster() {
        return cluster;
    }

    public long generation() {
        return generation;
    }

    public long leaseMillis() {
        return leaseMillis;
    }

    public State state() {
        return state;
    }

    public @Nullable Saved backup() {
        return backup;
    }

    /** Returns when the backup was taken that alone has a restored state; 0 for none. */
    public long sourceMillis() {
        return restore == null ? 0 : restore.sourceMillis();
    }

    /** Returns whether the logs and backups of a cluster are from before a person's restore. */
    public boolean isGivenUp(long other) {
        int back = formerClusters().indexOf(other);
        return restore != null && other != cluster && (back < 0 || back >= generation - restore.generation());
    }

    public boolean isWhole() {
        return isWhole;
    }

    public QuietTimes quiet() {
        return quiet;
    }

    /** Returns where this generation comes from, if it may lack acknowledged writes; else empty. */
    public String loss() {
        return loss;
    }

    public Rollbacks rollbacks() {
        return rollbacks;
    }

    /**
     * Returns whether one of two voters may ask to take its group over. A log without an entry of
     * the last survivor's term may lack what that has committed.
     */
    public boolean letsSurvive(String group, long replica, long lastTerm) {
        Survivor last = survivors.get(group);
        return last == null || last.replica() == replica || lastTerm >= last.term();
    }

    /** Returns whether this names a cluster that has not ended. */
    boolean isOpenFor(long other) {
        return other == cluster && state != State.CLOSED;
    }

    /** Returns whether a cluster is known never to serve again. */
    public boolean isOver(long other) {
        return other == cluster ? state == State.CLOSED : formerClusters().contains(other);
    }

    /** The newest is the first. */
    List<Long> formerClusters() {
        return formers.stream().map(Former::cluster).toList();
    }

    /**
     * Returns the clusters whose logs may have more than the backup, the newest first. A node keeps
     * the files of two former ones.
     */
    public List<Long> clustersWithLogs() {
        List<Long> all = new ArrayList<>(List.of(cluster));
        all.addAll(formerClusters().subList(0, Math.min(2, formers.size())));
        all.removeIf(this::isGivenUp);
        int writer = backup == null ? -1 : all.indexOf(backup.cluster());
        return List.copyOf(writer < 0 ? all : all.subList(0, writer + 1));
    }

    /** Returns whether the cluster has to wait for its first voters or its first backup. */
    boolean holdsCommands() {
        return state == State.FORMING || owesBackup();
    }

    public boolean owesBackup() {
        return owesBackup && state != State.CLOSED;
    }

    /** Returns whether a cluster that has owed a backup goes on without one. */
    public boolean hasGivenBackupUp() {
        return !owesBackup && (backup == null || backup.cluster() != cluster);
    }

    /** Returns whether the cluster has begun with an empty store, and has no backup yet. */
    public boolean hasBegunEmpty() {
        return hasBegunEmpty && backup == null;
    }

    /** Returns whether no claim has built the cluster from a backup or a replica. */
    public boolean continuesNothing() {
        return hasBegunEmpty() || (beganMicros == 0 && loss.isEmpty());
    }

    /** Returns whether the cluster had committed more than a backup of it has. */
    boolean isAheadOf(Saved saved) {
        return term > saved.term() || index > saved.index();
    }

    /** Returns whether another leader has recorded a backup since that one was written. */
    boolean hasLaterBackup(Saved saved) {
        return backup != null && backup.cluster() == saved.cluster() && backup.index() > saved.index();
    }

    /** Returns whether this is an earlier version of that record. */
    boolean isBehind(ClusterRecord other) {
        return cluster == other.cluster
                ? renewals < other.renewals
                : other.formerClusters().contains(cluster);
    }

    /**
     * Returns whether a claim that lists this cluster was made on a copy. A true claim replaces the
     * last confirmed version, and misses at most the next, which a failover can take back.
     */
    boolean hasOutrun(List<Former> ofClaim) {
        return ofClaim.stream().anyMatch(each -> each.cluster() == cluster && each.renewals() < renewals - 1);
    }

    /** Returns the last term in which an entry up to the recorded index can have been written. */
    long lastTerm() {
        return backup != null && backup.cluster() == cluster ? Math.max(term, backup.term()) : term;
    }

    /**
     * Returns whether a replica of this cluster has entries of an old disk image's election. Any
     * other leader of a later term has the recorded entries, and writes only after them.
     */
    boolean isImage(ReplicaFacts store) {
        return store.lastTerm() > lastTerm() && store.endOfTerm(lastTerm()) < index;
    }

    /**
     * Returns the last index of a log of the store that a claim compares and takes. With the
     * entries of its election, an old disk image would outrank complete logs.
     *
     * @param of the cluster of the log
     * @param snapshot the index after which entries can be left out
     */
    public long endForClaim(long of, long snapshot, long lastIndex, LongUnaryOperator termAt) {
        long recorded = Math.min(index, lastIndex);
        long end = recorded;
        while (end > snapshot && termAt.applyAsLong(end) > lastTerm()) {
            end--;
        }
        return of == cluster && end < recorded ? end : lastIndex;
    }

    /** Returns whether a claim takes this replica of that cluster, and not a backup. */
    boolean isContinuedBy(ReplicaFacts own, long of) {
        // An old disk image that has elected itself has a later term, but not these entries.
        boolean isShort = backup != null && backup.cluster() == of && own.lastIndex() < backup.index();
        return state == State.OPEN && !isShort && isAhead(own, of, backup);
    }

    static boolean isAhead(ReplicaFacts own, long of, @Nullable Saved saved) {
        if (saved == null || saved.cluster() != of) {
            return own.lastIndex() > 0;
        }
        return own.lastTerm() != saved.term() ? own.lastTerm() > saved.term() : own.lastIndex() >= saved.index();
    }

    /** Returns for how long a version of this record lets its cluster serve. */
    long permitMillis() {
        return leaseMillis == 0 ? UNLEASED_MILLIS : leaseMillis;
    }

    byte[] encode() {
        List<String> lines = new ArrayList<>(List.of(FORMAT));
        lines.add("store " + Long.toHexString(store));
        lines.add("nonce " + Long.toHexString(nonce));
        lines.add("generation " + generation);
        lines.add("cluster " + Long.toHexString(cluster));
        lines.add("state " + state.name().toLowerCase(Locale.ROOT));
        if (isOpening) {
            lines.add("opening");
        }
        if (owesBackup) {
            lines.add("owes-backup");
        }
        if (hasBegunEmpty()) {
            lines.add("began-empty");
        }
        if (restore != null) {
            lines.add("restored " + restore.generation() + " " + restore.sourceMillis());
        }
        lines.add("began " + beganMicros);
        lines.add("term " + term);
        lines.add("leader " + Long.toHexString(leader));
        lines.add("index " + index);
        if (renewals != 0) {
            lines.add("renewals " + renewals);
        }
        if (rival != 0) {
            lines.add("rival " + Long.toHexString(rival));
        }
        if (testedIndex != 0) {
            lines.add("tested " + testedIndex);
        }
        lines.add("lease " + leaseMillis + " " + waitMillis);
        lines.add("quiet " + quiet.locks() + " " + quiet.elections() + " " + quiet.etcd() + " " + quiet.zookeeper()
                + " " + quiet.consul());
        Saved saved = backup;
        if (saved != null) {
            lines.add("backup " + saved.file() + " " + Long.toHexString(saved.cluster()) + " " + saved.term() + " "
                    + saved.index());
        }
        lines.add("whole " + isWhole);
        lines.add("loss " + loss.replace('\n', ' ').replace('\r', ' '));
        if (aliveMicros != 0) {
            lines.add("alive " + aliveMicros);
        }
        if (!rollbacks.equals(Rollbacks.NONE)) {
            lines.add("rolled-back " + rollbacks.formerMicros() + " " + rollbacks.aliveMicros() + " "
                    + rollbacks.lastMicros());
        }
        formers.forEach(each -> lines.add("former " + each));
        voters.forEach(each -> lines.add("voter " + each));
        survivors.forEach((group, each) ->
                lines.add("survivor " + group + " " + Long.toHexString(each.replica()) + " " + each.term()));
        lines.add("end\n");
        return String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads a record. It skips the lines that a newer release has added.
     *
     * @throws IllegalArgumentException if it is damaged, or has a newer format
     */
    public static ClusterRecord decode(byte[] bytes) {
        List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        if (lines.size() < 2
                || !lines.get(0).equals(FORMAT)
                || !lines.get(lines.size() - 1).equals("end")) {
            throw new IllegalArgumentException("the record is damaged, or was written by a newer release");
        }
        ClusterRecord record = new ClusterRecord();
        try {
            lines.forEach(record::take);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the record is damaged: " + e.getMessage(), e);
        }
        if (record.cluster == 0 || record.generation < 1 || record.waitMillis < 0 || record.leaseMillis < 0) {
            throw new IllegalArgumentException("the record is damaged: it names no cluster");
        }
        return record;
    }

    private void take(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "store" -> store = id(words[1]);
            case "nonce" -> nonce = id(words[1]);
            case "generation" -> generation = number(words[1]);
            case "cluster" -> cluster = id(words[1]);
            case "state" -> state = State.valueOf(words[1].toUpperCase(Locale.ROOT));
            case "opening" -> isOpening = true;
            case "owes-backup" -> owesBackup = true;
            case "began-empty" -> hasBegunEmpty = true;
            case "restored" -> restore = new Restore(number(words[1]), number(words[2]));
            case "began" -> beganMicros = number(words[1]);
            case "index" -> index = number(words[1]);
            case "renewals" -> renewals = number(words[1]);
            case "rival" -> rival = id(words[1]);
            case "tested" -> testedIndex = number(words[1]);
            case "term" -> term = number(words[1]);
            case "leader" -> leader = id(words[1]);
            case "lease" -> {
                leaseMillis = number(words[1]);
                waitMillis = number(words[2]);
            }
            case "quiet" -> quiet = QuietTimes.of(kind -> number(words[1 + column(kind)]));
            case "backup" -> backup = new Saved(words[1], id(words[2]), number(words[3]), number(words[4]));
            case "whole" -> isWhole = Boolean.parseBoolean(words[1]);
            case "loss" -> loss = line.substring(words[0].length()).strip();
            case "alive" -> aliveMicros = number(words[1]);
            case "rolled-back" -> rollbacks = new Rollbacks(number(words[1]), number(words[2]), number(words[3]));
            case "former" ->
                formers.add(Former.parse(line.substring(words[0].length()).strip()));
            case "voter" -> voters.add(Address.parse(words[1]));
            case "survivor" -> survivors.put(words[1], new Survivor(id(words[2]), number(words[3])));
            default -> {}
        }
    }

    private static int column(QuietTimes.Kind kind) {
        return switch (kind) {
            case LOCKS -> 0;
            case ELECTIONS -> 1;
            case ETCD -> 2;
            case ZOOKEEPER -> 3;
            case CONSUL -> 4;
        };
    }

    private static long id(String word) {
        return Long.parseUnsignedLong(word, 16);
    }

    private static long number(String word) {
        return Long.parseLong(word);
    }
}
