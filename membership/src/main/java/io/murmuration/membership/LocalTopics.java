package io.murmuration.membership;

import akka.actor.typed.DispatcherSelector;
import io.murmuration.gossip.channel.Peer;
import io.murmuration.gossip.topic.Note;
import io.murmuration.gossip.topic.Topics;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects the channel of topics with the listeners and handlers of this node. The channel calls it
 * under its lock, so it only queues what arrives. Thread-safe.
 */
final class LocalTopics implements Topics.Receiver {

    private static final int MAX_WAITING_QUERIES = 1_024;

    /** So many characters of an error fit into a response. */
    private static final int MAX_ERROR_LENGTH = Note.MAX_BYTES / 3;

    /** Stands for the sender where a cache is cleared. */
    private static final NodeId ANY_SENDER = new NodeId("any", 1);

    private record Cache(TopicSubscriber subscriber, Supplier<LocalCache.Stats> stats) {}

    private final Channels channels;
    private final Tags configured;
    private final Executor dispatcher;
    private final Executor blocking;
    private final Map<String, List<TopicSubscriber>> subscribers = new ConcurrentHashMap<>();
    private final Map<String, Cache> caches = new ConcurrentHashMap<>();
    private final Map<String, TopicSubscriber> handlers = new ConcurrentHashMap<>();

    /** What fails the open queries when the actor system ends. */
    private final Set<Runnable> queries = ConcurrentHashMap.newKeySet();

    private final AtomicLong dropped = new AtomicLong();
    private final CompletableFuture<RunningChannel<Topics>> channel = new CompletableFuture<>();
    private volatile boolean ended;

    /** @param configured the tags of this node before it has joined */
    LocalTopics(Channels channels, PublishedView published, Tags configured) {
        this.channels = channels;
        this.configured = configured;
        this.dispatcher = OwnDispatcher.callbacks(channels.system());
        this.blocking = channels.system().dispatchers().lookup(DispatcherSelector.blocking());
        Peer self = published.hasSelf() ? peer(published.self()) : new Peer("local", 1);
        channel.complete(channels.start(Channels.Kind.TOPICS, sender -> new Topics(self, sender, this)));
        // A writer may have come and gone meanwhile.
        channels.onReturn(() -> doubt(any -> true));
        channels.system().getWhenTerminated().thenRun(() -> {
            ended = true;
            queries.forEach(Runnable::run);
        });
    }

    boolean publish(String topic, ByteBuffer body, TopicAudience to) {
        return !hasLeft() && channel.join().call((topics, now) -> topics.publish(topic, body, select(topics, to), now));
    }

    boolean hasLeft() {
        MembershipView view = channels.view();
        return ended || view.member(view.self()).filter(self -> !self.isLive()).isPresent();
    }

    int count(TopicAudience of) {
        Topics.Audience audience = channel.join().call((topics, now) -> select(topics, of));
        return audience.others().size() + (audience.self() ? 1 : 0);
    }

    CompletionStage<Topic.Answers> query(String topic, ByteBuffer body, TopicAudience to, Duration timeout) {
        CompletableFuture<Topic.Answers> result = new CompletableFuture<>();
        Topics.Question question = new Topics.Question(topic, body, timeout.toNanos());
        boolean accepted = channel.join()
                .call((topics, now) -> topics.query(
                        question,
                        select(topics, to),
                        responses -> dispatcher.execute(() -> result.complete(answers(responses))),
                        now));
        Runnable fail = () -> result.completeExceptionally(new IllegalStateException("the actor system has ended"));
        queries.add(fail);
        if (ended) {
            fail.run();
        } else if (!accepted) {
            result.completeExceptionally(new IllegalStateException("topic '" + topic + "': the send queue of this "
                    + "node is full, or too many queries are open: try again in a moment"));
        }
        return result.whenComplete((answers, failure) -> queries.remove(fail)).minimalCompletionStage();
    }

    /** @param executor null for the dispatcher for blocking work */
    Membership.Listening subscribe(String topic, Topic.Listener listener, @Nullable Executor executor) {
        return subscribe(topic, new TopicSubscriber(topic, listener, dispatcher, blocking, executor));
    }

    /**
     * Subscribes the cache of a topic. Its calls share no thread with listeners and handlers, and
     * it sees a gap only if an invalidation for it may be lost.
     */
    Membership.Listening follow(String topic, Topic.Listener listener, Supplier<LocalCache.Stats> stats) {
        Cache cache = new Cache(new TopicSubscriber(topic, listener, dispatcher, dispatcher, null), stats);
        if (caches.putIfAbsent(topic, cache) != null) {
            throw new IllegalStateException("this node has a '" + topic + "' already: share it, or close it first");
        }
        channel.join().call((topics, now) -> {
            topics.hasCache(topic, now);
            return true;
        });
        return () -> {
            cache.subscriber().close();
            caches.remove(topic, cache);
        };
    }

    SortedMap<String, LocalCache.Stats> cacheStats() {
        SortedMap<String, LocalCache.Stats> all = new TreeMap<>();
        caches.forEach((topic, cache) ->
                all.put(topic.substring(Topics.CACHE.length()), cache.stats().get()));
        return Collections.unmodifiableSortedMap(all);
    }

