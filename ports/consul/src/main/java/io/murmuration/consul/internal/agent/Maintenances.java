package io.murmuration.consul.internal.agent;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.consul.internal.rights.Sender;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maintenance of this node and of its instances. That of the node is a key of its own. Java
 * programs and DNS know only that of instances, so the node also marks each of its instances. For
 * the port's thread.
 */
public final class Maintenances {

    private static final Logger LOG = LoggerFactory.getLogger(Maintenances.class);
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final String NO_REASON =
            "Maintenance mode is enabled for this %s, but no reason was provided. This is a default message.";

    private final Kv kv;
    private final Services services;
    private final PortThread thread;
    private final CatalogView view;
    private final String node;
    private boolean isPlanned;
    private CompletionStage<Void> lastTurn = PortThread.done();

    public Maintenances(Kv kv, Services services, PortThread thread, CatalogView view) {
        this.kv = kv;
        this.services = services;
        this.thread = thread;
        this.view = view;
        node = services.members().view().self();
    }

    public CompletionStage<Void> ofInstance(ServiceInstance instance, boolean enable, String reason, Sender sender) {
        String service = instance.service();
        String line = Maintenance.line(reason);
        String own = line.isEmpty()
                ? NO_REASON.formatted("service")
                : line.startsWith(CatalogView.OF_NODE) ? '"' + line + '"' : line;
        return sender.mayWrite(List.of(Sender.service(service)))
                .thenCompose(allowed -> {
                    String marked = enable ? own : reasonOfNode();
                    return thread.take(
                            marked.isEmpty()
                                    ? services.endMaintenance(service, instance.id())
                                    : mark(instance, marked, enable));
                })
                .thenCompose(done -> {
                    sender.did(
                            enable ? "begin maintenance" : "end maintenance",
                            "instance " + instance.id() + " of " + service);
                    return view.caughtUp(service, instance.id());
                });
    }

    /**
     * Marks an instance, and returns whether it is registered. It reads the store, since the view
     * may not have an operator's mark yet.
     */
    private CompletionStage<Boolean> mark(ServiceInstance instance, String reason, boolean keepsLasting) {
        Bytes key = InstanceCodec.key(instance.service(), instance.id());
        Bytes mark = Maintenance.key(instance.service(), instance.id());
        KeyRange both = new KeyRange(key, KeyRange.single(mark).to());
        return kv.find(Op.Range.of(both), ReadMode.LINEARIZABLE).thenCompose(read -> {
            if (read.entries().stream().noneMatch(each -> each.key().equals(key))) {
                return CompletableFuture.completedStage(false);
            }
            Optional<KeyValue> before = read.entries().stream()
                    .filter(each -> each.key().equals(mark))
                    .findAny();
            Bytes value = keepsLasting
                            && before.filter(each -> Maintenance.isLasting(mark, each.value()))
                                    .isPresent()
                    ? Maintenance.encodeLasting(instance, reason)
                    : Maintenance.encode(instance, reason);
            if (before.filter(each -> each.value().equals(value)).isPresent()) {
                return CompletableFuture.completedStage(true);
            }
            Compare same = Compare.unchangedSince(
                    mark, before.map(KeyValue::modRevision).orElse(0L));
            return kv.commitRecipe(
                            new Txn(List.of(Compare.present(key), same), List.of(Op.put(mark, value)), List.of()))
                    .thenCompose(done -> done.succeeded()
                            ? CompletableFuture.completedStage(true)
                            : mark(instance, reason, keepsLasting));
        });
    }

    public CompletionStage<Void> ofNode(boolean enable, String reason, Sender sender) {
        Refusal.require(
                reason.length() <= CheckDefinition.TEXT,
                "the reason has more than " + CheckDefinition.TEXT + " characters");
        Bytes key = ConsulKeys.maintenance(node);
        Op op = enable
                ? Op.put(key, Bytes.of(Maintenance.line(reason).isEmpty() ? NO_REASON.formatted("node") : reason))
                : new Op.Delete(KeyRange.single(key), false);
        return sender.mayWrite(List.of(Sender.service("")))
                .thenCompose(allowed -> thread.take(kv.commitConsul(Txn.of(op))))
                .thenCompose(done -> {
                    sender.did(enable ? "begin maintenance" : "end maintenance", "node " + node);
                    return view.caughtUp("");
                })
                .thenCompose(seen -> inTurn(this::adjustMarks))
                .thenCompose(adjusted -> view.caughtUp(""));
    }

    /** Returns the reason in the marks of this node; empty if it is not in maintenance. */
    private String reasonOfNode() {
        KeyValue entry = view.maintenanceOf(node);
        return entry == null
                ? ""
                : CatalogView.OF_NODE + Maintenance.line(entry.value().utf8());
    }

    /**
     * Marks an instance before it is published, if this node is in maintenance. Never fails: the
     * mark then follows the instance.
     */
    CompletionStage<Void> markAhead(ServiceDefinition definition, String id) {
        KeyValue entry = view.maintenanceOf(node);
        if (entry == null) {
            return PortThread.done();
        }
        Bytes mark = Maintenance.key(definition.service(), id);
        Txn txn = new Txn(
                List.of(Compare.unchangedSince(entry.key(), entry.modRevision()), Compare.absent(mark)),
                List.of(markOfNode(definition, id)),
                List.of());
        return thread.take(kv.commitRecipe(txn)).handle((result, failure) -> null);
    }

