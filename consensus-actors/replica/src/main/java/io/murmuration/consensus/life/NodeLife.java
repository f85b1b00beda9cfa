package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.HandoverCore.Outcome;
import io.murmuration.consensus.bootstrap.Bootstrap;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Continuity;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Certainty;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.life.NodeProcess.Level;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of a node that may host replicas: it founds, joins or claims a cluster, serves, hands
 * its replicas over, and stops. It may go through several clusters. Pure and single-threaded; time,
 * files and network are behind its {@link NodeProcess}, {@link NodeFiles} and {@link ArbiterCalls}.
 */
public final class NodeLife {

    /** Where a node is in its life. */
    public enum State {
        /** It has no cluster: it founds one with others, or looks for one. */
        FOUNDING,
        /** It has entered a cluster, and is not ready yet. */
        JOINING,
        /** It is a ready part of its cluster, with a replica or as a client. */
        SERVING,
        /** It waits until its replicas are relieved, because it stops or has one too many. */
        HANDING_OVER,
        /** Its files wait for the record: it asks whether they are current, or makes them so. */
        CLAIMING,
        /** It has failed, or does the last steps of its process. */
        STOPPED
    }

    /** What the process was told. It only moves on. */
    private enum Order {
        STAY,
        LEAVE,
        STOP
    }

    /** A node whose disk is full or fails to read begins again after this time. */
    public static final Duration SPACE_PAUSE = Duration.ofSeconds(5);

    /** How the reason of a failure usually begins. */
    public static final String CANNOT_TAKE_PART = "this node cannot take part in consensus: ";

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration LOOK_UP = Duration.ofSeconds(1);

    /** A member that has not started consensus after this time uses only membership. */
    private static final Duration START = Duration.ofSeconds(15);

    final LifeSettings settings;
    final NodeProcess process;
    final NodeFiles files;
    final Continuity continuity = new Continuity();

    /** Null without an arbiter. */
    private final @Nullable Generations generations;

    /** What follows when the replicas have stopped; empty unless they are stopping. */
    private final ArrayDeque<Runnable> whenStopped = new ArrayDeque<>();

    private Order order = Order.STAY;
    private String failure = "";
    private @Nullable Stay stay;
    private StayPermit permit = new StayPermit(Permit.ALWAYS, () -> "");
    private @Nullable Handover handover;

    /** They outlast their stay until they have stopped. */
    private @Nullable LocalReplicas replicas;

    private Fleet fleet = new Fleet("", List.of());

    /** When each of its undeclared members was first seen. */
    private Map<NodeId, Long> undeclaredNanos = new LinkedHashMap<>();

    private Stage stage = Stage.STAYING;
    private @Nullable NodeAdvertisement presented;
    private @Nullable NodeAdvertisement advertised;

    /** Why the stay keeps the node from being ready. The record may have another reason. */
    private String waiting = "";

    /** Why another cluster may have followed that of the stay; empty if none has (T-8). */
    private String whyUnsure = "";

    /** What the last look has found. */
    private Certainty certainty = Certainty.SURE;

    private boolean isLookingUp;

    /** Whether a node of this cluster has founded a {@link SecondCluster}. */
    private boolean disputes;

    /** The lone founder that was last seen in the cluster of the stay; empty if none was. */
    private String founder = "";

    private boolean isSurveyDue;

    /** Whether the next tick has to call {@link #refresh}. */
    private boolean isStale;

    private Duration tick = TICK;
    private boolean isTickDue;
    private int readers;

    /** For how long a node that stops waits for others. */
    private Duration stopPatience = Duration.ZERO;

    /** Until when it repeats its last writes to an arbiter that is away. */
    private long triesUntilNanos;

    /**
     * Starts the life of a node whose directory and transport are open.
     *
     * @param arbiter null if it has none
     */
    public NodeLife(LifeSettings settings, NodeProcess process, NodeFiles files, @Nullable ArbiterCalls arbiter) {
        this.settings = settings;
        this.process = process;
        this.files = files;
        triesUntilNanos = process.nowNanos();
        generations = arbiter == null ? null : new Generations(this, arbiter);
        changed();
    }

