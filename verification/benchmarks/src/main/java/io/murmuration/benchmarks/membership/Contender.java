package io.murmuration.benchmarks.membership;

import io.murmuration.benchmarks.load.MemberHost;
import io.murmuration.benchmarks.store.Home;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The kinds of clusters that are measured. All have their default settings for a LAN. */
public enum Contender {
    SERF("serf"),
    SCALECUBE("scalecube"),
    AKKA("akka"),

    /**
     * The lightest nodes that have a TCP port: they have started consensus, and wait for a group
     * that nobody founds. All their traffic is that of membership.
     */
    OURS("Murmuration"),

    /** Nodes that have not started consensus, and so have no TCP port. */
    MEMBERS_ONLY("Murmuration, members only"),

    /** The same with {@code crash-port = on}. */
    WITH_CRASH_PORT("Murmuration, members with a crash port"),
    /** Three voters, and learners. Their traffic includes Raft's heartbeats. */
    WITH_RAFT("Murmuration with Raft");

    /** The contenders of other projects. */
    public static final List<Contender> PEERS = List.of(SERF, SCALECUBE, AKKA);

    private static final String CODE = "io.murmuration.benchmarks.";
    private static final String CONSENSUS = "-Dmurmuration.consensus.";
    private static final int VOTERS = 3;

    private final String label;

    Contender(String label) {
        this.label = label;
    }

    /** Returns the name in tables and options. */
    public String label() {
        return label;
    }

    /** Returns whether tens of its nodes in one JVM can keep two processors busy. */
    boolean isHeavy() {
        return this == SCALECUBE || this == AKKA;
    }

    /** Returns the command of a {@link MemberHost} for one node, or for many. */
    List<String> jvm(Home home, boolean many) throws IOException {
        List<String> options = new ArrayList<>(List.of(many ? "-Xmx2g" : "-Xmx256m"));
        // Akka waits 5 s for its logger, which is not enough where many JVMs start at once.
        options.add("-Dakka.logger-startup-timeout=60s");
        if (this == SCALECUBE) {
            return home.peerJvm(label, options, CODE + "peers.scalecube.ScalecubeMember");
        }
        if (this == AKKA) {
            return home.peerJvm(label, options, CODE + "peers.akka.AkkaMember");
        }
        options.add("-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider");
        if (many) {
            options.add("-Dakka.actor.provider=local");
        }
        if (this == MEMBERS_ONLY || this == WITH_CRASH_PORT) {
            options.add(CONSENSUS + "role=client");
            options.add("-Dmurmuration.membership.crash-port=" + (this == WITH_CRASH_PORT ? "on" : "off"));
        } else if (this == WITH_RAFT) {
            for (int i = 0; i < VOTERS; i++) {
                options.add(CONSENSUS + "initial-members." + i + "=" + MemberHost.name(i + 1));
            }
        } else {
            options.addAll(List.of(CONSENSUS + "expect=0", CONSENSUS + "autopilot.voters=" + VOTERS));
        }
        return home.serviceJvm(options, CODE + "coordination.MurmurationMember");
    }
}
