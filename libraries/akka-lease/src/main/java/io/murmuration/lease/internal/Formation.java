package io.murmuration.lease.internal;

import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.UniqueAddress;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.lease.internal.MemberRecords.Entry;
import io.murmuration.lease.internal.MemberRecords.Listing;
import io.murmuration.membership.Membership;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins or founds Akka's cluster, and keeps this node's record in the store. It works in rounds: a
 * round reads the records and takes one step, and the next begins a second after its end. So its
 * fields need no lock. Times are counted in rounds, to which a pause of the process adds nothing.
 *
 * <p>The records are those of one cluster. A member adds its own only beside that of a fellow
 * member. Otherwise a node replaces all records, when none of their nodes shows a sign of life.
 */
final class Formation {

    private static final Logger LOG = LoggerFactory.getLogger(Formation.class);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final CompletionStage<Void> NOTHING = CompletableFuture.completedStage(null);

    /**
     * A recorded member reads the records so seldom, once the members have not changed for so long.
     * A node that waits warns so often.
     */
    private static final int SELDOM_ROUNDS = 30;

    /** A request to join has so long before a longer list of members replaces it. */
    private static final int JOIN_ROUNDS = 5;

    /** A member must see only strangers for so long: Akka's gossip may be behind the store. */
    private static final int STRAY_ROUNDS = 10;

    private final ActorSystem<?> system;
    private final FormationSettings settings;
    private final ClusterNode node;
    private final Coordination coordination;
    private final Membership membership;
    private final MemberRecords records;
    private final Duration ttl;

    private volatile @Nullable Session session;
    private volatile String waitsFor = "";
    private long round;
    private long waitsSince;
    private long nextRead;
    private long askedIn;
    private List<UniqueAddress> asked = List.of();
    private boolean wasMember;
    private boolean done;
    private Set<UniqueAddress> lastMembers = Set.of();
    private long changedIn;

    /** The live records when this member last found its own among them. */
    private List<Entry> lastRecorded = List.of();

    /** The rounds in a row in which the store answered, and no recorded node showed life. */
    private long silentRounds;

    /** The rounds in a row in which this member found live records, but none of its cluster. */
    private long strayRounds;

    Formation(ActorSystem<?> system, FormationSettings settings, ClusterNode node) {
        this.system = system;
        this.settings = settings;
        this.node = node;
        coordination = Coordination.get(system);
        membership = Membership.get(system);
        records = new MemberRecords(coordination.kv(), node.self());
        ttl = CoordinationSettings.from(system.settings().config()).locks().sessionTtl();
    }

    void start() {
        waitFor("the store");
        after(Duration.ZERO);
    }

    /** Returns what the log last said that this node waits for; empty if it does not wait. */
    String waitsFor() {
        return waitsFor;
    }

    /** Removes the record of a node that has left in order, if the store answers at once. */
    CompletionStage<?> left() {
        Session own = session;
        if (own == null || !own.isValid()) {
            return NOTHING;
        }
        return records.removeOwn(ROUND).exceptionally(failure -> {
            LOG.info("record of this node stays in the store: reason={}", reason(failure));
            return 0L;
        });
    }

    private void after(Duration delay) {
        system.scheduler().scheduleOnce(delay, this::play, OwnDispatcher.of(system));
    }

    private boolean isStopping() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    private void play() {
        if (isStopping()) {
            return;
        }
        round++;
        NOTHING.thenCompose(begun -> step()).whenComplete((stepped, failure) -> {
            if (isStopping() || done) {
                return;
            }
            if (failure != null) {
                countAnew();
                waitFor("the store: " + reason(failure));
            }
            after(ROUND);
        });
    }

    private void countAnew() {
        silentRounds = 0;
        strayRounds = 0;
        nextRead = 0;
    }