    public State state() {
        if (order == Order.STOP || !failure.isEmpty()) {
            return State.STOPPED;
        } else if (handover != null) {
            return State.HANDING_OVER;
        } else if (stay == null || stay.cluster() == 0) {
            return generations != null && generations.holdsFiles() ? State.CLAIMING : State.FOUNDING;
        }
        return whyNotReady().isEmpty() ? State.SERVING : State.JOINING;
    }

    /**
     * Starts no replica until the returned work has run, so that another thread can read its log.
     * Returns null if one runs or is starting, unless the node stops or has failed.
     */
    public @Nullable Runnable lendLog() {
        if (replicas != null && state() != State.STOPPED) {
            return null;
        }
        readers++;
        return () -> {
            readers--;
            changed();
        };
    }

    /** Has {@link #refresh} called soon. */
    public void changed() {
        isStale = true;
        wantTick();
    }

    /** A node that waits for nothing has no ticks. */
    private void wantTick() {
        if (!isTickDue && order != Order.STOP) {
            isTickDue = true;
            process.after(tick, this::tick);
        }
    }

    private void tick() {
        isTickDue = false;
        if (isStale) {
            refresh();
        }
        if (stay != null) {
            stay.input(Bootstrap::tick);
        }
        if (stay == null || stay.cluster() == 0) {
            wantTick();
        }
    }

    /** Looks at the members, and does what is due. */
    public void refresh() {
        isStale = false;
        List<DiscoveredNode> discovered = !failure.isEmpty() || isChangingFiles() ? null : process.discover();
        if (discovered == null) {
            return;
        }
        // A look takes time for each member, so a node of a large cluster looks less often.
        boolean isMember = stay != null && stay.cluster() != 0;
        tick = Duration.ofMillis(Math.max(TICK.toMillis(), isMember ? 2L * discovered.size() : 0));
        fleet = isTransient() ? process.fleet() : fleet;
        Map<NodeId, Long> since = new LinkedHashMap<>();
        fleet.undeclared().forEach(each -> since.put(each.id(), firstSeenNanos(each)));
        undeclaredNanos = since;
        if (stay == null && readers == 0 && order != Order.STOP && (generations == null || !generations.holdsFiles())) {
            beginStay();
        }
        if (stay != null) {
            stay.view(discovered, fleet, generations);
        }
        if (stay != null && stay.cluster() != 0) {
            giveWayTo(checkContinuity(stay.cluster()));
        }
        if (stay != null && permit.endsBeside(stay.cluster(), discovered)) {
            waiting(waiting);
        }
        if (!isTransient()) {
            dispute(discovered);
        }
        process.locate(stay == null ? 0 : stay.cluster(), discovered);
        if (stay != null && isTransient() && (state() == State.JOINING || state() == State.SERVING)) {
            keepSpares(stay);
        }
    }

    private long firstSeenNanos(Member undeclared) {
        return undeclaredNanos.getOrDefault(undeclared.id(), process.nowNanos());
    }

    boolean isNew(Member undeclared) {
        return process.nowNanos() - firstSeenNanos(undeclared) < START.toNanos();
    }

    private void dispute(List<DiscoveredNode> discovered) {
        boolean serves =
                stay != null && stay.cluster() != 0 && permit.whyEnded().isEmpty();
        List<String> founders = serves ? SecondCluster.foundersBeside(cluster(), discovered) : List.of();
        founder = serves ? SecondCluster.founderOf(cluster(), discovered, founder) : "";
        // The autopilot may remove the founder's replica before the other cluster has heard.
        boolean does =
                !founders.isEmpty() && (disputes || SecondCluster.isDisputed(founders, founder, process.survey()));
        if (does != disputes) {
            disputes = does;
            advertise();
        }
        if (!founders.isEmpty() && !does) {
            surveyAgain();
        }
    }

    /** Asks the replicas for their status, at most once a second, and looks again after that. */
    void surveyAgain() {
        if (!isSurveyDue && order != Order.STOP) {
            isSurveyDue = true;
            process.surveyAgain();
            process.after(LOOK_UP, () -> {
                isSurveyDue = false;
                changed();
            });
        }
    }

