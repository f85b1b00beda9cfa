package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.MILLI;
import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.bootstrap.ClusterRecord.State;
import io.murmuration.consensus.bootstrap.Fleet.Instance;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides when a node that hears no leader may claim the next generation. */
final class Grounds {

    /** A node lets each more advanced replica try for so long, and each other node before it. */
    private static final long REPLICA_TURN_NANOS = 30 * SECOND;

    private static final long TURN_NANOS = 3 * SECOND;

    /** A silent instance may serve the store under another arbiter, from which it is moving. */
    private static final long SILENT_NANOS = 15 * SECOND;

    /** An instance that has outlived its replacement may only pause. */
    private static final long OUTLIVING_NANOS = 30 * SECOND;

    private final Arbitration.Settings settings;
    private final RecordCalls calls;
    private @Nullable String version;
    private boolean hold;
    private long holdNanos;

    /** Since when only voters that restart hold the claim up; null before that. */
    private @Nullable Long restartNanos;

    /** When one was last seen; null if none was. */
    private @Nullable Long undeclaredNanos;

    /** A listed address whose instance may have logs, and when that was last silent. */
    private @Nullable Address awaited;

    private long awaitedNanos;

    /** By the replicas that have answered: the part of the outage in which they were not away. */
    private final Map<Long, Long> excusedNanos = new LinkedHashMap<>();

    private long watchedNanos;

    /** The last instance that has run a replaced cluster with a working arbiter, and when. */
    private @Nullable Instance outliving;

    private long outlivingNanos;

    /** A replica that builds the next cluster no longer answers, so this never falls. */
    private long replicasAhead;

    /** The listed addresses at which no instance had answered when this node could last claim. */
    private List<Address> passedOver = List.of();

    Grounds(Arbitration.Settings settings, RecordCalls calls) {
        this.settings = settings;
        this.calls = calls;
    }

    /**
     * Returns for what the node waits; empty if it may claim now.
     *
     * @param isFollowed whether a cluster of milestone 4 has begun since the record, and may run
     */
    String whyNot(Situation seen, @Nullable List<Address> seeds, boolean isFollowed, long now) {
        if (!Objects.equals(version, calls.version())) {
            version = calls.version();
            hold = false;
            replicasAhead = 0;
            restartNanos = null;
            excusedNanos.clear();
        }
        excuseAnswering(seen);
        replicasAhead = Math.max(replicasAhead, replicasAhead(seen) + (hasFailedNode(seen) ? 1 : 0));
        if (hasRestartingVoter(seen)) {
            undeclaredNanos = now;
        }
        awaitLogs(seen, Objects.requireNonNullElse(seeds, List.of()), now);
        String why = whyNone(seen, seeds);
        why = why.isEmpty() && isFollowed && seen.cluster() == 0 ? whyNotEmpty(seen, seeds) : why;
        why = why.isEmpty() ? whyNotHeard(seen, seeds) : why;
        String mayBeCopy = whyMayBeCopy(seen, now);
        why = why.isEmpty() ? mayBeCopy : why;
        if (!why.isEmpty()) {
            // Each call to a slow arbiter would begin the turn anew.
            hold &= calls.isSlow();
            return why;
        }
        holdNanos = hold ? holdNanos : now;
        hold = true;
        List<String> before = claimants(seen.fleet()).stream()
                .filter(name -> name.compareTo(seen.fleet().self()) < 0 && seen.lastIndex() == 0)
                .toList();
        long turn = replicasAhead * REPLICA_TURN_NANOS + before.size() * TURN_NANOS;
        if (now - holdNanos >= turn + (calls.record() == null ? settings.settleNanos() : 0)) {
            passedOver = silent(seen, seeds);
            return whyRestarting(now);
        } else if (replicasAhead > 0) {
            return "this node waits for a more advanced replica to continue the store";
        }
        return before.isEmpty()
                ? "this node prepares to found a cluster"
                : "this node lets " + before.get(0) + ", the node with the lowest name, found the cluster";
    }