    private CompletionStage<?> step() {
        Set<UniqueAddress> members = node.members();
        if (!members.equals(lastMembers)) {
            lastMembers = members;
            changedIn = round;
        }
        boolean isMember = members.contains(node.self());
        if (node.hasEnded() || (wasMember && !isMember)) {
            return end();
        }
        wasMember = isMember;
        Session own = session;
        if (own != null && own.state() != SessionState.LOST) {
            return round < nextRead && round - changedIn > SELDOM_ROUNDS ? NOTHING : look(own);
        }
        countAnew();
        if (waitsFor.isEmpty()) {
            waitFor("the store, in which the session of this node has ended");
        }
        return coordination.openSession(ttl).thenCompose(opened -> {
            session = opened;
            return look(opened);
        });
    }

    private CompletionStage<Void> end() {
        return records.removeOwn(ttl).thenAccept(removed -> {
            done = true;
            Optional.ofNullable(session).ifPresent(Session::close);
            LOG.warn("this node is no longer a member of Akka's cluster: advice=restart it to join again");
        });
    }

    private CompletionStage<Void> look(Session own) {
        return records.read().thenCompose(read -> decide(read, own)).thenAccept(stepped -> {});
    }

    private CompletionStage<?> decide(Listing read, Session own) {
        Set<UniqueAddress> members = node.members();
        if (isStopping() || node.hasEnded()) {
            return NOTHING;
        }
        List<Entry> others = those(read.entries(), entry -> !entry.member().equals(node.self()));
        boolean isMember = members.contains(node.self());
        // A member that was paused may itself be the former process of a live record.
        List<Entry> ended = those(others, entry -> hasEnded(entry) && !(isMember && entry.isLive()));
        if (!ended.isEmpty()) {
            return records.remove(ended).thenCompose(removed -> look(own));
        }
        if (isMember && wasRemoved(read, own)) {
            return removed();
        }
        List<Entry> fellows = those(read.entries(), entry -> members.contains(entry.member()));
        if (isMember && !fellows.isEmpty()) {
            return stayRecorded(read, fellows, members, own);
        }
        if (!isMember && settings.recordOnly()) {
            waitFor("seed nodes or the application to join the cluster, as this node only records itself");
            return NOTHING;
        }
        strayRounds = isMember && others.stream().anyMatch(Entry::isLive) ? strayRounds + 1 : 0;
        List<Entry> alive = those(others, entry -> entry.isLive() || isSeenAlive(entry));
        silentRounds = alive.isEmpty() ? silentRounds + 1 : 0;
        // A cluster that exists comes before one that is yet to be founded.
        long patience = settings.foundingDelay().dividedBy(ROUND) / (isMember ? 2 : 1);
        if (others.isEmpty() || silentRounds > patience) {
            return takeOver(read, others, own);
        }
        if (isMember) {
            amongStrangers(others);
        } else {
            join(others);
            waitFor(
                    alive.isEmpty()
                            ? "former members to answer or return, until " + FormationSettings.ROOT
                                    + ".founding-delay has passed: " + addresses(others)
                            : "one of the recorded members to admit this node: " + addresses(alive));
        }
        return NOTHING;
    }

    /** Returns whether the process has left, or this one has taken its address or name. */
    private boolean hasEnded(Entry entry) {
        boolean replaced = entry.member().address().equals(node.self().address())
                || entry.node().name().equals(membership.self().name());
        boolean left =
                seen(entry).filter(member -> member.state() == MemberState.LEFT).isPresent();
        return (replaced && !isSeenAlive(entry)) || (left && !entry.isLive());
    }

    private boolean isSeenAlive(Entry entry) {
        return seen(entry).filter(Member::isLive).isPresent();
    }

    private Optional<Member> seen(Entry entry) {
        return membership
                .view()
                .member(entry.node().name())
                .filter(member -> member.id().equals(entry.node()));
    }