    /** Returns the cluster that has followed this one; 0 if none is known to. */
    private long checkContinuity(long cluster) {
        if (!lacksRecord()) {
            return 0;
        }
        boolean isAwaited = replicas != null && replicas.isRestarted() && process.isFixedSeed();
        long newer = continuity.look(cluster, fleet, isAwaited, process.nowNanos());
        String why = continuity.why();
        if (!why.equals(whyUnsure) || certainty != continuity.certaintyOf(cluster)) {
            certainty = continuity.certaintyOf(cluster);
            whyUnsure = why;
            waiting(waiting);
            advertise();
            if (why.isEmpty() && replicas != null) {
                replicas.permitted();
            }
        }
        if (certainty != Certainty.SURE && !isLookingUp) {
            lookUpWhileUnsure();
        }
        return newer;
    }

    private void lookUpWhileUnsure() {
        isLookingUp = certainty != Certainty.SURE && state() != State.STOPPED;
        if (isLookingUp) {
            process.after(LOOK_UP, this::lookUpWhileUnsure);
            process.lookUpSeeds(seeds -> {
                continuity.listed(seeds);
                refresh();
            });
        }
    }

    private void giveWayTo(long newer) {
        if (newer != 0 && order == Order.STAY) {
            String why = "Cluster " + Long.toHexString(cluster()) + " was replaced by " + Long.toHexString(newer);
            leaveCluster(() -> files.setAside(why));
        }
    }

    private void beginStay() {
        BootstrapSettings identity = process.identity();
        if (identity == null) {
            return;
        }
        if (GenerationNote.isRestored(files.note())) {
            // No record decides about this cluster, now or after a change of the settings.
            attempt(() -> files.note(null));
            continuity.begins(files.cluster());
        }
        permit = new StayPermit(generations == null ? Permit.ALWAYS : generations, () -> whyUnsure);
        LocalReplicas hosts = process.newReplicas(permit);
        replicas = hosts;
        hosts.setLeaving(order != Order.STAY);
        if (generations != null && generations.takeBuilt()) {
            hosts.founded();
        }
        // With a record, a node that has known a cluster may found the next one.
        boolean mayFound = generations != null && files.standing() instanceof Standing.Empty;
        Stay next = new Stay(this, identity, mayFound ? new Standing.Empty(true) : files.standing(), hosts);
        stay = next;
        next.start();
    }

    private void keepSpares(Stay current) {
        boolean hasEnded = fleet.hasEnded(current.cluster());
        if (hasEnded || current.hasMissedEnd(fleet)) {
            String cluster = Long.toHexString(current.cluster());
            String fate = hasEnded ? "has ended" : "has gone before it answered";
            process.log(Level.WARN, "the cluster " + fate + ", so this node starts over: cluster=" + cluster);
            stopReplicas(() -> {
                files.setAside("Cluster " + cluster + " " + fate);
                process.forgetCluster();
            });
        } else if (current.keepSpares(fleet)) {
            changed();
        }
        advertise();
    }

    /** Handles a message of another node. */
    public void receive(FoundingMessage message) {
        if (stay != null && !isOut()) {
            stay.input((bootstrap, now) -> bootstrap.receive(message, now));
        }
    }

    /** A replica of this node has published an event, or has stopped. */
    public void replicasChanged() {
        changed();
        String outdated = replicas == null ? "" : replicas.outdated();
        if (replicas != null) {
            advertise();
            if (generations != null) {
                generations.lookSoon();
            }
        }
        if (!outdated.isEmpty()) {
            rejoin(outdated);
        }
    }

    /** This node has stored a scheduled backup in its arbiter. */
    public void saved(StoredBackup backup) {
        Objects.requireNonNull(generations).saved(backup);
    }

    /** A scheduled backup to its arbiter has failed. */
    public void notSaved() {
        Objects.requireNonNull(generations).notSaved();
    }

    /** Returns why the record forbids a person's recovery now; empty if it does not. */
    public String whyNotRecover() {
        return generations == null ? "" : generations.whyNotRecover();
    }

