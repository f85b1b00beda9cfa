package io.murmuration.membership;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.pattern.StatusReply;
import io.murmuration.gossip.channel.Peer;
import io.murmuration.gossip.random.SeededRandom;
import io.murmuration.membership.MembershipCommand.GetDetails;
import io.murmuration.membership.MembershipCommand.GetStats;
import io.murmuration.membership.MembershipCommand.Join;
import io.murmuration.membership.MembershipCommand.JoinFailed;
import io.murmuration.membership.MembershipCommand.JoinRefused;
import io.murmuration.membership.MembershipCommand.JoinReply;
import io.murmuration.membership.MembershipCommand.JoinSeeds;
import io.murmuration.membership.MembershipCommand.Joined;
import io.murmuration.membership.MembershipCommand.Leave;
import io.murmuration.membership.MembershipCommand.Remove;
import io.murmuration.membership.MembershipCommand.UpdateEndpoint;
import io.murmuration.membership.MembershipCommand.UpdateTags;
import io.murmuration.membership.discovery.ContactPoints;
import io.murmuration.membership.internal.replay.SwimRecorder;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Effects;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.RefuseReason;
import io.murmuration.membership.swim.Rumour;
import io.murmuration.membership.swim.Self;
import io.murmuration.membership.swim.Swim;
import io.murmuration.membership.swim.SwimMessage;
import io.murmuration.membership.transport.Transport;
import io.murmuration.membership.transport.TransportCounters;
import io.murmuration.membership.transport.TransportEvent;
import io.murmuration.membership.wire.PacketCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the membership protocol, {@link Swim}, which has no clock, randomness or network of its own.
 * Each message becomes one call of the protocol with one reading of the clock. Each effect of that
 * call becomes a message to another actor.
 *
 * <p>Stages: idle → (join) binding → (bound, and seeds known) joining → up → over. Over is final:
 * the node has left, was refused or was superseded. After a failed bind the actor is idle again,
 * and a new join may be tried. Commands that need the protocol wait until it exists.
 */
final class MembershipActor extends AbstractBehavior<MembershipActor.Command> {

    /** The messages that the actor accepts. */
    sealed interface Command
            permits MembershipCommand,
                    FollowGroups,
                    EnterGroup,
                    ExitGroup,
                    SendData,
                    FollowSubjects,
                    ConnectionBroken,
                    FromTransport,
                    Found,
                    FoundLater,
                    LookUpSeeds,
                    Counted,
                    Wake {}

    /** Sends all group entries and their changes to {@code follower}. */
    record FollowGroups(ActorRef<GroupsActor.Command> follower) implements Command {}

    /** Publishes a group entry of this node, as soon as the node is up. */
    record EnterGroup(long handle, String key, String ref) implements Command {}

    /** Removes the entry that was published with that handle. */
    record ExitGroup(long handle) implements Command {}

    /** Sends a message of a channel. */
    record SendData(List<Peer> to, SwimMessage.Data data) implements Command {}

    /** See {@link ObservedPorts#follow}. */
    record FollowSubjects(Consumer<List<NodeId>> follower) implements Command {}

    /** See {@link ObservedPorts#broken}. */
    record ConnectionBroken(NodeId subject, boolean refuses) implements Command {}

    record FromTransport(TransportEvent event) implements Command {}

    /** The result of discovery. */
    record Found(@Nullable List<Address> seeds, @Nullable Throwable failure) implements Command {}

    /** See {@link Membership#lookUpSeeds}. */
    record LookUpSeeds(CompletableFuture<List<Address>> found) implements Command {}

    /** The seeds of a join that came after another, such as that of {@code Coordination.start}. */
    record FoundLater(List<Address> seeds) implements Command {}

    /** The counters of the transport; null if it does not answer. */
    record Counted(@Nullable TransportCounters counters, GetStats get) implements Command {}

    /** The messages of the actor's timers. */
    enum Wake implements Command {
        TICK,
        DISCOVER,
        REBIND,
        LEAVE
    }

    /** The actors and objects that the actor uses. */
    record Parts(
            Identity identity,
            PublishedView published,
            ActorRef<SubscriptionsActor.Command> subscriptions,
            ContactPoints contactPoints,
            Transport transport,
            Channels channels,
            LoopbackWarnings loopback) {}

    private enum Stage {
        IDLE,
        BINDING,
        JOINING,
        UP,
        OVER
    }

