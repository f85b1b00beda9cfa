package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic.Report;
import io.murmuration.consensus.DurableTopic.SubscriberReport;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.topic.Problem;
import io.murmuration.consensus.topic.TopicKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads which topics there are, and how far their subscribers are, without reading a message. */
public record TopicList(Kv kv, ReadMode mode) {

    /** Subscribers that are listed for one topic. */
    private static final int SUBSCRIBERS = 1_000;

    private static final KeyRange ALL = KeyRange.prefix(Bytes.of(TopicKeys.ROOT));

    /** Returns up to {@code most} topics in the order of their keys, after the one of this name. */
    public CompletionStage<List<Report>> after(String name, int most) {
        CompletableFuture<List<Report>> all = new CompletableFuture<>();
        next(name.isEmpty() ? ALL.from() : behind(name), most, new ArrayList<>(), all);
        return all;
    }

    private static Bytes behind(String topic) {
        return Bytes.of(TopicKeys.ROOT + topic + "$"); // the character after #
    }

    private void next(Bytes from, int most, List<Report> found, CompletableFuture<List<Report>> all) {
        if (found.size() >= most) {
            all.complete(List.copyOf(found));
            return;
        }
        kv.find(new Op.Range(new KeyRange(from, ALL.to()), 0, 1, true, false, false), mode)
                .thenCompose(page -> page.first()
                        .map(first -> add(first.key(), found).thenAccept(rest -> next(rest, most, found, all)))
                        .orElseGet(() ->
                                CompletableFuture.completedStage(null).thenRun(() -> all.complete(List.copyOf(found)))))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        all.completeExceptionally(failure);
                    }
                });
    }

    /** Adds the topic of this key, and returns where the next one may begin. */
    private CompletionStage<Bytes> add(Bytes key, List<Report> found) {
        String rest = key.utf8().substring(TopicKeys.ROOT.length());
        try {
            TopicKeys keys = new TopicKeys(rest.substring(0, Math.max(0, rest.indexOf('#'))));
            if (key.compareTo(behind(keys.topic())) < 0) {
                return report(keys).thenApply(report -> {
                    found.add(report);
                    return behind(keys.topic());
                });
            }
        } catch (CoordinationException foreign) {
            // No topic has written this key.
        }
        return CompletableFuture.completedStage(key.concat(Bytes.wrap(new byte[1])));
    }

    /** Returns the report of one topic. */
    public CompletionStage<Report> report(TopicKeys keys) {
        Op.Range newest = new Op.Range(KeyRange.prefix(keys.sizes()), 0, 1, true, false, true);
        Op.Range oldest = new Op.Range(KeyRange.prefix(keys.messages()), 0, 1, true, false, false);
        return kv.find(oldest, mode)
                .thenCompose(messages -> kv.find(newest, mode).thenCompose(sizes -> {
                    long last = sizes.first().map(TopicList::position).orElse(0L);
                    long first = messages.first().map(TopicList::position).orElse(last + 1);
                    return subscribers(keys, first, last)
                            .thenApply(all -> new Report(keys.topic(), first, last, messages.count(), all));
                }));
    }

    private static long position(KeyValue entry) {
        return numberOr0(entry.key().utf8().substring(entry.key().utf8().lastIndexOf('/') + 1));
    }

    private static long numberOr0(String text) {
        return text.matches("[0-9]{1,10}") ? Long.parseLong(text) : 0;
    }

    private CompletionStage<List<SubscriberReport>> subscribers(TopicKeys keys, long first, long last) {
        return kv.find(Op.Range.of(keys.subscribers()).withLimit(SUBSCRIBERS), mode)
                .thenCompose(positions -> positions.entries().isEmpty()
                        ? CompletableFuture.completedStage(List.<SubscriberReport>of())
                        : kv.find(Op.Range.of(keys.problems()).withLimit(SUBSCRIBERS), mode)
                                .thenCompose(problems -> {
                                    NavigableMap<String, Problem> byName = new TreeMap<>();
                                    problems.entries()
                                            .forEach(each -> byName.put(
                                                    nameIn(keys.problems(), each), Problem.decode(each.value())));
                                    List<CompletableFuture<SubscriberReport>> all = positions.entries().stream()
                                            .map(each -> subscriber(keys, each, byName, first, last)
                                                    .toCompletableFuture())
                                            .toList();
                                    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                                            .thenApply(done -> all.stream()
                                                    .map(CompletableFuture::join)
                                                    .toList());
                                }));
    }

    private static String nameIn(KeyRange range, KeyValue entry) {
        return entry.key().utf8().substring(range.from().utf8().length());
    }

    private CompletionStage<SubscriberReport> subscriber(
            TopicKeys keys, KeyValue stored, NavigableMap<String, Problem> problems, long first, long last) {
        String name = nameIn(keys.subscribers(), stored);
        long position = numberOr0(stored.value().utf8());
        for (Problem passed : problems.subMap(name + "#", name + "$").values()) {
            if (passed.position() > 0 && !passed.error().equals(Problem.SKIPPED)) {
                String error = "one of its subscriptions is still at " + passed.position() + ": " + passed.error();
                return waiting(keys, passed.position() - 1)
                        .thenApply(
                                found -> new SubscriberReport(name, position, found.count(), passed.failures(), error));
            }
        }
        if (position >= last) {
            return CompletableFuture.completedStage(new SubscriberReport(name, position, 0, 0, ""));
        }
        Problem problem = problems.getOrDefault(name, Problem.NONE);
        return waiting(keys, position).thenApply(found -> {
            long missed = TopicKeys.isJumpOfRestore(position, first) ? 0 : Math.max(0, first - 1 - position);
            boolean fails = problem.position() > position && problem.failures() > 0;
            boolean keeps =
                    problem.skips(position) && position > 0 && !problem.error().equals(Problem.SKIPPED);
            String error = fails || keeps ? problem.error() : missed > 0 ? "its next messages are no longer kept" : "";
            return new SubscriberReport(name, position, found.count() + missed, fails ? problem.failures() : 0, error);
        });
    }

    /** Positions jump at a restore, so the messages are counted. */
    private CompletionStage<Reading> waiting(TopicKeys keys, long position) {
        return kv.find(new Op.Range(TopicKeys.after(keys.messages(), position), 0, 0, false, true, false), mode);
    }
}