    /**
     * Leaves the cluster without a word, and calls {@code then} when all logs are closed. If that
     * throws, the node takes no more part in consensus. Otherwise it goes on with its files.
     */
    public void stopReplicas(Runnable then) {
        stay = null;
        process.left();
        if (order == Order.STAY) {
            endHandover();
        }
        whenStopped.add(then);
        if (whenStopped.size() == 1 && replicas == null) {
            replicasStopped();
        } else if (whenStopped.size() == 1) {
            Objects.requireNonNull(replicas).abandon(this::replicasStopped);
        }
    }

    private void replicasStopped() {
        replicas = null;
        whyUnsure = "";
        certainty = Certainty.SURE;
        disputes = false;
        founder = "";
        changed();
        List<Runnable> due = List.copyOf(whenStopped);
        whenStopped.clear();
        due.forEach(this::attempt);
        if (order == Order.LEAVE && isOut() && handover != null) {
            // No store is left that could take the logs of its groups.
            handover.end();
        }
    }

    /** Stops the replicas, does something with the files, and may then enter any cluster. */
    void leaveCluster(Runnable then) {
        waiting = "";
        stopReplicas(() -> {
            // Every cluster hears a node that has none, so no replica may be left to speak.
            process.forgetCluster();
            then.run();
        });
    }

    /** Joins as a new replica. The old one may lack entries that it has acknowledged. */
    void rejoin(String why) {
        stopReplicas(() -> process.rejoins(files.setAsideAndRejoin(why)));
    }

    void enters(long cluster) {
        process.identify(cluster);
        if (generations != null) {
            generations.enters(cluster);
        }
        checkContinuity(cluster);
    }

    void joined(long cluster, long replica) {
        changed();
        process.joined(cluster, replica);
    }

    void lookUpSeeds() {
        process.lookUpSeeds(seeds -> {
            if (stay != null) {
                stay.listed(seeds);
            }
            if (generations != null) {
                generations.listed(seeds);
            }
        });
    }

    void giveUpReplica(Duration patience) {
        Handover begun = handOver(patience);
        begun.await(() -> {}, outcome -> process.after(Duration.ZERO, () -> givenUp(begun, outcome)));
    }

    private void givenUp(Handover ended, Outcome outcome) {
        if (ended.equals(handover)) {
            endHandover();
            if (outcome == Outcome.OUT && !process.isRecovering()) {
                stopReplicas(files::becomeClient);
            }
        }
    }

    private void endHandover() {
        if (handover != null) {
            handover.end();
            handover = null;
            reach(Stage.STAYING);
        }
    }

    private Handover handOver(Duration patience) {
        if (handover != null) {
            handover.end();
        }
        Handover begun = new Handover(this, patience);
        handover = begun;
        begun.begin();
        return begun;
    }

    /** Begins to hand the replicas over for good, and waits for other nodes for at most so long. */
    public void leave(Duration patience) {
        if (order == Order.STAY) {
            order = Order.LEAVE;
            stopPatience = patience;
            // The patience is 4/5 of the shutdown timeout, so the tries end at 9/10 of it.
            triesUntilNanos = process.nowNanos() + patience.toNanos() / 8 * 9;
            handOver(patience);
            if (generations != null) {
                process.after(patience, this::endParking);
            }
        }
    }

    /** Nobody has taken the logs of its groups in time, but a backup may have them. */
    private void endParking() {
        if (handover != null && replicas != null && replicas.offerSavedGroups()) {
            handover.end();
        } else if (order == Order.LEAVE) {
            process.after(TICK, this::endParking);
        }
    }

    /**
     * Passes the outcome of the handover that {@link #leave} has begun, perhaps at once. The node
     * needs the store no longer.
     *
     * @param extended runs whenever the time limit restarts
     */
    public void awaitRelief(Runnable extended, Consumer<Outcome> then) {
        Objects.requireNonNull(handover).await(extended, then);
    }

    /** The process stops: the node founds and joins no cluster any more. {@link #end} follows. */
    public void stop() {
        order = Order.STOP;
    }