    /**
     * A replica that is lost late in an outage gets the whole wait. Its later absences add up, so
     * that one that keeps crashing cannot prevent a claim.
     */
    private void excuseAnswering(Situation seen) {
        long passed = calls.watchedNanos() - watchedNanos;
        watchedNanos = calls.watchedNanos();
        // Former processes of a replica stay among the members, with its id.
        seen.fleet().instances().stream()
                .map(each -> each.advertisement().replicaId())
                .distinct()
                .filter(seen.survey()::hasAnswered)
                .forEach(replica -> excusedNanos.merge(replica, watchedNanos, (before, first) -> before + passed));
    }

    /** A replica that does not answer may return at any address, unless it is alive at another. */
    private boolean hasHadItsTime(Address absent, Situation seen) {
        long excused = excusedNanos.entrySet().stream()
                .filter(each -> !seen.survey().hasAnswered(each.getKey())
                        && !isAliveElsewhere(each.getKey(), absent, seen.fleet()))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
        return watchedNanos - excused >= settings.returnNanos();
    }

    private static boolean isAliveElsewhere(long replica, Address address, Fleet fleet) {
        return fleet.instances().stream()
                .anyMatch(each -> each.advertisement().replicaId() == replica
                        && each.member().state() == MemberState.ALIVE
                        && !address.isSameAs(each.member().address()));
    }

    /** A voter that restarts may bring the majority back. Its replica needs a moment to answer. */
    private String whyRestarting(long now) {
        if (undeclaredNanos == null || now - undeclaredNanos >= 2 * TURN_NANOS) {
            return "";
        }
        restartNanos = Objects.requireNonNullElse(restartNanos, now);
        return now - restartNanos < REPLICA_TURN_NANOS ? "this node waits for a voter that restarts" : "";
    }

    private boolean hasRestartingVoter(Situation seen) {
        ClusterRecord record = calls.record();
        if (record == null || record.state == State.CLOSED) {
            return false;
        }
        List<String> voters = seen.survey().bestInformed().stream()
                .flatMap(status -> Survey.votersOf(status).stream())
                .map(each -> each.node())
                .toList();
        return seen.fleet().undeclared().stream()
                .filter(each -> !each.name().equals(seen.fleet().self()))
                .anyMatch(each ->
                        voters.contains(each.name()) || record.voters.stream().anyMatch(each.address()::isSameAs));
    }

    private String whyNone(Situation seen, @Nullable List<Address> seeds) {
        ClusterRecord record = calls.record();
        if (!calls.problem().isEmpty() || !calls.isKnown()) {
            return "no cluster is founded: this node waits for the arbiter"
                    + (calls.problem().isEmpty() ? "" : ": " + calls.problem());
        } else if (record == null) {
            return hasOlder(seen.fleet()) ? "an instance runs an older release" : whyNotEmpty(seen, seeds);
        } else if (!claimants(seen.fleet()).contains(seen.fleet().self())) {
            return "this node only joins a cluster, and waits until it sees one";
        } else if (record.state == State.CLOSED) {
            return whyTooFew(seen);
        }
        String named = "the record names cluster " + Long.toHexString(record.cluster);
        if (calls.unchangedNanos() < record.waitMillis * MILLI) {
            return named + ", which may still run: this node joins it, or continues it if nobody renews the record for "
                    + record.waitMillis / 1_000 + " s";
        } else if (record.state == State.FORMING) {
            return whyTooFew(seen);
        } else if (record.leaseMillis == 0) {
            String why = whyNotEmpty(seen, seeds);
            return why.isEmpty() ? "" : named + ", which may still run: " + why;
        }
        Address missing = mayReturn(record, seen, seeds);
        if (missing != null) {
            return "the store has lost its majority, and waits for the voter at " + missing + " for "
                    + settings.returnNanos() / SECOND + " s. Then it continues without the writes that only the missing"
                    + " voters have";
        }
        if (awaited != null && !hasHadItsTime(awaited, seen)) {
            return "the store has lost its majority, and waits for the instance at " + awaited + " for "
                    + settings.returnNanos() / SECOND + " s, as it may have logs";
        }
        return seen.lastIndex() > 0 ? "" : whyNotFromBackup(seen);
    }