    SortedMap<String, Topic.Backlog> backlogs() {
        SortedMap<String, Topic.Backlog> all = new TreeMap<>();
        subscribers.forEach((topic, listeners) -> all.put(
                topic,
                new Topic.Backlog(
                        listeners.size(),
                        listeners.stream().mapToLong(TopicSubscriber::waiting).sum())));
        return Collections.unmodifiableSortedMap(all);
    }

    /** Sends an invalidation to the other members. They see a gap if the queue is full. */
    void invalidate(String topic, byte[] message) {
        channel.join().call((topics, now) -> topics.publishOrGap(topic, ByteBuffer.wrap(message), now));
    }

    private Membership.Listening subscribe(String topic, TopicSubscriber subscriber) {
        subscribers.merge(
                topic,
                List.of(subscriber),
                (before, added) ->
                        Stream.concat(before.stream(), added.stream()).toList());
        return () -> {
            subscriber.close();
            subscribers.computeIfPresent(topic, (name, before) -> {
                List<TopicSubscriber> rest = new ArrayList<>(before);
                rest.remove(subscriber);
                return rest.isEmpty() ? null : rest;
            });
        };
    }

    Membership.Listening answer(String topic, Topic.Handler handler) {
        TopicSubscriber queue = new TopicSubscriber(
                topic, query -> respond(peer(query.sender()), response(handler, query)), dispatcher, blocking, null);
        if (handlers.putIfAbsent(topic, queue) != null) {
            throw new IllegalStateException("topic '" + topic + "' has a handler on this node already: close it first");
        }
        return () -> {
            handlers.remove(topic, queue);
            queue.close();
        };
    }

    Topic.Stats stats() {
        Topics.Counts counts = channel.join().call((topics, now) -> topics.counts());
        return new Topic.Stats(
                counts.sent(),
                counts.refused(),
                counts.received(),
                counts.gaps(),
                dropped.get() + channel.join().dropped(),
                counts.packets(),
                counts.resent());
    }

    @Override
    public void message(Peer from, Note note) {
        Topic.Message message = new Topic.Message(id(from), note);
        Cache cache = caches.get(note.topic());
        if (cache != null && !cache.subscriber().offer(message)) {
            dropped.incrementAndGet();
        }
        for (TopicSubscriber subscriber : subscribers.getOrDefault(note.topic(), List.of())) {
            if (!subscriber.offer(message)) {
                dropped.incrementAndGet();
            }
        }
    }

    @Override
    public @Nullable Note query(Peer from, Note note) {
        Topic.Message query = new Topic.Message(id(from), note);
        TopicSubscriber handler = handlers.get(note.topic());
        if (handler == null) {
            return response(Note.Kind.NO_ANSWER, query, new byte[0]);
        } else if (handler.waiting() < MAX_WAITING_QUERIES && handler.offer(query)) {
            return null;
        }
        dropped.incrementAndGet();
        return error(query, "too many queries wait for the handler");
    }

    @Override
    public void gap(Peer from) {
        subscribers.values().forEach(ofTopic -> ofTopic.forEach(subscriber -> subscriber.gap(id(from))));
    }

    @Override
    public void doubt(Predicate<String> doubted) {
        caches.forEach((topic, cache) -> {
            if (doubted.test(topic)) {
                cache.subscriber().gap(ANY_SENDER);
            }
        });
    }

    private Topics.Audience select(Topics topics, TopicAudience audience) {
        return audience.select(topics, channels.view(), configured);
    }

    private void respond(Peer asker, Note response) {
        channel.join().call((topics, now) -> {
            topics.respond(asker, response, now);
            return true;
        });
    }

    private static Note response(Topic.Handler handler, Topic.Message query) {
        try {
            byte[] answer = handler.answer(query);
            return answer == null
                    ? response(Note.Kind.NO_ANSWER, query, new byte[0])
                    : response(Note.Kind.ANSWER, query, answer.clone());
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            return error(query, e.getMessage() == null ? e.getClass().getName() : e.getMessage());
        }
    }

    private static Note error(Topic.Message query, String text) {
        String shortened = text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH));
        return response(Note.Kind.ERROR, query, shortened.getBytes(StandardCharsets.UTF_8));
    }

    private static Note response(Note.Kind kind, Topic.Message query, byte[] body) {
        return new Note(kind, "", query.time(), ByteBuffer.wrap(body));
    }

    private static Topic.Answers answers(SortedMap<String, Note> responses) {
        SortedMap<String, byte[]> answers = new TreeMap<>();
        SortedMap<String, String> errors = new TreeMap<>();
        List<String> silent = new ArrayList<>();
        responses.forEach((name, response) -> {
            switch (response.kind()) {
                case ANSWER -> answers.put(name, response.bytes());
                case ERROR -> errors.put(name, new String(response.bytes(), StandardCharsets.UTF_8));
                default -> silent.add(name);
            }
        });
        return new Topic.Answers(
                Collections.unmodifiableSortedMap(answers),
                Collections.unmodifiableSortedMap(errors),
                List.copyOf(silent));
    }

    private static Peer peer(NodeId id) {
        return new Peer(id.name(), id.uid());
    }

    private static NodeId id(Peer peer) {
        return new NodeId(peer.name(), peer.uid());
    }
}