    /**
     * Returns whether the cluster has removed this member while it was paused or cut off: its
     * session and its record are gone, but a record that stood beside it is unchanged. Akka does
     * not always tell such a member, which would later get the lease and down all others.
     */
    private boolean wasRemoved(Listing read, Session own) {
        return lastRecorded.stream().noneMatch(entry -> entry.session() == own.id())
                && read.entries().stream().noneMatch(entry -> entry.member().equals(node.self()))
                && !Collections.disjoint(lastRecorded, read.entries());
    }

    private CompletionStage<Void> removed() {
        lastRecorded = List.of();
        LOG.error("Akka's cluster has removed this node while it was paused or cut off: action=this node downs itself");
        node.down();
        return NOTHING;
    }

    /** Renews the own record, and removes those of nodes that the cluster no longer has. */
    private CompletionStage<?> stayRecorded(
            Listing read, List<Entry> fellows, Set<UniqueAddress> members, Session own) {
        countAnew();
        if (fellows.stream().noneMatch(entry -> entry.session() == own.id())) {
            return records.addBeside(fellows.get(0), membership.self(), own);
        }
        lastRecorded = those(read.entries(), Entry::isLive);
        if (!waitsFor.isEmpty()) {
            waitsFor = "";
            LOG.info(
                    "recorded as a member of Akka's cluster: address={}",
                    node.self().address());
        }
        List<Entry> former = those(read.entries(), entry -> !entry.isLive() && !members.contains(entry.member()));
        if (!former.isEmpty()) {
            return records.remove(former);
        }
        nextRead = round + SELDOM_ROUNDS;
        return NOTHING;
    }

    private CompletionStage<Void> takeOver(Listing read, List<Entry> silent, Session own) {
        return records.replaceAll(read, membership.self(), own).thenAccept(replaced -> {
            if (!replaced) {
                countAnew();
                return;
            }
            if (!silent.isEmpty()) {
                LOG.warn("former members of Akka's cluster are given up: members={}", addresses(silent));
            }
            // After a pause, another node may have replaced this record.
            if (own.isValid() && node.members().isEmpty() && !isStopping()) {
                LOG.info("founding Akka's cluster: address={}", node.self().address());
                node.found();
            }
        });
    }

    private void join(List<Entry> others) {
        List<UniqueAddress> members = others.stream()
                .map(Entry::member)
                .filter(member -> !member.address().equals(node.self().address()))
                .toList();
        boolean due = Collections.disjoint(members, asked) || round - askedIn >= JOIN_ROUNDS;
        if (due && !members.isEmpty() && !members.equals(asked)) {
            asked = members;
            askedIn = round;
            node.join(members.stream().map(UniqueAddress::address).distinct().toList());
        }
    }

    /** This node is a member of a cluster that has no record. Akka cannot merge two clusters. */
    private void amongStrangers(List<Entry> strangers) {
        waitFor("the records of another cluster of this name to end: " + addresses(strangers));
        if (strayRounds % SELDOM_ROUNDS != STRAY_ROUNDS) {
            return;
        }
        LOG.error(
                "the store records another Akka cluster of this name: members={} {}",
                addresses(strangers),
                settings.recordOnly()
                        ? "advice=restart one of the clusters, or give their actor systems different names"
                        : "action=this node downs itself, and joins that cluster after a restart");
        if (!settings.recordOnly()) {
            node.down();
        }
    }

    private void waitFor(String what) {
        if (!what.equals(waitsFor)) {
            waitsFor = what;
            waitsSince = round;
            LOG.info("formation of Akka's cluster waits for {}", what);
        } else if ((round - waitsSince) % SELDOM_ROUNDS == 0) {
            LOG.warn("formation of Akka's cluster still waits for {}", what);
        }
    }

    private static List<Entry> those(List<Entry> entries, Predicate<Entry> wanted) {
        return entries.stream().filter(wanted).toList();
    }

    private static List<Address> addresses(List<Entry> entries) {
        return entries.stream().map(entry -> entry.member().address()).toList();
    }

    private static String reason(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