    private Op markOfNode(ServiceDefinition definition, String id) {
        String address = definition.address().isEmpty() ? node : definition.address();
        ServiceInstance instance = new ServiceInstance(
                definition.service(), id, address, definition.port(), Map.of(), node, 0, Health.CRITICAL, "");
        return Op.put(Maintenance.key(definition.service(), id), Maintenance.encode(instance, reasonOfNode()));
    }

    /** Keeps a new instance from inheriting a mark that an outage has left. */
    CompletionStage<?> endFormer(ServiceDefinition definition, String id) {
        Bytes mark = Maintenance.key(definition.service(), id);
        if (!view.endsWithInstance(mark)) {
            return PortThread.done();
        }
        Op end = reasonOfNode().isEmpty() ? new Op.Delete(KeyRange.single(mark), false) : markOfNode(definition, id);
        return thread.take(kv.commitRecipe(Txn.onlyIf(Compare.unchangedSince(mark, view.revisionOf(mark)), end)));
    }

    /** Removes the mark of an instance that has gone without a successor. Waits for the view. */
    CompletionStage<Void> endWith(String service, String id) {
        Bytes mark = Maintenance.key(service, id);
        return view.caughtUp(service, id).thenCompose(seen -> {
            if (!view.endsWithInstance(mark)) {
                return PortThread.done();
            }
            Map<Bytes, Op> end = Map.of(mark, new Op.Delete(KeyRange.single(mark), false));
            return write(kv, thread, view, Compare.absent(InstanceCodec.key(service, id)), end)
                    .thenCompose(ended -> view.caughtUp(service, id));
        });
    }

    /** The view has changed, so an instance may lack its mark. */
    public void viewChanged() {
        if (!isPlanned
                && view.isComplete()
                && (view.maintenanceOf(node) != null || !view.marks().isEmpty())) {
            plan(SOON);
        }
    }

    /** One adjustment at a time: each has the writes for all instances, and changes the view. */
    private CompletionStage<Void> inTurn(Supplier<CompletionStage<Void>> adjustment) {
        lastTurn = lastTurn.exceptionally(failure -> null).thenComposeAsync(ended -> adjustment.get(), thread);
        return lastTurn;
    }

    private void plan(Duration delay) {
        isPlanned = true;
        thread.after(delay, () -> {
            inTurn(() -> {
                        isPlanned = false;
                        return adjustMarks();
                    })
                    .exceptionally(failure -> {
                        LOG.warn(
                                "maintenance of this node not passed on to its instances yet: {}",
                                GroupClient.causeOf(failure).getMessage());
                        if (!isPlanned) {
                            plan(RETRY);
                        }
                        return null;
                    });
        });
    }

    /**
     * Each write is guarded by the mark and the node's key as the view has them, since it may lag.
     */
    private CompletionStage<Void> adjustMarks() {
        KeyValue entry = view.maintenanceOf(node);
        Compare same = Compare.unchangedSince(ConsulKeys.maintenance(node), entry == null ? 0 : entry.modRevision());
        Map<Bytes, Op> writes = new LinkedHashMap<>();
        Set<Bytes> own = new HashSet<>();
        for (InstanceEntry each : view.ofNode(node)) {
            Bytes mark =
                    Maintenance.key(each.instance().service(), each.instance().id());
            own.add(mark);
            if (entry != null && !view.marks().contains(mark)) {
                writes.put(mark, Op.put(mark, Maintenance.encode(each.instance(), reasonOfNode())));
            }
        }
        for (Bytes mark : entry == null ? view.marks() : Set.<Bytes>of()) {
            if ((own.contains(mark) || isOf(node, mark)) && view.isOfNode(mark)) {
                writes.put(mark, new Op.Delete(KeyRange.single(mark), false));
            }
        }
        return write(kv, thread, view, same, writes);
    }

    /** Returns whether a mark is for an instance that a node has given its id. */
    static boolean isOf(String node, Bytes mark) {
        String path = mark.utf8().substring(InstanceCodec.ROOT.length());
        return path.startsWith(node + ":", path.indexOf('/') + 1);
    }

    /** Changes marks that are as the view has them, while a guard holds. */
    static CompletionStage<Void> write(
            Kv kv, PortThread thread, CatalogView view, Compare guard, Map<Bytes, Op> writes) {
        List<Bytes> marks = List.copyOf(writes.keySet());
        CompletionStage<Void> written = PortThread.done();
        for (int from = 0; from < marks.size(); from += Limits.GUARDS - 1) {
            List<Bytes> some = marks.subList(from, Math.min(marks.size(), from + Limits.GUARDS - 1));
            List<Compare> guards = Stream.concat(
                            Stream.of(guard),
                            some.stream().map(mark -> Compare.unchangedSince(mark, view.revisionOf(mark))))
                    .toList();
            Txn txn = new Txn(guards, some.stream().map(writes::get).toList(), List.of());
            written = written.thenCompose(before -> thread.take(kv.commitRecipe(txn)))
                    .thenAccept(result -> {});
        }
        return written;
    }
}
