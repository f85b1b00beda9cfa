package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.life.GoneVoters;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.consensus.wire.Handshake;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Finds out whether a majority of one cluster answers. After a change it asks the nearest replica,
 * a few times and ever more rarely. While that knows no leader, it asks all voters every second.
 */
final class MajorityWatch {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(32);

    /** Of a client that is no member: nothing tells it of changes. */
    private static final Duration STEADY_PAUSE = Duration.ofSeconds(2);

    /** How many replicas a member asks beside the voters, which may have changed. */
    private static final int OTHERS_MOST = 8;

    private final long cluster;
    private final Replicas replicas;
    private final boolean member;
    private final Supplier<List<String>> nearest;
    private final Runnable surveyed;
    private final GoneVoters voters;

    private Survey last = new Survey(List.of());
    private Set<Long> foreign = Set.of();
    private Map<String, CoordinationException> failures = Map.of();
    private Runnable timer = () -> {};
    private Duration pause = SECOND;
    private String answering = "";
    private boolean asking;
    private boolean leaderless;
    private boolean closed;

    /**
     * @param nearest returns endpoints of replicas, the nearest first
     * @param surveyed is called after each result
     */
    MajorityWatch(long cluster, Replicas replicas, boolean member, Supplier<List<String>> nearest, Runnable surveyed) {
        this.cluster = cluster;
        this.replicas = replicas;
        this.member = member;
        this.nearest = nearest;
        this.surveyed = surveyed;
        voters = new GoneVoters(cluster);
    }

    GoneVoters voters() {
        return voters;
    }

    /** Returns the last answers. */
    Survey last() {
        return last;
    }

    /** Returns whether all that were asked last knew no leader. */
    boolean isLeaderless() {
        return leaderless;
    }

    /** Returns the clusters that endpoints have named when they refused this node last. */
    Set<Long> foreign() {
        return foreign;
    }

    /**
     * Returns the one other cluster that transient instances run at these endpoints; 0 if there is
     * none, or if a replica of this cluster still answers anywhere.
     */
    long transientClusterAt(List<String> endpoints) {
        List<Long> clusters = endpoints.stream()
                .filter(failures::containsKey)
                .map(failures::get)
                .flatMap(why -> Handshake.transientClustersIn(String.valueOf(why.getMessage())).stream())
                .distinct()
                .toList();
        return last.answers().isEmpty() && clusters.size() == 1 && clusters.get(0) != cluster ? clusters.get(0) : 0;
    }

    /** Something has changed that may concern the majority. */
    void changed() {
        pause = SECOND;
        look();
    }

    void close() {
        closed = true;
        timer.run();
    }

    private void look() {
        if (asking || closed) {
            return;
        }
        timer.run();
        List<String> known = nearest.get();
        if (leaderless || known.isEmpty()) {
            askAll();
        } else {
            ask(Set.of(known.contains(answering) ? answering : known.get(0)), false);
        }
    }

    private void askAll() {
        Set<String> all = new LinkedHashSet<>(member ? voters.endpoints() : List.of());
        nearest.get().stream().limit(member ? OTHERS_MOST : Long.MAX_VALUE).forEach(all::add);
        ask(all, true);
    }

    private void ask(Set<String> endpoints, boolean all) {
        asking = true;
        replicas.ask(endpoints, Request.DescribeGroup::new, SECOND, replies -> {
            asking = false;
            if (closed) {
                return;
            }
            Survey survey = replies.survey(cluster);
            if (all || survey.hasLeader()) {
                failures = replies.failures();
                foreign = new TreeSet<>();
                replies.failures()
                        .values()
                        .forEach(why -> foreign.addAll(Handshake.clustersIn(String.valueOf(why.getMessage()))));
                voters.refusedByAnother(failures.values().stream()
                        .anyMatch(why -> Handshake.namesUnrelatedCluster(String.valueOf(why.getMessage()))));
                voters.haveFullDisks(replies.full());
                voters.surveyed(endpoints, replies.refused(), survey);
                conclude(survey);
            } else {
                survey.bestInformed().ifPresent(voters::learn);
                askAll();
            }
        });
    }

    private void conclude(Survey survey) {
        last = survey;
        leaderless = !survey.hasLeader();
        if (!member) {
            answering =
                    survey.answers().isEmpty() ? "" : survey.answers().get(0).endpoint();
        }
        if (leaderless) {
            pause = SECOND;
        }
        if (pause.compareTo(LONGEST_PAUSE) <= 0) {
            timer = replicas.after(pause, this::look);
            pause = member ? pause.multipliedBy(2) : STEADY_PAUSE;
        }
        surveyed.run();
    }
}