    private static final Duration RETRY = Duration.ofSeconds(1);
    /** Doubled before the first look-up. */
    private static final Duration FIRST_PAUSE_ALONE = Duration.ofMillis(500);

    /** So often a node that will leave asks its channels whether they have finished. */
    private static final Duration LEAVE_CHECK = Duration.ofMillis(10);

    private static final int MAX_WAITING = 1_000;

    /**
     * Returns the behavior of the actor.
     *
     * @param nanoClock monotonic time in nanoseconds, {@code System::nanoTime} outside of tests
     */
    static Behavior<Command> create(MembershipSettings settings, Parts parts, LongSupplier nanoClock) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new MembershipActor(context, timers, settings, parts, nanoClock)));
    }

    private final TimerScheduler<Command> timers;
    private final MembershipSettings settings;
    private final Parts parts;
    private final LongSupplier nanoClock;
    private final MembershipLog log;
    private final OwnTransport transport;
    private final OwnCrashPorts crashPorts;
    private final Alarm alarm;
    private final SwimRecorder effects = new SwimRecorder(new Executor());
    private final List<ActorRef<JoinReply>> joinRequests = new ArrayList<>();
    private final List<ActorRef<Done>> leaveRequests = new ArrayList<>();
    private final List<ObjLongConsumer<Swim>> pendingCalls = new ArrayList<>();
    private final OwnEntries ownEntries = new OwnEntries();
    private final List<ActorRef<GroupsActor.Command>> groupFollowers = new ArrayList<>();
    private Consumer<List<NodeId>> subjectsFollower = ignored -> {};
    private List<NodeId> subjects = List.of();
    private Stage stage = Stage.IDLE;
    private @Nullable Swim core;
    private @Nullable List<Address> seeds;
    /** The seeds of the latest join that named some while another one had begun. */
    private List<Address> laterSeeds = List.of();

    private @Nullable JoinReply outcome;
    private boolean discovering;

    /** Completed by the next look-up; null if nobody waits for one. */
    private @Nullable CompletableFuture<List<Address>> wantedSeeds;

    private Duration pauseAlone = FIRST_PAUSE_ALONE;
    private boolean viewReplaced;
    private boolean subjectsChanged;
    private long nowNanos;
    private long leaveByNanos;

    private MembershipActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            MembershipSettings settings,
            Parts parts,
            LongSupplier nanoClock) {
        super(context);
        this.timers = timers;
        this.settings = settings;
        this.parts = parts;
        this.nanoClock = nanoClock;
        this.log = new MembershipLog(context.getLog());
        this.transport = new OwnTransport(context, parts.transport());
        ActorRef<Command> self = context.getSelf();
        this.crashPorts = new OwnCrashPorts(
                parts.published(), ChannelSettings.of(context.getSystem()).crashPort(), self);
        this.alarm = new Alarm(nanoClock, settings.swim().probe().pauses(), () -> self.tell(Wake.TICK));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(FromTransport.class, message -> onTransport(message.event()))
                .onMessageEquals(Wake.TICK, () -> with((running, now) -> running.tick(now, effects)))
                .onMessage(SendData.class, this::onSendData)
                .onMessageEquals(Wake.DISCOVER, this::onDiscover)
                .onMessageEquals(Wake.REBIND, this::onRebind)
                .onMessageEquals(Wake.LEAVE, this::leaveAfterChannels)
                .onMessage(FollowSubjects.class, this::onFollowSubjects)
                .onMessage(ConnectionBroken.class, this::onConnectionBroken)
                .onMessage(Found.class, this::onFound)
                .onMessage(LookUpSeeds.class, this::onLookUpSeeds)
                .onMessage(FoundLater.class, this::onFoundLater)
                .onMessage(Join.class, join -> onJoin(null, join.replyTo()))
                .onMessage(JoinSeeds.class, join -> onJoin(join.seeds(), join.replyTo()))
                .onMessage(Leave.class, this::onLeave)
                .onMessage(Remove.class, this::onRemove)
                .onMessage(UpdateTags.class, this::onUpdateTags)
                .onMessage(UpdateEndpoint.class, this::onUpdateEndpoint)
                .onMessage(GetStats.class, this::onGetStats)
                .onMessage(Counted.class, this::onCounted)
                .onMessage(GetDetails.class, this::onGetDetails)
                .onMessage(FollowGroups.class, this::onFollowGroups)
                .onMessage(EnterGroup.class, this::onEnterGroup)
                .onMessage(ExitGroup.class, this::onExitGroup)
                .onSignal(Terminated.class, terminated -> onTransportGone())
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    /** Calls the protocol, if it exists, and then does what has become due. */
    private Behavior<Command> with(ObjLongConsumer<Swim> call) {
        Swim running = core;
        if (running == null) {
            return this;
        }
        long before = nowNanos;
        nowNanos = nanoClock.getAsLong();
        long ranNanos = Math.min(alarm.ranNanos(), nowNanos);
        if (ranNanos - before > 0) {
            running.ran(ranNanos);
        }
        call.accept(running, nowNanos);
        if (running.nextDeadlineNanos() - nowNanos <= 0) {
            running.tick(nowNanos, effects);
        }
        if (viewReplaced) {
            viewReplaced = false;
            parts.subscriptions().tell(new SubscriptionsActor.Reset(running.view()));
        }
        if (subjectsChanged) {
            subjectsChanged = false;
            crashPorts.observe(subjects, running.view());
        }
        if (stage == Stage.UP) {
            ownEntries.publish(running, nowNanos, effects, getContext().getLog());
        }
        if (stage == Stage.UP && outcome == null && !running.awaitsView()) {
            finishJoin(new Joined(running.view()));
        }
        alarm.set(nowNanos, running.nextDeadlineNanos());
        return this;
    }

    private Behavior<Command> onJoin(@Nullable List<Address> wanted, ActorRef<JoinReply> replyTo) {
        if (wanted != null && !wanted.isEmpty() && stage != Stage.IDLE && stage != Stage.OVER) {
            getContext()
                    .pipeToSelf(
                            settings.network().find(ContactPoints.of(wanted)),
                            (found, failure) -> new FoundLater(found == null ? wanted : found));
        }
        if (outcome != null) {
            answer(replyTo, outcome);
            return this;
        }
        joinRequests.add(replyTo);
        if (stage == Stage.IDLE) {
            stage = Stage.BINDING;
            transport.bind();
            discovering = wanted == null;
            lookUp(wanted == null ? parts.contactPoints() : ContactPoints.of(wanted));
        }
        return this;
    }

    private Behavior<Command> onTransport(TransportEvent event) {
        if (event instanceof TransportEvent.Received received) {
            if (received.packet().message() instanceof SwimMessage.Data data) {
                onData(received.packet().header(), data);
                return this;
            }
            return with((running, now) -> running.receive(received.from(), received.packet(), now, effects));
        } else if (event instanceof TransportEvent.Unreadable unreadable) {
            return with((running, now) ->
                    running.receiveUnreadable(unreadable.from(), unreadable.header(), unreadable.join(), now, effects));
        } else if (event instanceof TransportEvent.Bound bound) {
            onBound(bound.local());
        } else if (event instanceof TransportEvent.BindFailed failed) {
            onBindFailed(failed.reason());
        }
        return this;
    }

    private void onData(Packet.Header header, SwimMessage.Data data) {
        if (core != null
                && (core.isOfMember(header) || (Channels.countsOfNewcomer(data) && core.isOfNewcomer(header)))) {
            parts.channels().arrived(header.sender(), data);
        }
    }

    private Behavior<Command> onSendData(SendData send) {
        for (Peer peer : send.to()) {
            if (core != null) {
                core.address(new NodeId(peer.name(), peer.uid()), send.data(), transport::send);
            }
        }
        return this;
    }

    private Behavior<Command> onFollowSubjects(FollowSubjects follow) {
        subjectsFollower = follow.follower();
        subjectsFollower.accept(subjects);
        return this;
    }

    private Behavior<Command> onConnectionBroken(ConnectionBroken broken) {
        return with((running, now) -> running.connectionBroken(broken.subject(), broken.refuses(), now, effects));
    }

    private void onBound(Address local) {
        if (stage != Stage.BINDING || core != null) {
            return;
        }
        transport.bound(local);
        Address advertised = parts.identity().advertised(local.port());
        if (!parts.published().hasSelf()) {
            parts.published().self(Identity.create(parts.identity().name(advertised)));
        }
        Attributes attributes;
        try {
            attributes = crashPorts.open(local.host(), parts.identity().attributes(advertised));
        } catch (IOException e) {
            getContext().getLog().error("bind failed: {}", e.getMessage());
            over(new JoinFailed(String.valueOf(e.getMessage())));
            return;
        }
        nowNanos = nanoClock.getAsLong();
        LongSupplier seeds = Surroundings.of(getContext().getSystem()).seeds();
        Swim created = new Swim(
                settings.swim(),
                new Self(parts.published().self(), attributes),
                PacketCodec::sizeOf,
                new SeededRandom(seeds.getAsLong()),
                nowNanos);
        created.keyCookies(seeds.getAsLong(), seeds.getAsLong());
        core = created;
        Recording recording = Recording.of(getContext().getSystem());
        if (recording.isEnabled()) {
            effects.start(created, settings.swim(), recording::folder);
        }
        getContext().getLog().info("bound: member={} address={} advertised={}", created.self(), local, advertised);
        if (settings.swim().cluster().equals("default") && !Address.isLoopback(advertised.host())) {
            getContext()
                    .getLog()
                    .warn("the cluster name is the default, and other machines can reach this node: clusters with the"
                            + " same name merge when they meet: set murmuration.membership.cluster-name");
        }
        noteEndpoints();
        parts.subscriptions().tell(new SubscriptionsActor.Reset(created.view()));
        alarm.start(getContext().getSystem().scheduler());
        startJoining();
        List.copyOf(pendingCalls).forEach(this::with);
        pendingCalls.clear();
    }

    private void noteEndpoints() {
        MembershipSettings.Network network = settings.network();
        if (network.transport() == MembershipSettings.Transport.UDP) {
            parts.loopback().published("gossip", MembershipSettings.ROOT, network.bindHost(), network.advertiseHost());
        }
        parts.identity().remoting().flatMap(akka.actor.Address::getHost).ifPresent(parts.loopback()::remoting);
    }

    private void onBindFailed(String reason) {
        getContext().getLog().error("bind failed: {}", reason);
        if (core == null) {
            stage = Stage.IDLE;
            joinRequests.forEach(replyTo -> answer(replyTo, new JoinFailed(reason)));
            joinRequests.clear();
        }
    }

    private Behavior<Command> onTransportGone() {
        transport.gone();
        if (stage != Stage.OVER && stage != Stage.IDLE) {
            getContext().getLog().warn("transport stopped, binding again");
            timers.startSingleTimer(Wake.REBIND, RETRY);
        }
        return this;
    }

    private Behavior<Command> onPostStop() {
        alarm.stop();
        effects.close();
        crashPorts.close();
        return this;
    }

    private Behavior<Command> onRebind() {
        if (stage != Stage.OVER) {
            transport.bind();
        }
        return this;
    }

    private Behavior<Command> onDiscover() {
        if (stage != Stage.OVER && stage != Stage.IDLE) {
            lookUp(parts.contactPoints());
        }
        return this;
    }

    /** A request takes the place of an earlier one, which then gets no answer. */
    private Behavior<Command> onLookUpSeeds(LookUpSeeds lookUp) {
        boolean underWay = wantedSeeds != null || seeds == null;
        wantedSeeds = lookUp.found();
        if (underWay) {
            return this;
        } else if (discovering) {
            return onDiscover();
        }
        answerLookUp();
        return this;
    }

    private void answerLookUp() {
        if (wantedSeeds != null) {
            wantedSeeds.complete(allSeeds());
            wantedSeeds = null;
        }
    }

    private void lookUp(ContactPoints contacts) {
        getContext().pipeToSelf(settings.network().find(contacts), Found::new);
    }

    private Behavior<Command> onFound(Found found) {
        if (found.seeds() == null) {
            getContext().getLog().warn("discovery failed, retrying: {}", String.valueOf(found.failure()));
            timers.startSingleTimer(
                    Wake.DISCOVER, seeds == null ? RETRY : settings.discovery().interval());
            return this;
        }
        seeds = found.seeds();
        if (discovering) {
            timers.startSingleTimer(Wake.DISCOVER, untilNextLookUp());
        }
        return useSeeds();
    }

    private Behavior<Command> onFoundLater(FoundLater found) {
        laterSeeds = found.seeds();
        return seeds == null ? this : useSeeds();
    }

    private Behavior<Command> useSeeds() {
        List<Address> all = allSeeds();
        log.seeds(all);
        answerLookUp();
        parts.loopback().seeds(all);
        if (stage == Stage.BINDING) {
            startJoining();
        } else if (core != null) {
            core.seeds(all);
            noteSeeds();
        }
        return this;
    }

    private List<Address> allSeeds() {
        List<Address> all = new ArrayList<>(seeds == null ? List.of() : seeds);
        laterSeeds.stream().filter(seed -> !all.contains(seed)).forEach(all::add);
        return all;
    }

    /**
     * Returns the pause before the names of the seeds are looked up again: the usual interval, or
     * while this node hears from nobody one second, then two, and so on.
     */
    private Duration untilNextLookUp() {
        Duration most = settings.discovery().interval();
        boolean alone =
                core == null || core.view().isolated() || core.view().live().size() <= 1;
        pauseAlone = alone ? pauseAlone.multipliedBy(2) : FIRST_PAUSE_ALONE;
        if (pauseAlone.compareTo(most) > 0) {
            pauseAlone = most;
        }
        return alone ? pauseAlone : most;
    }

    /** Starts to join when both this node's address and the seeds are known. */
    private void startJoining() {
        if (core != null && seeds != null) {
            List<Address> known = allSeeds();
            stage = Stage.JOINING;
            noteSeeds();
            with((running, now) -> running.join(known, now, effects));
        }
    }

    /** A configured name that has no address yet counts as a seed, too. */
    private void noteSeeds() {
        Address own = core == null
                ? null
                : core.view().member(core.self().name()).map(Member::address).orElse(null);
        boolean others = allSeeds().stream().anyMatch(seed -> own == null || !seed.isSameAs(own))
                || (discovering && Set.copyOf(settings.discovery().seeds()).size() > 1);
        parts.published().seeds(others ? PublishedView.Seeds.OTHERS : PublishedView.Seeds.NONE);
    }

    private void finishJoin(JoinReply reply) {
        outcome = reply;
        joinRequests.forEach(replyTo -> answer(replyTo, reply));
        joinRequests.clear();
    }

    /**
     * Sends the reply through the subscriptions actor, so that {@code view()} already shows the
     * change when the reply arrives.
     */
    private <T> void answer(ActorRef<T> replyTo, T reply) {
        parts.subscriptions().tell(new SubscriptionsActor.Forward<>(replyTo, reply));
    }

    private Behavior<Command> onLeave(Leave leave) {
        leaveRequests.add(leave.replyTo());
        if (core == null || stage == Stage.OVER) {
            over(new JoinFailed("this node has left: to come back, start a new actor system"));
            return this;
        } else if (leaveRequests.size() > 1) {
            return this;
        }
        leaveByNanos =
                nanoClock.getAsLong() + settings.swim().upkeep().leaveTimeout().toNanos();
        parts.channels().prepareToLeave();
        return leaveAfterChannels();
    }

    /** Members ignore the data of a node that has left, so the channels finish first. */
    private Behavior<Command> leaveAfterChannels() {
        List<Channels.Kind> unfinished = stage == Stage.UP ? parts.channels().unfinished() : List.of();
        if (!unfinished.isEmpty()) {
            if (nanoClock.getAsLong() - leaveByNanos < 0) {
                timers.startSingleTimer(Wake.LEAVE, LEAVE_CHECK);
                return this;
            }
            getContext()
                    .getLog()
                    .warn(
                            "last messages or writes may be lost, since this node leaves before they are sent:"
                                    + " of={} advice=raise murmuration.membership.leave.timeout",
                            unfinished);
        }
        return with((running, now) -> running.leave(now, effects));
    }

    /** Ends the membership of this node. It cannot join again. */
    private void over(JoinReply why) {
        stage = Stage.OVER;
        if (outcome == null || outcome instanceof Joined) {
            finishJoin(why);
        }
        timers.cancelAll();
        alarm.stop();
        transport.close();
        crashPorts.close();
        effects.observes(List.of());
        leaveRequests.forEach(replyTo -> answer(replyTo, Done.getInstance()));
        leaveRequests.clear();
    }

    private Behavior<Command> onUpdateTags(UpdateTags update) {
        return change(update.replyTo(), null, (running, now) -> running.updateTags(update.tags(), now, effects));
    }

    private Behavior<Command> onRemove(Remove remove) {
        return change(remove.replyTo(), remove.name(), (running, now) -> running.remove(remove.name(), now, effects));
    }

    private Behavior<Command> onUpdateEndpoint(UpdateEndpoint update) {
        return change(
                update.replyTo(),
                null,
                (running, now) -> running.updateEndpoint(update.purpose(), update.where(), now, effects));
    }

    /**
     * Makes a change as soon as the protocol exists. Replies with the member {@code name}, or with
     * this node if it is null.
     */
    private Behavior<Command> change(
            ActorRef<StatusReply<Member>> replyTo, @Nullable String name, ObjLongConsumer<Swim> change) {
        ObjLongConsumer<Swim> answered = (running, now) -> {
            try {
                change.accept(running, now);
                answer(
                        replyTo,
                        StatusReply.success(running.view()
                                .byName()
                                .get(name == null ? running.self().name() : name)));
            } catch (IllegalArgumentException e) {
                replyTo.tell(StatusReply.error(String.valueOf(e.getMessage())));
            }
        };
        if (stage == Stage.OVER) {
            replyTo.tell(StatusReply.error("this node is no longer a member of the cluster"));
        } else if (core != null) {
            return with(answered);
        } else if (pendingCalls.size() >= MAX_WAITING) {
            replyTo.tell(StatusReply.error(
                    "too many changes wait for this node to join (limit " + MAX_WAITING + "): call join() first"));
        } else {
            pendingCalls.add(answered);
        }
        return this;
    }

    private Behavior<Command> onGetStats(GetStats get) {
        transport.count(get);
        return this;
    }

    private Behavior<Command> onCounted(Counted counted) {
        counted.get().replyTo().tell(NodeReport.stats(core, nanoClock.getAsLong(), counted.counters()));
        return this;
    }

    private Behavior<Command> onGetDetails(GetDetails get) {
        get.replyTo().tell(NodeReport.details(core, nanoClock.getAsLong()));
        return this;
    }

    private Behavior<Command> onFollowGroups(FollowGroups follow) {
        groupFollowers.add(follow.follower());
        if (core != null) {
            core.groups().forEach(entry -> follow.follower().tell(new GroupsActor.Changed(entry, true)));
        }
        return this;
    }

    private Behavior<Command> onEnterGroup(EnterGroup enter) {
        ownEntries.add(enter);
        return with((running, now) -> {});
    }

    private Behavior<Command> onExitGroup(ExitGroup exit) {
        if (core == null) {
            ownEntries.forget(exit.handle());
        }
        return with((running, now) -> ownEntries.end(exit.handle(), running, now, effects));
    }

    private final class Executor implements Effects {

        @Override
        public void send(Address to, Packet packet) {
            transport.send(to, packet);
        }

        @Override
        public void publish(MembershipEvent event) {
            log.event(event);
            parts.published().happened(event);
            parts.subscriptions().tell(new SubscriptionsActor.Publish(event));
        }

        @Override
        public void publishGroup(GroupChange change) {
            Rumour.GroupEntry entry = change.entry();
            groupFollowers.forEach(follower -> follower.tell(new GroupsActor.Changed(entry, change.present())));
        }

        @Override
        public void up() {
            stage = Stage.UP;
            getContext().getLog().info("up: member={}", parts.published().self());
        }

        @Override
        public void refused(Address by, RefuseReason reason, String detail) {
            String both = switch (reason) {
                case OTHER_CLUSTER ->
                    detail + ", but this node is configured to join '"
                            + settings.swim().cluster() + "' (murmuration.membership.cluster-name)";
                case NAME_IN_USE -> detail + ": set another murmuration.membership.name";
                default -> detail;
            };
            getContext().getLog().error("join of this node refused: by={} reason={} detail={}", by, reason, both);
            over(new JoinRefused(reason, by, both));
        }

        @Override
        public void renewUid(NodeId id) {
            getContext().getLog().info("uid replaced: the cluster knew a newer process of this name: member={}", id);
            parts.published().self(id);
            viewReplaced = true;
        }

        @Override
        public void superseded(NodeId by) {
            over(new JoinFailed("a newer process uses this node's name: " + by + ": give each node its own name"));
        }

        @Override
        public void left(int acknowledged) {
            getContext()
                    .getLog()
                    .info("left: member={} acknowledged={}", parts.published().self(), acknowledged);
            over(new JoinFailed("this node has left: to come back, start a new actor system"));
        }

        @Override
        public void unanswered(Address address) {
            transport.lookUpAgain(address.host());
        }

        @Override
        public void observes(List<NodeId> changed) {
            subjects = changed;
            subjectsFollower.accept(changed);
            subjectsChanged = true;
        }

        @Override
        public void note(Note note) {
            log.note(note, nowNanos);
            if (note instanceof Note.SeedsSilent
                    && settings.network().transport() == MembershipSettings.Transport.ARTERY) {
                log.seedsMayBeOfOtherVariant();
            }
        }
    }
}
