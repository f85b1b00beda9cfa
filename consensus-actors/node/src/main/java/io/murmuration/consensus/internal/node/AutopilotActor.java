package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.autopilot.AutopilotCore;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link AutopilotCore} of one replica. Contains no rules of its own. */
final class AutopilotActor extends AbstractBehavior<AutopilotActor.Command> implements AutopilotCore.Node {

    sealed interface Command permits Published, Answered, KeepVote, KeepLead, Wake {}

    /** An event of the store's replica on this node. */
    record Published(GroupEvent event) implements Command {}

    /** A call of the core has ended. */
    record Answered(Runnable input) implements Command {}

    /** See {@link AutopilotCore#keepVote}. */
    record KeepVote(Consumer<Boolean> then) implements Command {}

    /** See {@link AutopilotCore#keepLead}. */
    record KeepLead(boolean keeps) implements Command {}

    enum Wake implements Command {
        TICK,
        /** The members have changed. */
        MEMBERS,
        LOOK
    }

    /**
     * Dependencies of the actor.
     *
     * @param store has the key that pauses the autopilot
     * @param self address of the store's replica on this node
     * @param replica its actor, with which this one stops
     * @param events receives steps and warnings, on the actor's thread
     */
    record Parts(
            Goal goal,
            GroupClient store,
            GroupClient groupClient,
            long clusterId,
            ReplicaAddress self,
            ActorRef<RaftActor.Command> replica,
            Supplier<List<String>> votersOfStore,
            IntSupplier replicasOfLoneGroup,
            Consumer<CoordinationEvent.Autopilot> events) {}

    private static final Logger LOG = LoggerFactory.getLogger(AutopilotActor.class);

    static Behavior<Command> create(Parts parts) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new AutopilotActor(context, timers, parts)));
    }

    private final TimerScheduler<Command> timers;
    private final Parts parts;
    private final boolean isStore;
    private final Membership membership;
    private final AutopilotCore core;
    private Fleet fleet = new Fleet("", List.of());

    private AutopilotActor(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
        super(context);
        this.timers = timers;
        this.parts = parts;
        isStore = parts.groupClient().group() == parts.store().group();
        membership = Membership.get(context.getSystem());
        ActorRef<Command> self = context.getSelf();
        ActorCalls calls = new ActorCalls(parts.store(), parts.groupClient(), input -> self.tell(new Answered(input)));
        AutopilotCore.Group group =
                new AutopilotCore.Group(isStore, parts.clusterId(), parts.self().endpoint(), calls);
        core = new AutopilotCore(this, parts.goal(), group);
        context.watch(parts.replica());
        timers.startTimerWithFixedDelay(Wake.TICK, AutopilotCore.TICK);
    }

    @Override
    public Receive<Command> createReceive() {
        Timing timing = parts.groupClient().timing();
        return newReceiveBuilder()
                .onMessage(Published.class, published -> run(() -> core.published(published.event())))
                .onMessage(Answered.class, answered -> run(answered.input()))
                .onMessage(KeepVote.class, keep -> run(() -> core.keepVote(keep.then())))
                .onMessage(KeepLead.class, keep -> run(() -> core.keepLead(keep.keeps())))
                .onMessageEquals(Wake.TICK, () -> run(() -> core.tick(timing.nowNanos())))
                .onMessageEquals(Wake.MEMBERS, () -> run(core::membersChanged))
                .onMessageEquals(Wake.LOOK, () -> run(core::wake))
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .build();
    }

    private Behavior<Command> run(Runnable input) {
        input.run();
        return this;
    }

    @Override
    public MembershipView view() {
        return membership.view();
    }

    @Override
    public Fleet fleet() {
        fleet = fleet.next(view());
        return fleet;
    }

    @Override
    public List<String> votersOfStore() {
        return isStore ? List.of() : parts.votersOfStore().get();
    }

    @Override
    public int replicasOfLoneGroup() {
        return parts.replicasOfLoneGroup().getAsInt();
    }

    @Override
    public void wakeAfter(Duration delay) {
        timers.startSingleTimer(Wake.LOOK, delay);
    }

    @Override
    public void report(AutopilotReport report) {
        parts.replica().tell(new RaftActor.AutopilotSays(report));
    }

    @Override
    public void news(String step, List<String> warnings) {
        parts.events().accept(new CoordinationEvent.Autopilot(step, warnings));
    }

    @Override
    public void warn(String warning) {
        LOG.warn("autopilot warning: {}", warning);
    }

    @Override
    public void stepBegins(String step, String group) {
        LOG.info("autopilot step: {}{}", step, isStore ? "" : " in group " + group);
    }

    @Override
    public void stepFailed(String step, Throwable failure) {
        LOG.warn("autopilot step failed: step={} reason={}", step, failure.toString());
    }

    @Override
    public void lookFailed(Throwable failure) {
        LOG.debug("autopilot cannot read the group's status: reason={}", failure.toString());
    }
}