    /**
     * Saves what would be lost with this node, and stops its replicas. The last voter writes a
     * final backup, and never serves again. A replica that was not relieved writes an ordinary one.
     *
     * @param progress receives the numbers of bytes that the backup writes and reads back
     * @param hangUp closes the transport, before files that no group needs are deleted
     */
    public void end(LongConsumer progress, Runnable hangUp, Runnable then) {
        Outcome outcome = handover == null ? Outcome.STAYS : handover.end();
        if (stay != null && !stay.logsAside().isEmpty()) {
            process.log(
                    Level.ERROR,
                    "groups may end with the files of this node, so start it again: groups=" + stay.logsAside());
        }
        Runnable exit = () -> {
            closeArbiter();
            hangUp.run();
            if (outcome == Outcome.OUT) {
                attempt(files::discard);
            }
            then.run();
        };
        boolean isLast = outcome == Outcome.LAST;
        LocalReplicas needed = outcome == Outcome.OUT || isLast ? null : replicas;
        Runnable close = () -> retire(needed == null ? exit : () -> leaveOffers(needed, exit));
        if (replicas == null || !replicas.isActive() || outcome == Outcome.OUT || (!isLast && generations == null)) {
            close.run();
            return;
        }
        replicas.freeze(isLast, last -> save(last, isLast, progress, close), why -> {
            process.log(Level.WARN, "no last backup is written: reason=" + why);
            close.run();
        });
    }

    private void save(LocalReplicas.Frozen last, boolean isLast, LongConsumer progress, Runnable then) {
        Consumer<Boolean> closed = hasEnded -> {
            if (hasEnded) {
                reach(Stage.ENDED);
            }
            then.run();
        };
        Generations own = generations;
        if (own == null) {
            stopReplicas(() -> {
                attempt(files::discard);
                process.log(
                        Level.WARN,
                        "the store ends with this instance, its last voter:"
                                + " set murmuration.consensus.arbiter.url or backup.dir to keep it");
                closed.accept(failure.isEmpty());
            });
            return;
        }
        // No other node has the latest writes of the last voter, so an outage gets all patience.
        long leftNanos = stopPatience.toNanos() - (handover == null ? 0 : handover.outageNanos());
        long untilNanos = isLast ? process.nowNanos() + leftNanos : triesUntilNanos;
        // The backup needs no log, so it begins before they close: their disk may hang.
        new LastBackup(process, last, isLast, untilNanos, progress)
                .store(stored -> stopReplicas(() -> {
                    if (stored == null) {
                        last.saveWhatFits(then);
                    } else if (isLast) {
                        own.close(stored, closed);
                    } else {
                        then.run();
                    }
                }));
        stopReplicas(() -> {});
    }

    private void leaveOffers(LocalReplicas own, Runnable then) {
        own.leaveOffers(isDone -> {
            if (!isDone && process.nowNanos() - triesUntilNanos < 0) {
                process.after(LastBackup.PAUSE, () -> leaveOffers(own, then));
            } else {
                then.run();
            }
        });
    }

    private void retire(Runnable then) {
        if (!whenStopped.isEmpty()) {
            whenStopped.add(then);
        } else if (replicas == null) {
            then.run();
        } else {
            replicas.retire(then);
        }
    }

    /** Makes no more calls to the arbiter, so that no replica serves. */
    public void closeArbiter() {
        if (generations != null) {
            generations.end();
        }
    }