    /** A claim asks only live members, which then save a replica whose disk hangs. */
    private String whyNotFromBackup(Situation seen) {
        return seen.survey().hanging().stream()
                .filter(endpoint -> seen.fleet().instances().stream()
                        .noneMatch(each -> each.member().isLive()
                                && each.advertisement().endpoint().equals(endpoint)))
                .findFirst()
                .map(endpoint -> "this node may have less of the store than the replica at " + endpoint
                        + ", whose disk hangs, and which gossip does not reach: repair either, or stop that node")
                .orElseGet(() -> whyTooFew(seen));
    }

    private String whyNotHeard(Situation seen, @Nullable List<Address> seeds) {
        if (calls.record() == null || seen.cluster() != 0 || calls.unchangedNanos() >= SILENT_NANOS) {
            return "";
        } else if (seeds == null) {
            return "this node looks up its seeds";
        }
        List<Address> silent = silent(seen, seeds);
        return silent.isEmpty()
                ? ""
                : "the seeds list " + silent.get(0) + ", where no instance has answered: this node waits for it for "
                        + SILENT_NANOS / SECOND + " s, as it may belong to a cluster";
    }

    /**
     * An instance of a replaced cluster leaves it as soon as it reads the same record. One whose
     * arbiter is away does not count, as it may never learn that.
     */
    private String whyMayBeCopy(Situation seen, long now) {
        ClusterRecord record = calls.record();
        List<Long> replaced = record == null ? List.of() : record.formerClusters();
        for (Instance each : seen.fleet().instances()) {
            if (each.member().state() == MemberState.ALIVE
                    && !each.name().equals(seen.fleet().self())
                    && ArbiterMark.usesArbiter(each.advertisement().arbiterMark())
                    && replaced.stream().anyMatch(each::holds)) {
                outliving = each;
                outlivingNanos = now;
            }
        }
        Instance last = outliving;
        return last == null
                        || now - outlivingNanos >= OUTLIVING_NANOS
                        || replaced.stream().noneMatch(last::holds)
                ? ""
                : last.name() + " has just run a cluster that the record has replaced, so this node may read a copy of"
                        + " its arbiter: if its volume is away, mount it";
    }

    /** The voters of the record belong to its cluster, and have had their time. */
    private List<Address> silent(Situation seen, @Nullable List<Address> seeds) {
        ClusterRecord record = calls.record();
        List<Address> known = Stream.concat(
                        seen.fleet().instances().stream()
                                .filter(each -> each.stage() == Stage.ENDED)
                                .map(each -> each.member().address()),
                        record == null ? Stream.empty() : record.voters.stream())
                .toList();
        return seen.fleet().silent(Objects.requireNonNullElse(seeds, List.of())).stream()
                .filter(seed -> known.stream().noneMatch(seed::isSameAs))
                .toList();
    }

    /** Returns why the cluster that this node has claimed must yield; else empty. */
    String whyIntruding(Situation seen) {
        ClusterRecord record = calls.record();
        for (Instance each : seen.fleet().listed(passedOver)) {
            long other = each.advertisement().clusterId();
            if (record != null && other != seen.cluster() && each.holds(other) && !record.isOver(other)) {
                return "this node has founded its cluster while " + each.name() + " was silent, which runs cluster "
                        + Long.toHexString(other) + " without this arbiter: if that one lacks its mount, stop its"
                        + " instances. If it has the real store, stop the new instances, and delete the record and the"
                        + " backups in their arbiter";
            }
        }
        return "";
    }

    /** Returns whether a member could not join a cluster that has a record. */
    static boolean hasOlder(Fleet fleet) {
        return fleet.instances().stream()
                .anyMatch(each -> each.member().isLive() && each.advertisement().level() < FeatureLevel.ARBITER);
    }

