package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.membership.member.Member;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * What a node publishes about its consensus state through membership, as the text of its endpoint
 * {@value #ENDPOINT}.
 *
 * @param endpoint host:port on which it accepts consensus connections, at most {@value
 *     #ENDPOINT_BYTES_MAX} bytes
 * @param clusterId of the cluster that it has accepted or belongs to, 0 while {@link State#EMPTY}
 * @param replicaId in that cluster, 0 while there is none
 * @param voter whether it may vote
 * @param expects number of voters with which it would bootstrap a cluster, 0 = it only joins one
 * @param state progress of its bootstrap
 * @param level highest feature level that it supports, see {@link FeatureLevel}
 * @param former the process that held the lock of its data directory until it crashed, 0 = none
 * @param kind whether it comes back after it has stopped
 * @param stage whether it stays
 * @param arbiterMark stands for the record that it has read, see {@link ArbiterMark}; 0 = none
 * @param certainty whether it knows that no other cluster has followed its own
 * @param disputes whether its cluster runs beside another one that must not serve (B-12, A-14)
 */
public record NodeAdvertisement(
        String endpoint,
        long clusterId,
        long replicaId,
        boolean voter,
        int expects,
        State state,
        int level,
        long former,
        Kind kind,
        Stage stage,
        long arbiterMark,
        Certainty certainty,
        boolean disputes) {

    /** The key in the endpoints of a member. */
    public static final String ENDPOINT = "raft";

    /** Maximum size of host and port in bytes. */
    public static final int ENDPOINT_BYTES_MAX = 72;

    /** Maximum size of the whole text in bytes. */
    public static final int TEXT_BYTES_MAX = 124;

    /** Progress of a node's bootstrap. The letter is on the wire. */
    public enum State {
        /** Its data directory records no cluster. */
        EMPTY('e'),
        /**
         * It has accepted to bootstrap a cluster, and does not know yet whether the cluster has
         * started.
         */
        ACCEPTED('a'),
        /** It belongs to a cluster. */
        INITIALISED('i');

        private final char letter;

        State(char letter) {
            this.letter = letter;
        }
    }

    /** Whether a node comes back after it has stopped. The letter is on the wire. */
    public enum Kind {
        /** It is expected back. */
        LASTING(""),
        /** It is expected back, and {@code initial-members} names it. */
        NAMED("n"),
        /** It never comes back. */
        TRANSIENT("t");

        private final String letter;

        Kind(String letter) {
            this.letter = letter;
        }
    }

    /** Whether a node stays. The letter is on the wire. */
    public enum Stage {
        STAYING(""),
        /** It is transient, and cannot hold a replica. */
        UNFIT("u"),
        /** It waits until its replica of the store is relieved. */
        LEAVING("l"),
        /** It has no part in the store any more, and leaves the groups of applications. */
        OUT("o"),
        /** It was the last voter, and its cluster never serves again. */
        ENDED("x");

        private final String letter;

        Stage(String letter) {
            this.letter = letter;
        }
    }

    /** Whether a node knows that its cluster is the current one. The letter is on the wire. */
    public enum Certainty {
        SURE(""),
        /** Its cluster has begun to serve while seeds were silent. */
        PRESUMING("p"),
        /** It waits. */
        UNSURE("q"),
        /** Its arbiter is away, and had replaced the cluster of another live member. */
        SUCCEEDING("s");

        private final String letter;

        Certainty(String letter) {
            this.letter = letter;
        }

        boolean isSure() {
            return this == SURE || this == SUCCEEDING;
        }
    }

    private static final String FORMAT = "1";
    private static final String DISPUTES = "d";

    public NodeAdvertisement {
        arbiterMark &= ArbiterMark.ALL;
        int bytes = endpoint.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > ENDPOINT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "endpoint '" + endpoint + "' has " + bytes + " bytes, a member can publish 1 to "
                            + ENDPOINT_BYTES_MAX + ": use a shorter host name, or an address");
        }
        if (expects < 0 || expects > 999) {
            throw new IllegalArgumentException("expects must be from 0 to 999: " + expects);
        }
        if (level < FeatureLevel.FIRST || level > FeatureLevel.MOST) {
            throw new IllegalArgumentException("feature level must be 1 to " + FeatureLevel.MOST + ": " + level);
        }
        if ((clusterId == 0) != (state == State.EMPTY)) {
            throw new IllegalArgumentException(
                    "state " + state + " contradicts cluster id " + Long.toHexString(clusterId));
        }
    }

    /** Creates the advertisement of a node that has not replaced a crashed process. */
    public NodeAdvertisement(
            String endpoint, long clusterId, long replicaId, boolean voter, int expects, State state, int level) {
        this(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                0,
                Kind.LASTING,
                Stage.STAYING,
                0,
                Certainty.SURE,
                false);
    }

    /** Returns a copy that names the former process. */
    public NodeAdvertisement after(long process) {
        return new NodeAdvertisement(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                process,
                kind,
                stage,
                arbiterMark,
                certainty,
                disputes);
    }

    /** Returns a copy of that kind. */
    public NodeAdvertisement as(Kind other) {
        return new NodeAdvertisement(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                former,
                other,
                stage,
                arbiterMark,
                certainty,
                disputes);
    }

    /** Returns a copy at that stage. */
    public NodeAdvertisement at(Stage other) {
        return new NodeAdvertisement(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                former,
                kind,
                other,
                arbiterMark,
                certainty,
                disputes);
    }

    /** Returns a copy with that mark of the arbiter's record. */
    public NodeAdvertisement withArbiterMark(long mark) {
        return new NodeAdvertisement(
                endpoint, clusterId, replicaId, voter, expects, state, level, former, kind, stage, mark, certainty,
                disputes);
    }

    /** Returns a copy with that certainty of its cluster. */
    public NodeAdvertisement with(Certainty other) {
        return new NodeAdvertisement(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                former,
                kind,
                stage,
                arbiterMark,
                other,
                disputes);
    }

    /** Returns a copy that disputes another cluster, or does not. */
    public NodeAdvertisement disputing(boolean does) {
        return new NodeAdvertisement(
                endpoint,
                clusterId,
                replicaId,
                voter,
                expects,
                state,
                level,
                former,
                kind,
                stage,
                arbiterMark,
                certainty,
                does);
    }

    public boolean isTransient() {
        return kind == Kind.TRANSIENT;
    }

    /**
     * Returns a copy without replica id, for a node that still checks whether another process uses
     * its id.
     */
    public NodeAdvertisement withoutReplica() {
        return new NodeAdvertisement(
                endpoint, clusterId, 0, voter, expects, state, level, 0, kind, stage, arbiterMark, certainty, disputes);
    }

    /**
     * Returns the text as published, at most {@value #TEXT_BYTES_MAX} bytes. Beside a long endpoint
     * it leaves out the details of the mark, the former process, and then the mark.
     */
    public String text() {
        String first = String.join(
                ";",
                FORMAT,
                String.valueOf(state.letter),
                voter ? "v" : "-",
                Integer.toString(expects),
                Long.toHexString(clusterId),
                Long.toHexString(replicaId),
                endpoint);
        String letters = kind.letter + stage.letter + certainty.letter + (disputes ? DISPUTES : "");
        String tail = letters.isEmpty() ? "" : ";" + letters;
        String marked = ";" + letters + ";" + Long.toHexString(arbiterMark & ArbiterMark.SHORT);
        boolean isMarked = arbiterMark != 0 && fits(first + ";" + level + ";" + marked);
        tail = isMarked ? marked : tail;
        long detail = isMarked ? arbiterMark >>> ArbiterMark.SHORT_BITS : 0;
        String whole = first + ";" + level + ";" + Long.toHexString(former) + tail;
        if (former != 0 && fits(whole)) {
            return withDetail(whole, detail);
        }
        if (!tail.isEmpty()) {
            return withDetail(first + ";" + level + ";" + tail, detail);
        }
        return level == FeatureLevel.FIRST ? first : first + ";" + level;
    }

    private static String withDetail(String text, long detail) {
        String longer = text + ";" + Long.toHexString(detail);
        return detail != 0 && fits(longer) ? longer : text;
    }

    private static long hexAt(List<String> fields, int index, int digits) {
        return fields.size() > index && fields.get(index).matches("[0-9a-f]{1," + digits + "}")
                ? Long.parseUnsignedLong(fields.get(index), 16)
                : 0;
    }

    private static boolean fits(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX;
    }

    /** Returns what a member publishes; empty if that is nothing that this release understands. */
    public static Optional<NodeAdvertisement> of(Member member) {
        try {
            return member.endpoint(ENDPOINT).map(NodeAdvertisement::parse);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads what another node published. Fields that a newer release appends are left out.
     *
     * @throws IllegalArgumentException if it is none, or not of format 1
     */
    public static NodeAdvertisement parse(String text) {
        List<String> fields = List.of(text.split(";", 13));
        if (fields.size() < 7 || !fields.get(0).equals(FORMAT)) {
            throw new IllegalArgumentException("'" + text + "' is not the presence of a node, format " + FORMAT);
        }
        String letters = fields.size() > 9 && fields.get(9).matches("[a-z]{1,4}") ? fields.get(9) : "";
        Kind kind = Kind.LASTING;
        for (Kind each : Kind.values()) {
            kind = letters.contains(each.letter) ? each : kind;
        }
        Stage stage = Stage.STAYING;
        for (Stage each : Stage.values()) {
            stage = letters.contains(each.letter) ? each : stage;
        }
        Certainty certainty = Certainty.SURE;
        for (Certainty each : Certainty.values()) {
            certainty = letters.contains(each.letter) ? each : certainty;
        }
        for (State state : State.values()) {
            if (fields.get(1).equals(String.valueOf(state.letter))) {
                return new NodeAdvertisement(
                        fields.get(6),
                        Long.parseUnsignedLong(fields.get(4), 16),
                        Long.parseUnsignedLong(fields.get(5), 16),
                        fields.get(2).equals("v"),
                        Integer.parseInt(fields.get(3)),
                        state,
                        fields.size() < 8 ? FeatureLevel.FIRST : Integer.parseInt(fields.get(7)),
                        hexAt(fields, 8, 16),
                        kind,
                        stage,
                        hexAt(fields, 10, 4) | hexAt(fields, 11, 8) << ArbiterMark.SHORT_BITS,
                        certainty,
                        letters.contains(DISPUTES));
            }
        }
        throw new IllegalArgumentException("'" + text + "' has no state that this release knows");
    }
}
