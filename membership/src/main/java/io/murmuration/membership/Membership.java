package io.murmuration.membership;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.ExtensionSetup;
import akka.actor.typed.javadsl.AskPattern;
import akka.annotation.InternalApi;
import akka.japi.function.Function;
import akka.pattern.StatusReply;
import io.murmuration.membership.discovery.ContactPoints;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.internal.jackson.AddedModules;
import io.murmuration.membership.internal.variant.Variant;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Binding;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The cluster membership of this node: join, leave, and the view of all members. There is one for
 * each actor system. Thread-safe. No packet is sent and no socket is opened before {@code join}.
 * A node that is used for five seconds without it logs a warning.
 *
 * <p>Code without actors uses the futures and {@link #listen}. Actors can use {@link #manager} and
 * {@link #subscriptions}, which offer the same as messages. A future fails with {@link
 * TimeoutException} if the actor system is shutting down.
 */
public final class Membership implements Extension {

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(5);

    private final ActorSystem<?> system;
    private final MembershipSettings settings;
    private final MembershipNode node;
    private final Groups groups;
    private final SharedState shared;
    private final Clocks clocks;
    private volatile @Nullable LocalTopics topics;

    private Membership(ActorSystem<?> system, MembershipSettings settings, MembershipNode node) {
        AddedModules.addTo(system);
        this.system = system;
        this.settings = settings;
        this.node = node;
        this.groups = new Groups(system, node.groups(), node.published());
        this.shared = new SharedState(node.channels(), settings.swim().silence().ceiling());
        this.clocks = new Clocks(node.channels());
        node.channels().startWith(Channels.Kind.TOPICS, this::topics);
    }

    /**
     * Returns the membership of {@code system}. It is created on first use from {@code
     * murmuration.membership} in the configuration of {@code system}.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown; the message names the
     *     key, its value and what is allowed
     */
    public static Membership get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /**
     * Returns a setup with which {@link #get} uses {@code settings} and {@code contactPoints}
     * instead of the configuration. Pass it to the actor system when you create it.
     */
    public static ExtensionSetup<Membership> setup(MembershipSettings settings, ContactPoints contactPoints) {
        return new Setup(
                system -> new Membership(system, settings, MembershipNode.start(system, settings, contactPoints)));
    }

    /** The same, with {@code manager} instead of {@code MembershipActor}. */
    static ExtensionSetup<Membership> setup(
            MembershipSettings settings,
            java.util.function.Function<MembershipActor.Parts, Behavior<MembershipActor.Command>> manager) {
        return new Setup(system -> new Membership(
                system, settings, MembershipNode.start(system, settings, ContactPoints.of(List.of()), manager)));
    }

    /**
     * Returns the current view. It is never ahead of what subscribers have been sent. Before {@code
     * join} it has no members.
     */
    public MembershipView view() {
        return node.view();
    }

    /**
     * Returns this node's identity.
     *
     * @throws IllegalStateException if the node has no configured name and its name depends on a
     *     port that {@code join} has not bound yet
     */
    public NodeId self() {
        return node.self();
    }

    /** Returns the settings of this node. */
    public MembershipSettings settings() {
        return settings;
    }

    /**
     * Joins the cluster whose contact points the configured discovery finds.
     *
     * @see #join(List)
     */
    public CompletionStage<MembershipView> join() {
        return joined(MembershipCommand.Join::new);
    }

    /**
     * Joins the cluster that {@code seeds} belong to. If no seed answers within {@code join.grace},
     * or if there are none, the node starts a cluster of its own. It keeps contacting the seeds,
     * and the clusters merge when one answers. A second call returns the result of the first;
     * its seeds are contacted, too.
     *
     * @return completes when this node is a member and has the view of the seed that answered, or
     *     has waited 4 s for a part of it; fails with {@link JoinRefusedException} if a
     *     member refuses this node, with {@link IllegalStateException} if the node cannot start
     *     (the message says what to do), and with {@link TimeoutException} after 5 minutes without
     *     a result, for example while discovery fails; the node then keeps trying to join
     */
    public CompletionStage<MembershipView> join(List<Address> seeds) {
        List<Address> copy = List.copyOf(seeds);
        return joined(replyTo -> new MembershipCommand.JoinSeeds(copy, replyTo));
    }

    /**
     * Leaves the cluster and closes the socket. Other members see this node as left, not as failed.
     * To join again, start a new actor system. Coordinated shutdown calls this method in the phase
     * {@code cluster-leave}.
     *
     * <p>First the node sends its queued messages of topics and hands its shared state to another
     * member, for at most {@code leave.timeout}.
     *
     * @return completes when other members have acknowledged, or after that time again
     */
    public CompletionStage<Done> leave() {
        Duration timeout =
                settings.swim().upkeep().leaveTimeout().multipliedBy(2).plus(ASK_TIMEOUT);
        return offActor(AskPattern.ask(node.manager(), MembershipCommand.Leave::new, timeout, system.scheduler()));
    }

    /**
     * Publishes new tags. Before {@code join}, the change waits until this node joins. If that
     * takes longer than 10 s, the future fails with {@link TimeoutException}, but the tags are
     * still published when this node joins.
     */
    public CompletionStage<Member> updateTags(Tags tags) {
        return askWithStatus(replyTo -> new MembershipCommand.UpdateTags(tags, replyTo));
    }

    /**
     * Publishes another endpoint of this node, such as {@code http}. Before {@code join} it waits
     * like {@link #updateTags}. Fails if all endpoints together take too many bytes.
     */
    public CompletionStage<Member> updateEndpoint(String purpose, String where) {
        return askWithStatus(replyTo -> new MembershipCommand.UpdateEndpoint(purpose, where, replyTo));
    }

    /**
     * Removes a dead member from the cluster. All nodes then see it as left and stop contacting it.
     * If it still runs, it refutes this and becomes a member again.
     *
     * @return the member, as left; fails if no dead member has that name
     */
    public CompletionStage<Member> remove(String name) {
        return askWithStatus(replyTo -> new MembershipCommand.Remove(name, replyTo));
    }

    /**
     * Looks the seeds up again. Where one is the address of a member that advertises a host name,
     * the result has that name. Not completed while discovery fails, or after another call.
     */
    @InternalApi
    public CompletionStage<List<Address>> lookUpSeeds() {
        CompletableFuture<List<Address>> found = new CompletableFuture<>();
        node.manager().<MembershipActor.Command>unsafeUpcast().tell(new MembershipActor.LookUpSeeds(found));
        return found.thenCompose(seeds -> {
            CompletionStage<List<Address>> named = CompletableFuture.completedStage(seeds);
            for (Member member : view().live()) {
                Address address = member.address();
                named = named.thenCombine(
                        settings.network().find(ContactPoints.of(List.of(address))),
                        (all, resolved) -> resolved.contains(address)
                                ? all
                                : all.stream()
                                        .map(seed -> resolved.stream().anyMatch(seed::isSameAs) ? address : seed)
                                        .toList());
            }
            return named;
        });
    }

    /** Returns the counters of this node. */
    public CompletionStage<MembershipStats> stats() {
        return ask(MembershipCommand.GetStats::new);
    }

    /** Returns all members, sorted by name, with their observers and suspicion levels. */
    public CompletionStage<List<MemberDetails>> details() {
        return ask(MembershipCommand.GetDetails::new);
    }

    /** Returns the actor that accepts the operations above as messages. */
    public ActorRef<MembershipCommand> manager() {
        return node.manager();
    }

    /** Returns the actor that manages subscriptions of actors. */
    public ActorRef<MembershipSubscription> subscriptions() {
        return node.subscriptions();
    }

    /** The registration of a listener. */
    @FunctionalInterface
    public interface Listening extends AutoCloseable {

        /** Stops the calls to the listener. A call that is running may still complete. */
        @Override
        void close();
    }

    /**
     * Calls {@code listener} with a snapshot and then with every change, one call at a time, on
     * {@code executor}. A listener that is more than 1,000 versions behind gets a new snapshot
     * instead of the changes it missed. Exceptions of the listener are logged, and the calls
     * continue.
     */
    public Listening listen(MembershipListener listener, Executor executor) {
        return node.listen(listener, executor, true);
    }

    /** Notes that the toolkit is going to call {@link #join}, so that nobody is told to. */
    @InternalApi
    public void joinsByItself() {
        node.published().joinIsPlanned();
    }

    /** Does what {@link #listen} does, without a warning if this node never joins. */
    @InternalApi
    public Listening listenIfJoined(MembershipListener listener, Executor executor) {
        return node.listen(listener, executor, false);
    }

    /**
     * Sends {@code notice} to {@code watcher}, exactly once, when {@code subject} has terminated.
     * That is the case when the actor has stopped, or when its member has failed, left or
     * restarted. It is also the case when no live member that this node knows has the actor's
     * address: then the notice is sent at once. So join before you watch actors of other nodes.
     *
     * <p>If the actor has stopped and its node is still a member, the notice comes after the
     * messages that the actor has sent to this node. Those of a connection that breaks can be lost
     * or come later, as always in Akka. The notice waits a minute for a node that confirms nothing.
     *
     * <p>A member that was unreachable may be declared dead and recover later. The notice is not
     * revoked then. Watching the same reference again replaces the notice. A watch of a path stays
     * with the actor that has the name when its node gets the request, which later messages can
     * overtake. So prefer the reference that {@code spawn} has returned, which has an id.
     *
     * <p>A node serves 65,536 watches of other nodes. Further ones wait for room, and it logs that.
     *
     * @throws IllegalArgumentException if one of the two nodes runs on Akka, and the other on Pekko
     */
    public <T> void watch(ActorRef<?> subject, ActorRef<T> watcher, T notice) {
        Objects.requireNonNull(watcher, "watcher");
        Objects.requireNonNull(notice, "notice");
        if (subject.path().address().hasGlobalScope()) {
            Variant.mismatch(system, subject.path().toString()).ifPresent(reason -> {
                throw new IllegalArgumentException(reason);
            });
        }
        node.watch().tell(new WatchActor.Watch<>(subject, watcher, notice));
    }

    /** Ends a watch. A notice that is already in the mailbox is still delivered. */
    public void unwatch(ActorRef<?> subject, ActorRef<?> watcher) {
        node.watch().tell(new WatchActor.Unwatch(subject, watcher));
    }

    /** Returns the groups, through which actors on different nodes find each other. */
    public Groups groups() {
        return groups;
    }

    /**
     * Returns a topic, for messages and queries to the members. Topics need not be created or
     * closed.
     *
     * @throws IllegalArgumentException unless the name is 1 to 128 visible ASCII characters
     */
    public Topic topic(String name) {
        return new Topic(topics(), name, new TopicAudience(Tags.none()));
    }

    /** Returns a topic whose messages are objects of a class, which travel as JSON. */
    public <T> ObjectTopic<T> topic(String name, Class<T> type) {
        return topic(name).as(type);
    }

    /**
     * Creates a cache that the caches of this name on other members invalidate.
     *
     * @param name up to 122 visible ASCII characters; the cache uses the topic {@code cache:<name>}
     * @param maxAge no entry is returned later than this after its load began
     * @param entries holds the entries and bounds their number, such as {@code asMap()} of a cache
     *     of Caffeine; nothing else uses it
     * @throws IllegalArgumentException if the name is invalid, or {@code maxAge} is not above zero
     *     and at most 365 days
     * @throws IllegalStateException if this node has an open cache of this name
     */
    public <K, V> LocalCache<K, V> cache(String name, Duration maxAge, ConcurrentMap<Object, Object> entries) {
        return cache(name, maxAge, LocalCache.Store.of(entries));
    }

    /** Like {@link #cache(String, Duration, ConcurrentMap)}, for entries that are not in a map. */
    public <K, V> LocalCache<K, V> cache(String name, Duration maxAge, LocalCache.Store entries) {
        return new LocalCache<>(
                topics(), name, maxAge, entries, Surroundings.of(system).nanoClock());
    }

    /** Returns the counters of all topics; zeros if this node has used none. */
    public Topic.Stats topicStats() {
        LocalTopics started = topics;
        return started == null ? new Topic.Stats(0, 0, 0, 0, 0, 0, 0) : started.stats();
    }

    /** Returns the names of this node's open caches, with their counters. */
    public SortedMap<String, LocalCache.Stats> cacheStats() {
        LocalTopics started = topics;
        return started == null ? Collections.emptySortedMap() : started.cacheStats();
    }

    /** Returns the topics that have listeners on this node, with the calls that wait for those. */
    public SortedMap<String, Topic.Backlog> topicBacklogs() {
        LocalTopics started = topics;
        return started == null ? Collections.emptySortedMap() : started.backlogs();
    }

    private synchronized LocalTopics topics() {
        LocalTopics started = topics;
        if (started == null) {
            started = new LocalTopics(node.channels(), node.published(), settings.tags());
            topics = started;
        }
        return started;
    }

    /** Returns the counters, registers, sets and maps that members share without agreement. */
    public SharedState shared() {
        return shared;
    }

    /** Returns the clocks of the members, and the latencies between them. */
    public Clocks clocks() {
        return clocks;
    }

    /** Notes where the store listens and what it publishes, for a warning if that is loopback. */
    @InternalApi
    public void storeListensAt(Binding binding) {
        node.loopback().published("the store", "murmuration.consensus", binding.bindHost(), binding.advertiseHost());
    }

    Channels channels() {
        return node.channels();
    }

    private CompletionStage<MembershipView> joined(
            Function<ActorRef<MembershipCommand.JoinReply>, MembershipCommand> command) {
        // A slow start may take longer than the reminder waits.
        node.published().joinIsPlanned();
        return offActor(AskPattern.ask(node.manager(), command, JOIN_TIMEOUT, system.scheduler()))
                .thenApply(reply -> {
                    if (reply instanceof MembershipCommand.Joined joined) {
                        return joined.view();
                    } else if (reply instanceof MembershipCommand.JoinRefused refused) {
                        throw new CompletionException(
                                new JoinRefusedException(refused.reason(), refused.by(), refused.detail()));
                    }
                    throw new CompletionException(
                            new IllegalStateException(((MembershipCommand.JoinFailed) reply).problem()));
                });
    }

    private <T> CompletionStage<T> ask(Function<ActorRef<T>, MembershipCommand> command) {
        return offActor(AskPattern.ask(node.manager(), command, ASK_TIMEOUT, system.scheduler()));
    }

    private <T> CompletionStage<T> askWithStatus(Function<ActorRef<StatusReply<T>>, MembershipCommand> command) {
        return offActor(AskPattern.askWithStatus(node.manager(), command, ASK_TIMEOUT, system.scheduler()));
    }

    /** Callbacks neither run on the actor that replies, nor wait for the JDK's common pool. */
    private <T> CompletionStage<T> offActor(CompletionStage<T> asked) {
        return OwnDispatcher.completedOn(OwnDispatcher.callbacks(system), asked);
    }

    /** The id of the extension, also for {@code akka.actor.typed.extensions}. */
    public static final class Id extends ExtensionId<Membership> {

        private static final Id INSTANCE = new Id();

        private Id() {}

        /** Returns the single instance, as Akka's extension loader requires. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public Membership createExtension(ActorSystem<?> system) {
            SettingsReader.warnOfUnusedBlocks(system.settings().config());
            MembershipSettings settings =
                    MembershipSettings.from(system.settings().config());
            ContactPoints contactPoints =
                    settings.contactPoints(system.settings().config());
            return new Membership(system, settings, MembershipNode.start(system, settings, contactPoints));
        }
    }

    private static final class Setup extends ExtensionSetup<Membership> {

        Setup(java.util.function.Function<ActorSystem<?>, Membership> make) {
            super(Id.INSTANCE, make);
        }
    }
}