    /** The seeds stand in for a person's consent. */
    private String whyNotEmpty(Situation seen, @Nullable List<Address> seeds) {
        if (!claimants(seen.fleet()).contains(seen.fleet().self())) {
            return "this node only joins a cluster, and waits until it sees one";
        }
        return new FoundingPlan(settings.expect(), seen.fleet(), seeds).whyNot();
    }

    private String whyTooFew(Situation seen) {
        List<String> names = seen.fleet().instances().stream()
                .filter(Instance::isEligible)
                .map(Instance::name)
                .toList();
        return names.size() >= settings.expect()
                ? ""
                : "this node sees " + names.size() + " of the " + settings.expect() + " voters that found a cluster: "
                        + names + "; start more instances, or lower expect";
    }

    /** Returns the nodes that may claim, by name. Any replica may, whatever {@code expect} says. */
    private static List<String> claimants(Fleet fleet) {
        return fleet.instances().stream()
                .filter(each -> each.isEligible()
                        && (each.advertisement().expects() > 0
                                || each.advertisement().replicaId() != 0))
                .map(Instance::name)
                .toList();
    }

    /** Returns a voter that the seeds list, that does not answer, and whose time is not over. */
    private @Nullable Address mayReturn(ClusterRecord record, Situation seen, @Nullable List<Address> seeds) {
        return record.voters.stream()
                .filter(voter -> !hasHadItsTime(voter, seen))
                .filter(voter -> seeds == null || seeds.stream().anyMatch(voter::isSameAs))
                .filter(voter -> seen.fleet().listed(List.of(voter)).stream().noneMatch(each -> answers(each, seen)))
                .findFirst()
                .orElse(null);
    }

    /**
     * A silent instance may be a learner with more of the store than this node, or with the only
     * log of an application's group. Once it is back, its replica needs a moment to answer.
     */
    private void awaitLogs(Situation seen, List<Address> seeds, long now) {
        ClusterRecord record = calls.record();
        for (Address seed : seeds) {
            if (record != null && mayHaveLogs(seed, record.cluster, seen.fleet()) && !hasHadItsTime(seed, seen)) {
                awaited = seed;
                awaitedNanos = now;
                return;
            }
        }
        if (awaited != null && (!seeds.contains(awaited) || now - awaitedNanos >= 2 * TURN_NANOS)) {
            awaited = null;
        }
    }

    private static boolean mayHaveLogs(Address seed, long cluster, Fleet fleet) {
        List<Instance> there = fleet.instances().stream()
                .filter(each -> seed.isSameAs(each.member().address()))
                .toList();
        if (there.isEmpty()) {
            // The instance is starting, or has died before this process could hear of it.
            return fleet.clients().stream().noneMatch(seed::isSameAs);
        }
        // A single survivor only suspects the others.
        return there.stream().noneMatch(each -> each.member().state() == MemberState.ALIVE)
                && there.stream().anyMatch(each -> each.member().state() != MemberState.LEFT && each.holds(cluster));
    }

    /** A node that is cut off goes on taking the others for live members. */
    private static boolean answers(Instance member, Situation seen) {
        return !member.holds(seen.cluster())
                || seen.survey().hasAnswered(member.advertisement().replicaId());
    }

    /**
     * Such a node cannot say how much its log has. It may open it again after a read error, or
     * builds the next cluster of it.
     */
    private boolean hasFailedNode(Situation seen) {
        ClusterRecord record = calls.record();
        return record != null
                && record.state == State.OPEN
                && seen.fleet().instances().stream()
                        .anyMatch(each -> each.member().isLive()
                                && each.stage() == Stage.UNFIT
                                && each.advertisement().clusterId() == record.cluster
                                && !each.name().equals(seen.fleet().self()));
    }

    private static long replicasAhead(Situation seen) {
        ReplicaFacts own = seen.store();
        List<Long> order = seen.survey().byLog();
        int place = own == null ? -1 : order.indexOf(own.replica());
        return place < 0 ? order.size() : place;
    }
}
