package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.Recover.Step;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.recovery.RecoveryAccess.Recovered;
import io.murmuration.consensus.internal.recovery.Replicas.Replies;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Survey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One recovery, at the node where an admin has asked for it.
 *
 * <ol>
 *   <li>It asks all replicas for their status, and chooses the most advanced log.
 *   <li>The chosen node names the new cluster, and all nodes that have answered are held for it.
 *   <li>It asks them again, now that their logs stand still.
 *   <li>The chosen node makes the cluster. The others follow when membership shows it.
 * </ol>
 *
 * <p>If membership already shows a cluster that continues this one, the nodes are held for that.
 */
final class RecoveryRun {

    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Duration RENEWAL = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int LOOKS_FOR_ANOTHER = 20;

    /** How long the chosen node may be silent, and how long the others may take to follow. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    private final long former;
    private final Replicas replicas;
    private final Supplier<Peers> peers;
    private final CompletableFuture<Recovered> outcome = new CompletableFuture<>();

    private Set<String> reached = Set.of();
    private Survey.@Nullable Answer chosen;
    private String chosenNode = "";
    private long next;
    private boolean follows;
    private long progressNanos;

    /** @param peers returns what membership shows now */
    RecoveryRun(long former, Replicas replicas, Supplier<Peers> peers) {
        this.former = former;
        this.replicas = replicas;
        this.peers = peers;
    }

    CompletableFuture<Recovered> outcome() {
        return outcome;
    }

    /** @param voters where the voters were last, even if membership takes them for dead */
    void start(List<String> voters) {
        Set<String> endpoints = new TreeSet<>(voters);
        endpoints.addAll(peers.get().endpointsOf(former));
        survey(endpoints, this::choose);
    }

    /** Continues with the answers, unless they forbid a recovery. */
    private void survey(Collection<String> endpoints, Consumer<Survey> then) {
        replicas.ask(endpoints, Request.DescribeGroup::new, ANSWER, replies -> {
            Survey survey = replies.survey(former);
            reached = new TreeSet<>(
                    survey.answers().stream().map(Survey.Answer::endpoint).toList());
            // The majority of a cluster that was recovered serves no more.
            if (survey.hasMajority() && peers.get().successorOf(former) == 0) {
                String why =
                        "a majority of the voters of cluster " + hex(former) + " answers: there is nothing to recover";
                fail(Outcome.NOT_DONE, Reason.CHANGE_REFUSED, why);
            } else if (!isRefused(replies)) {
                then.accept(survey);
            }
        });
    }

    private void choose(Survey survey) {
        if (followsAnother()) {
            return;
        }
        Survey.Answer best = survey.mostAdvanced().orElse(null);
        if (best == null) {
            refuse("no running node has a log of cluster " + hex(former) + ": start a node that has its directory,"
                    + " or stop all nodes and restore a backup. Transient instances with an arbiter need no restore:"
                    + " replace them all, and the new ones continue from its backup");
            return;
        }
        chosen = best;
        chosenNode = peers.get().nameAt(best.endpoint());
        send(Set.of(best.endpoint()), Step.CHOOSE, replies -> {
            if (replies.responses().get(best.endpoint()) instanceof Response.Done done
                    && done.body().length == Long.BYTES) {
                next = ByteBuffer.wrap(done.body()).getLong();
                replicas.after(RENEWAL, this::renew);
                hold(() -> survey(reached, again -> confirm(best, again)));
            } else {
                refuse(chosenNode + " has the most advanced log, but does not answer the request to recover it. If"
                        + " it runs an older release, stop it and use `murmuration raft recover --data DIR` there");
            }
        });
    }

    /** Nodes that do not answer are left behind: those of older releases never do. */
    private void hold(Runnable then) {
        send(reached, Step.HOLD, replies -> then.run());
    }

    private void confirm(Survey.Answer best, Survey again) {
        Optional<Survey.Answer> now = again.mostAdvanced();
        if (now.isEmpty() || now.get().status().replica() != best.status().replica()) {
            refuse("the logs or the nodes that answer have changed meanwhile: repeat the command in ten seconds");
            return;
        }
        chosen = now.get();
        progressNanos = replicas.nowNanos();
        found(best.endpoint());
    }

    /** Keeps the nodes held, apart from the requests to the chosen one. */
    private void renew() {
        if (!outcome.isDone() && !peers.get().clusters().contains(next)) {
            replicas.ask(reached, id -> new Request.Recover(id, Step.HOLD, next), ANSWER, replies -> {});
            replicas.after(RENEWAL, this::renew);
        }
    }