    void attempt(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            fail(CANNOT_TAKE_PART, e);
        }
    }

    /** Takes no more part. After a full disk or a read error, the node begins again later. */
    public void fail(String what, Exception error) {
        if (failure.isEmpty() && files.mayPass(error)) {
            process.after(SPACE_PAUSE, this::beginAgain);
        }
        failure = what + error.getMessage();
        advertise();
        process.failed(failure);
    }

    private void beginAgain() {
        if (order == Order.STAY) {
            failure = "";
            stopReplicas(() -> {});
        }
    }

    /** The record, or what is known of it, may have changed. */
    void arbitrated() {
        if (state() != State.STOPPED) {
            waiting(waiting);
            advertise();
            isStale |= stay == null || stay.cluster() == 0;
        }
    }

    void waiting(String why) {
        waiting = why;
        process.waiting(whyNotReady());
    }

    private String whyNotReady() {
        if (stay != null && !permit.whyEnded().isEmpty()) {
            return permit.whyEnded();
        } else if (!whyUnsure.isEmpty()) {
            return whyUnsure;
        }
        return generations == null || generations.waiting().isEmpty() ? waiting : generations.waiting();
    }

    void present(NodeAdvertisement given) {
        presented = given;
        advertise();
    }

    /** Advertises how far the node has come in leaving. */
    void reach(Stage reached) {
        stage = reached;
        if (replicas != null) {
            replicas.setLeaving(reached != Stage.STAYING);
        }
        advertise();
        changed();
    }

    /** The replica is named only once it is active: until then its directory may be a copy. */
    private void advertise() {
        NodeAdvertisement given = presented;
        if (given == null) {
            return;
        }
        boolean isActive = replicas != null && replicas.isActive();
        NodeAdvertisement shown = isActive || given.state() != NodeAdvertisement.State.INITIALISED
                ? given.after(isActive ? files.crashedHolder() : 0)
                : given.withoutReplica();
        boolean needsCertainty = lacksRecord() && given.state() == NodeAdvertisement.State.INITIALISED;
        boolean hasRival = disputes || (generations != null && generations.disputes());
        // The text has no room for the letters of both.
        Certainty sure =
                !hasRival && generations != null && generations.succeeds() ? Certainty.SUCCEEDING : Certainty.SURE;
        shown = shown.at(stage == Stage.STAYING && isUnfit() ? Stage.UNFIT : stage)
                .with(needsCertainty ? continuity.certaintyOf(given.clusterId()) : sure)
                .disputing(hasRival && given.state() == NodeAdvertisement.State.INITIALISED)
                .withArbiterMark(generations == null ? 0 : generations.mark());
        if (!shown.equals(advertised)) {
            advertised = shown;
            process.advertise(shown);
        }
    }

    /** Returns whether this node runs, but others must not count on it for a replica. */
    private boolean isUnfit() {
        boolean hasFailed = !failure.isEmpty() || (replicas != null && replicas.isOutOfOrder());
        return isTransient()
                ? hasFailed
                        || (stay != null && stay.isUnfit())
                        || (generations != null && generations.buildsFromReplica())
                : replicas != null && replicas.isOutgrown() && !hasFailed;
    }

    boolean isTransient() {
        return settings.goal().isTransient();
    }

    /** Returns whether clusters can follow each other, and no record says which is current. */
    private boolean lacksRecord() {
        return isTransient() && (generations == null || !generations.decides());
    }

    /** Returns whether that stay still takes inputs. */
    boolean isCurrent(Stay one) {
        return one.equals(stay) && order != Order.STOP;
    }

    /** Returns whether the node has no part in the store any more. */
    boolean isOut() {
        return stage == Stage.OUT;
    }

    /** Returns why the node takes no part; empty unless it has failed. */
    String failure() {
        return failure;
    }

    boolean stays() {
        return order == Order.STAY;
    }

    /** Returns whether it has accepted to found a cluster that has not started here yet. */
    boolean hasAccepted() {
        return failure.isEmpty() && presented != null && presented.state() == NodeAdvertisement.State.ACCEPTED;
    }

    /** Returns whether a replica on its disk waits for the arbiter, or is about to start. */
    boolean isStarting() {
        return failure.isEmpty() && generations != null && generations.isStarting();
    }

    /** Returns null unless this node stops, and has an arbiter. */
    @Nullable
    Generations generationsInStop() {
        return stays() ? null : generations;
    }

    boolean isChangingFiles() {
        return !whenStopped.isEmpty() || process.isRecovering();
    }

    /** Returns the cluster of the node or of its files; 0 if there is none. */
    long cluster() {
        return stay == null || stay.cluster() == 0 ? files.cluster() : stay.cluster();
    }

    Fleet fleet() {
        return fleet;
    }

    @Nullable
    LocalReplicas replicas() {
        return replicas;
    }
}
