package io.murmuration.consensus.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.transport.ArteryTransport;
import io.murmuration.consensus.transport.SocketTransport;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.NodeId;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of all callers on this node. Has one {@link ClientCore} for each group, and
 * one transport for all. Contains no protocol rules.
 *
 * <p>Runs on the thread that serves its sockets. Callers' futures are completed there, too.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {

    public sealed interface Command
            permits Call,
                    Watch,
                    Cancel,
                    RequestProgress,
                    Endpoints,
                    Identify,
                    RunsAs,
                    ObservePorts,
                    OpenSession,
                    Run,
                    AsUser,
                    Forget,
                    Detach,
                    Answers,
                    Lost,
                    Release,
                    Drop,
                    Take,
                    Tick,
                    Observe,
                    LostMajority,
                    Waiting {}

    /** Starts a request with a deadline at a core, and returns its id. */
    @FunctionalInterface
    public interface Ask {

        long on(ClientCore core, long deadlineNanos, long nowNanos);
    }

    /** A request to a group. The future is completed on the actor's thread. */
    public record Call(long group, Ask ask, long withinNanos, CompletableFuture<Response> answer) implements Command {}

    /**
     * Opens a session. Its handle receives each change of the session's state.
     *
     * @param endsOnCrash whether it ends when this node's port refuses, whatever the settings say
     */
    public record OpenSession(
            long group, long ttlMillis, boolean endsOnCrash, long deadlineNanos, CompletableFuture<Session> answer)
            implements Command {

        public OpenSession(long group, long ttlMillis, long deadlineNanos, CompletableFuture<Session> answer) {
            this(group, ttlMillis, false, deadlineNanos, answer);
        }
    }

    /** Starts a watch. */
    public record Watch(long group, WatchSpec spec, WatchHandle handle, boolean atLeader) implements Command {}

    /** Ends a watch. */
    public record Cancel(long group, WatchHandle handle) implements Command {}

    /** See {@link WatchHandle#requestProgress}. */
    public record RequestProgress(long group, WatchHandle handle, long revision) implements Command {}

    /** Runs {@code work} on the actor's thread, where futures are completed and watchers called. */
    public record Run(Runnable work) implements Command {}

    /** Does the same with the rights of a user, who has sessions of his own. */
    public record AsUser(Caller caller, Command command) implements Command {}

    /** Ends the sessions of a user, who has made no requests for a while. */
    public record Forget() implements Command {}

    /**
     * Leaves the end of a session to the caller: {@link Release} spares it.
     *
     * @param client a new one that outlasts this node, which the caller must close; empty if the
     *     transport is that of a test
     */
    public record Detach(long group, long session, CompletableFuture<Optional<DetachedClient>> client)
            implements Command {}

    /** Updates the endpoints of replicas. */
    public record Endpoints(List<String> known) implements Command {}

    /** Says what this node waits for before it takes part in a cluster; empty = nothing. */
    public record Waiting(String why) implements Command {}

    /** Says which voters of a group are gone, and what repairs that; empty = a majority answers. */
    public record LostMajority(long group, String text) implements Command {}

    /** Sets the cluster of this node. If it had another one, the sessions there are lost. */
    public record Identify(long clusterId) implements Command {}

    /** Sets the process that owns the sessions of this node. */
    public record RunsAs(long process) implements Command {}

    /** See {@link Transport#observe}. */
    public record ObservePorts(Map<NodeId, String> processes, Transport.Observer observer) implements Command {}

    /** Responses from an endpoint. */
    record Answers(String endpoint, List<Packet> packets) implements Command {}

    /** An endpoint cannot be reached. */
    record Lost(String endpoint, boolean refused, String why) implements Command {}

    /**
     * Rejects new requests and ends all sessions of this node, because it shuts down.
     *
     * @param within deadline for the answers
     */
    public record Release(Duration within, ActorRef<Released> replyTo) implements Command {}

    /** How many sessions were ended, of how many. */
    public record Released(long done, long all) {}

    /** Fails all pending requests, because the node shuts down. */
    public record Drop() implements Command {}

    /**
     * Requests what this client has counted.
     *
     * @param names of groups, by their ids
     */
    public record Observe(Map<Long, String> names, CompletableFuture<ClientCounts.Figures> figures)
            implements Command {}

    /** The inbox has new commands. */
    enum Take implements Command {
        INSTANCE
    }

    enum Tick implements Command {
        INSTANCE
    }

    /**
     * Commands taken at once. The same as the dispatcher's throughput, so that sockets are served
     * in between.
     */
    private static final int MAX_TAKEN = 256;

    /** A request of a user has the number of the user's group above these bits of its id. */
    private static final int NUMBER_SHIFT = 40;

    private static final Duration FORGETTING = Duration.ofSeconds(10);
    private static final long TICK_NANOS = Duration.ofMillis(10).toNanos();
    private static final long NEVER_NANOS = Duration.ofDays(1).toNanos();

    public static Behavior<Command> create(ClientSettings settings, Premises environment, ClientInbox inbox) {
        return Behaviors.setup(context -> {
            HeldThread.watch(context.getSystem());
            return Behaviors.withTimers(timers -> new ClientActor(context, timers, settings, environment, inbox));
        });
    }

    private final TimerScheduler<Command> timers;
    private final ClientSettings settings;
    private final Surroundings runtime;
    private final Transport transport;
    private final ClientInbox inbox;
    private final Map<Long, Group> groups = new TreeMap<>();
    private final ClientCounts counts = new ClientCounts();

    /** The same for requests with the rights of users, in the order of their first requests. */
    private final Map<Caller, Map<Long, Group>> ofUsers = new LinkedHashMap<>();

    /** All groups of {@link #ofUsers} by their numbers, which are part of the ids of requests. */
    private final Map<Long, Group> byNumber = new TreeMap<>();

    private long lastNumber;

    /** The user whose command is handled; null for one of this node. */
    private @Nullable Caller acting;

    private List<String> endpoints = List.of();
    private String waiting = "";
    private LostMajority lostMajority = new LostMajority(0, "");
    private long clusterId;
    private long process;
    private long spared;
    private boolean stopping;
    private long nextTickNanos;

    private ClientActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ClientSettings settings,
            Premises environment,
            ClientInbox inbox) {
        super(context);
        this.timers = timers;
        this.settings = settings;
        this.inbox = inbox;
        runtime = Surroundings.of(context.getSystem());
        transport = environment.dialling(context.getExecutionContext(), new Arrivals(context.getSelf()));
        nextTickNanos = runtime.nowNanos() + NEVER_NANOS;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, take -> onTake())
                .onMessage(Call.class, this::onCall)
                .onMessage(Answers.class, this::onAnswers)
                .onMessage(Lost.class, this::onLost)
                .onMessage(OpenSession.class, this::onOpenSession)
                .onMessage(Run.class, this::onRun)
                .onMessage(Watch.class, this::onWatch)
                .onMessage(Cancel.class, this::onCancel)
                .onMessage(Endpoints.class, this::onEndpoints)
                .onMessage(Identify.class, this::onIdentify)
                .onMessage(RunsAs.class, this::onRunsAs)
                .onMessage(ObservePorts.class, this::onObservePorts)
                .onMessage(Waiting.class, this::onWaiting)
                .onMessage(LostMajority.class, this::onLostMajority)
                .onMessage(Release.class, this::onRelease)
                .onMessage(Drop.class, this::onDrop)
                .onMessage(Tick.class, tick -> onTick())
                .onMessage(Observe.class, this::onObserve)
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Command> onTake() {
        inbox.take(MAX_TAKEN, this::taken);
        return this;
    }

    private void taken(Command command) {
        switch (command) {
            case Call call -> onCall(call);
            case Run run -> onRun(run);
            case OpenSession open -> onOpenSession(open);
            case Watch watch -> onWatch(watch);
            case Cancel cancel -> onCancel(cancel);
            case RequestProgress request -> group(request.group()).requestProgress(request, runtime.nowNanos());
            case AsUser as -> {
                acting = as.caller();
                taken(as.command());
                acting = null;
            }
            case Forget _ -> forget();
            case Detach detach -> detach(detach);
            default -> throw new IllegalArgumentException("unexpected command of a caller: " + command);
        }
    }

    private void detach(Detach detach) {
        spared = detach.session();
        DetachedClient.Network network;
        if (transport instanceof SocketTransport sockets) {
            network = receiver -> SocketTransport.dialling(sockets.settings(), receiver);
        } else if (transport instanceof ArteryTransport) {
            network = new DetachedRemoting(getContext().getSystem());
        } else {
            detach.client().complete(Optional.empty());
            return;
        }
        DetachedClient.Origin origin = new DetachedClient.Origin(
                settings,
                network,
                detach.group(),
                clusterId,
                endpoints,
                runtime.seeds().getAsLong());
        try {
            detach.client().complete(Optional.of(DetachedClient.start(origin)));
        } catch (UncheckedIOException noSelector) {
            detach.client().completeExceptionally(noSelector);
        }
    }

    private Behavior<Command> onCall(Call call) {
        if (stopping) {
            call.answer().completeExceptionally(stopping());
        } else {
            try {
                group(call.group()).call(call, runtime.nowNanos());
            } catch (RuntimeException wrong) {
                // A mistake of one caller must not stop this actor for all others.
                call.answer().completeExceptionally(wrong);
            }
        }
        return this;
    }

    static CoordinationException stopping() {
        return CoordinationException.refused(
                Reason.UNAVAILABLE, "this node is shutting down: no new requests are sent");
    }

    private Behavior<Command> onOpenSession(OpenSession open) {
        if (stopping) {
            open.answer().completeExceptionally(stopping());
        } else {
            group(open.group()).openSession(open, runtime.nowNanos());
        }
        return this;
    }

    private Behavior<Command> onRun(Run run) {
        ListenerCalls.run(run.work(), "work on the client's thread");
        return this;
    }

    private Behavior<Command> onWatch(Watch watch) {
        if (stopping) {
            watch.handle().hear(List.of(new WatchEvent.Ended("this node is shutting down")));
        } else {
            try {
                group(watch.group()).watch(watch, runtime.nowNanos());
            } catch (RuntimeException wrong) {
                watch.handle().hear(List.of(new WatchEvent.Ended(wrong.toString())));
            }
        }
        return this;
    }

    private Behavior<Command> onCancel(Cancel cancel) {
        group(cancel.group()).cancel(cancel.handle(), runtime.nowNanos());
        return this;
    }

    private Group group(long id) {
        tickSoon();
        Caller caller = acting;
        Map<Long, Group> known = caller == null ? groups : ofUsers.computeIfAbsent(caller, first -> new TreeMap<>());
        Group group = known.get(id);
        if (group == null) {
            long number = caller == null ? 0 : ++lastNumber;
            group = new Group(id, caller, number);
            known.put(id, group);
            if (number > 0) {
                byNumber.put(number, group);
            }
        }
        return group;
    }

    /** Ends the sessions of the acting user. */
    private void forget() {
        Caller caller = acting;
        Map<Long, Group> known = caller == null ? null : ofUsers.remove(caller);
        if (known == null) {
            return;
        }
        tickSoon();
        long now = runtime.nowNanos();
        for (Group group : known.values()) {
            CompletionStage<Void> all = CompletableFuture.allOf(
                    group.release(FORGETTING.toNanos(), now).toArray(CompletableFuture[]::new));
            all.whenComplete((done, failure) -> byNumber.remove(group.number));
        }
    }

    private List<Group> all() {
        if (byNumber.isEmpty()) {
            return List.copyOf(groups.values());
        }
        List<Group> all = new ArrayList<>(groups.values());
        all.addAll(byNumber.values());
        return List.copyOf(all);
    }

    private Behavior<Command> onEndpoints(Endpoints changed) {
        tickSoon();
        endpoints = changed.known();
        DetachedClient.offer(clusterId, endpoints);
        long now = runtime.nowNanos();
        all().forEach(group -> group.core.endpoints(endpoints, now));
        return this;
    }

    private Behavior<Command> onWaiting(Waiting changed) {
        waiting = changed.why();
        all().forEach(group -> group.core.waiting(waiting));
        return this;
    }

    private Behavior<Command> onLostMajority(LostMajority changed) {
        lostMajority = changed;
        all().forEach(Group::explain);
        return this;
    }

    private Behavior<Command> onIdentify(Identify identify) {
        long former = clusterId;
        clusterId = identify.clusterId();
        transport.identify(clusterId);
        if (former != 0 && former != clusterId) {
            tickSoon();
            long now = runtime.nowNanos();
            all().forEach(group -> group.core.clusterChanged(now));
        }
        return this;
    }

    private Behavior<Command> onRunsAs(RunsAs runs) {
        process = runs.process();
        return this;
    }

    private Behavior<Command> onObservePorts(ObservePorts observe) {
        transport.observe(observe.processes(), observe.observer());
        return this;
    }

    /** Adds this process to a request for a session: it may have been unknown at the call. */
    private Request withOwner(Request request) {
        return request instanceof Request.OpenSession open && open.owner() != null
                ? open.ownedBy(
                        process == 0
                                ? null
                                : new SessionOwner(process, open.owner().endsOnCrash()))
                : request;
    }

    private Behavior<Command> onRelease(Release release) {
        tickSoon();
        stopping = true;
        long now = runtime.nowNanos();
        long within = release.within().toNanos();
        List<CompletableFuture<Response>> answers = new ArrayList<>();
        all().forEach(group -> answers.addAll(group.release(within, now)));
        CompletionStage<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        all.whenComplete((done, failure) -> {
            long ended = answers.stream()
                    .filter(each -> !each.isCompletedExceptionally())
                    .count();
            release.replyTo().tell(new Released(ended, answers.size()));
        });
        return this;
    }

    private Behavior<Command> onDrop(Drop drop) {
        stopping = true;
        all().forEach(group -> group.failAll(stopping()));
        // Before this node's own replicas close their side, which would be logged as a failure.
        transport.close();
        return this;
    }

    private Behavior<Command> onObserve(Observe observe) {
        observe.figures().complete(counts.figures(observe.names(), transport.connectionsLost()));
        return this;
    }

    private Behavior<Command> onTick() {
        long now = runtime.nowNanos();
        long idle = NEVER_NANOS;
        for (Group group : all()) {
            group.core.tick(now);
            group.settle(now);
            idle = Math.min(idle, group.core.idleNanos(now));
        }
        nextTickNanos = now + NEVER_NANOS;
        tickWithin(Math.max(idle, TICK_NANOS), now);
        return this;
    }

    /** Makes sure that the cores notice soon what follows from a message. */
    private void tickSoon() {
        tickWithin(TICK_NANOS, runtime.nowNanos());
    }

    private void tickWithin(long nanos, long now) {
        if (nextTickNanos - (now + nanos) > 0) {
            nextTickNanos = now + nanos;
            timers.startSingleTimer(Tick.INSTANCE, Duration.ofNanos(nanos));
        }
    }

    private Behavior<Command> onPostStop() {
        all().forEach(group -> group.failAll(stopping()));
        inbox.close();
        transport.close();
        return this;
    }

    private Behavior<Command> onAnswers(Answers answers) {
        tickSoon();
        long now = runtime.nowNanos();
        List<Packet> packets = answers.packets();
        for (int i = 0; i < packets.size(); i++) {
            if (packets.get(i) instanceof Packet.Answer answer) {
                if (answer.response() instanceof Response.Watched watched
                        && !watched.others().isEmpty()) {
                    // The watches may be those of several users.
                    watched.split(one -> answered(answers.endpoint(), answer.group(), one, now));
                } else {
                    answered(answers.endpoint(), answer.group(), answer.response(), now);
                }
            }
        }
        return this;
    }

    private void answered(String endpoint, long id, Response response, long now) {
        long number = response.id() >>> NUMBER_SHIFT;
        Group group = number == 0 ? groups.get(id) : byNumber.get(number);
        if (group != null) {
            group.core.response(endpoint, response, now);
            group.settle(now);
        }
    }

    private Behavior<Command> onLost(Lost lost) {
        tickSoon();
        long now = runtime.nowNanos();
        boolean foreign = Handshake.isOfWrongCluster(lost.why());
        for (Group group : all()) {
            if (foreign) {
                group.core.foreign(lost.endpoint(), lost.why());
            }
            group.core.portRefuses(lost.endpoint(), lost.refused());
            // The endpoint may have executed the requests before its process ended.
            group.core.lost(lost.endpoint(), false, lost.why(), now);
        }
        return this;
    }

    /** Passes received packets to the actor. */
    private record Arrivals(ActorRef<Command> self) implements Transport.Receiver {

        @Override
        public void received(long connection, List<Packet> packets) {
            // A client accepts no connections.
        }

        @Override
        public void answered(String endpoint, List<Packet> packets) {
            self.tell(new Answers(endpoint, packets));
        }

        @Override
        public void closed(long connection) {
            // A client accepts no connections.
        }

        @Override
        public void unreachable(String endpoint, boolean refused, String why) {
            self.tell(new Lost(endpoint, refused, why));
        }
    }

    /** Requests, sessions and watches of this node at one group, with the core that serves them. */
    private final class Group implements ClientEffects {

        private final long id;
        private final @Nullable Caller caller;
        private final long number;
        private final Consumer<Command> client;
        private final ClientCore core;
        private final Map<Long, CompletableFuture<Response>> calls = new HashMap<>();
        private final Map<Long, Session> sessions = new HashMap<>();
        private final Map<Long, WatchHandle> watches = new HashMap<>();
        private final ArrayDeque<Delivered> delivered = new ArrayDeque<>();

        /** Future of the request that is being started, until its id is known. */
        private CompletableFuture<Response> starting = new CompletableFuture<>();

        /** @param number different for each group of a user; 0 for those of this node */
        Group(long id, @Nullable Caller caller, long number) {
            this.id = id;
            this.caller = caller;
            this.number = number;
            client = caller == null ? inbox : inbox.as(caller);
            core = new ClientCore(
                    settings, this, runtime.seeds().getAsLong() ^ id, runtime.nowNanos(), number << NUMBER_SHIFT);
            core.endpoints(endpoints, runtime.nowNanos());
            core.waiting(waiting);
            explain();
        }

        private void explain() {
            core.lostMajority(lostMajority.group() == id ? lostMajority.text() : "");
        }

        private record Delivered(long watch, long revision) {}

        /**
         * Reports delivered events to the core, which must not be called while it calls this
         * object.
         */
        void settle(long now) {
            for (Delivered each = delivered.poll(); each != null; each = delivered.poll()) {
                core.watchTaken(each.watch, each.revision, now);
            }
        }

        void call(Call call, long now) {
            CompletableFuture<Response> answer = call.answer();
            starting = answer;
            long number = call.ask().on(core, now + call.withinNanos(), now);
            if (!answer.isDone()) {
                calls.put(number, answer);
            }
        }

        void openSession(OpenSession open, long now) {
            CompletableFuture<Response> answer = new CompletableFuture<>();
            starting = answer;
            SessionOwner owner =
                    caller != null ? null : new SessionOwner(0, open.endsOnCrash() || settings.endsSessionsOnCrash());
            ClientCore.Opening opening = core.openSession(open.ttlMillis(), owner, now + open.deadlineNanos(), now);
            Session handle = new Session(
                    id, opening.session(), Duration.ofMillis(open.ttlMillis()), client, runtime.nanoClock());
            sessions.put(opening.session(), handle);
            if (!answer.isDone()) {
                calls.put(opening.call(), answer);
            }
            opened(answer, handle, open.answer());
        }

        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        private void opened(CompletableFuture<Response> answer, Session handle, CompletableFuture<Session> caller) {
            CompletableFuture<Response> told = answer.whenComplete((done, failure) -> {
                if (failure != null) {
                    sessions.remove(handle.id());
                    caller.completeExceptionally(failure);
                } else {
                    handle.confirmed(core.validUntil(handle.id()));
                    if (!caller.complete(handle)) {
                        // The caller no longer waits, so it will not close the session.
                        handle.close();
                    }
                }
            });
            assert told != answer;
        }

        /**
         * Ends all sessions but the spared one. Each future is completed when a session has ended,
         * or the request for that has failed.
         */
        List<CompletableFuture<Response>> release(long within, long now) {
            List<CompletableFuture<Response>> answers = new ArrayList<>();
            for (long session : core.sessions()) {
                if (session == spared) {
                    continue;
                }
                CompletableFuture<Response> answer = new CompletableFuture<>();
                call(
                        new Call(
                                id,
                                (client, deadline, at) -> client.closeSession(session, deadline, at),
                                within,
                                answer),
                        now);
                answers.add(answer);
            }
            return answers;
        }

        void watch(Watch watch, long now) {
            long number = watch.atLeader() ? core.watchAtLeader(watch.spec(), now) : core.watch(watch.spec(), now);
            watch.handle().opened(number);
            watches.put(number, watch.handle());
        }

        void cancel(WatchHandle handle, long now) {
            if (watches.remove(handle.id(), handle)) {
                core.cancelWatch(handle.id(), now);
            }
        }

        void requestProgress(RequestProgress request, long now) {
            if (watches.get(request.handle().id()) == request.handle()) {
                core.requestProgress(request.handle().id(), request.revision(), now);
            }
        }

        void failAll(CoordinationException why) {
            List<CompletableFuture<Response>> waiting = List.copyOf(calls.values());
            calls.clear();
            waiting.forEach(each -> each.completeExceptionally(
                    new CoordinationException(Outcome.UNKNOWN, why.reason(), String.valueOf(why.getMessage()), 0)));
            sessions.values().forEach(each -> each.changed(SessionState.LOST));
            sessions.clear();
            List<WatchHandle> open = List.copyOf(watches.values());
            watches.clear();
            open.forEach(each -> each.hear(List.of(new WatchEvent.Ended(String.valueOf(why.getMessage())))));
        }

        @Override
        public void send(String endpoint, Request request) {
            transport.send(
                    endpoint,
                    new Packet.Ask(id, caller == null ? withOwner(request) : new Request.AsUser(caller, request)));
        }

        @Override
        public void completed(long call, Response response) {
            CompletableFuture<Response> answer = calls.remove(call);
            (answer == null ? starting : answer).complete(response);
        }

        @Override
        public void failed(long call, CoordinationException why) {
            CompletableFuture<Response> answer = calls.remove(call);
            (answer == null ? starting : answer).completeExceptionally(why);
        }

        @Override
        public void commandOver(Outcome outcome, long nanos) {
            counts.commandOver(id, outcome, nanos);
        }

        @Override
        public void session(long session, SessionState state) {
            Session handle = sessions.get(session);
            if (handle != null) {
                if (state == SessionState.LOST) {
                    counts.sessionLost();
                    sessions.remove(session);
                }
                handle.confirmed(core.validUntil(session));
                handle.changed(state);
            }
        }

        @Override
        public void renewed(long session, long validUntilNanos) {
            Session handle = sessions.get(session);
            if (handle != null) {
                handle.confirmed(validUntilNanos);
            }
        }

        @Override
        public void watched(long watch, List<WatchEvent> events) {
            WatchHandle handle = watches.get(watch);
            if (handle == null) {
                return;
            }
            handle.hear(events);
            WatchEvent last = events.get(events.size() - 1);
            if (last instanceof WatchEvent.Changed changed) {
                delivered.add(new Delivered(watch, changed.revision()));
            } else if (last instanceof WatchEvent.Progress progress) {
                // Changes may precede it: a replica reports no more than was acknowledged.
                delivered.add(new Delivered(watch, progress.revision()));
            } else {
                watches.remove(watch);
            }
        }
    }
}