    private void found(String endpoint) {
        if (peers.get().clusters().contains(next)) {
            beginToWait();
        } else if (replicas.nowNanos() - progressNanos >= PATIENCE_NANOS) {
            fail(
                    Outcome.UNKNOWN,
                    Reason.UNAVAILABLE,
                    chosenNode + " has stopped answering while it recovered its log; the other nodes keep theirs."
                            + " Start it again if it has its directory. Then repeat the command, unless"
                            + " `murmuration raft status` shows a leader");
        } else {
            send(Set.of(endpoint), Step.FOUND, replies -> {
                if (replies.failures().isEmpty()) {
                    progressNanos = replicas.nowNanos();
                }
                replicas.after(PAUSE, () -> found(endpoint));
            });
        }
    }

    private void beginToWait() {
        progressNanos = replicas.nowNanos();
        awaitFollowers(Integer.MAX_VALUE);
    }

    private void awaitFollowers(int before) {
        Peers now = peers.get();
        List<String> behind = now.namesOf(former);
        if (behind.size() < before) {
            progressNanos = replicas.nowNanos();
        }
        if ((!behind.isEmpty() || !now.isMemberOf(next)) && replicas.nowNanos() - progressNanos < PATIENCE_NANOS) {
            replicas.after(PAUSE, () -> awaitFollowers(Math.min(before, behind.size())));
            return;
        }
        Set<String> founder = chosen == null ? Set.of() : Set.of(chosen.endpoint());
        replicas.ask(
                founder,
                id -> new Request.Recover(id, Step.FOUND, next),
                ANSWER,
                replies -> complete(backupIn(replies)));
    }

    /** A node that has made the cluster names the backup that it has used, after the id. */
    private static String backupIn(Replies replies) {
        for (Response each : replies.responses().values()) {
            if (each instanceof Response.Done done && done.body().length > Long.BYTES) {
                return new String(done.body(), Long.BYTES, done.body().length - Long.BYTES, StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    private void complete(String backup) {
        Peers now = peers.get();
        GroupStatus log = chosen == null ? null : chosen.status();
        outcome.complete(new Recovered(
                former,
                next,
                chosenNode,
                log == null ? 0 : log.account().lastTerm(),
                log == null ? 0 : log.lastIndex(),
                now.namesOf(next),
                now.namesOf(former),
                backup));
    }

    /** Continues with the replies, unless a node has refused. */
    private void send(Set<String> endpoints, Step step, Consumer<Replies> then) {
        long cluster = step == Step.CHOOSE ? ClusterIdLineage.successorOf(former, 0) : next;
        replicas.ask(endpoints, id -> new Request.Recover(id, step, cluster), ANSWER, replies -> {
            // A node that is in the new cluster already refuses requests about the former one.
            if ((step == Step.FOUND && peers.get().clusters().contains(next)) || !isRefused(replies)) {
                then.accept(replies);
            }
        });
    }

    private boolean isRefused(Replies replies) {
        Optional<CoordinationException> refusal = replies.failures().values().stream()
                .filter(why -> why.reason() == Reason.CHANGE_REFUSED)
                .findFirst();
        refusal.ifPresent(why -> awaitAnother(String.valueOf(why.getMessage()), LOOKS_FOR_ANOTHER));
        return refusal.isPresent();
    }

    /** The node that another command has chosen first asks the others for their groups. */
    private void awaitAnother(String why, int looks) {
        if (looks > 0
                && next == 0
                && why.contains(NodeRecovery.UNDER_WAY)
                && peers.get().successorOf(former) == 0) {
            replicas.after(PAUSE, () -> awaitAnother(why, looks - 1));
        } else {
            refuse(why);
        }
    }

    /** Ends the recovery, unless another one was faster. */
    private void refuse(String why) {
        if (!followsAnother()) {
            fail(Outcome.NOT_DONE, Reason.CHANGE_REFUSED, why);
        }
    }

    /** Holds the nodes for the cluster of another recovery, if membership shows one. */
    private boolean followsAnother() {
        long successor = peers.get().successorOf(former);
        if (successor == 0 || follows) {
            return false;
        }
        follows = true;
        if (successor != next) {
            chosen = null;
            chosenNode = "";
        }
        next = successor;
        hold(this::beginToWait);
        return true;
    }

    private void fail(Outcome done, Reason reason, String why) {
        outcome.completeExceptionally(new CoordinationException(done, reason, why, 0));
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
