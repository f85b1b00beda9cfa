package io.murmuration.services.internal;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the catalogue, and changes instances that others have registered. Thread-safe. */
public final class ExternalInstances {

    /**
     * An instance in the catalogue.
     *
     * @param lease with which it is removed; 0 = it stays
     * @param isNew whether it was registered by this request
     */
    public record Entry(ServiceInstance instance, long lease, boolean isNew) {}

    private static final Logger LOG = LoggerFactory.getLogger(ExternalInstances.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The reasons of the instances of a removed member, by the health that they had. */
    private static final Map<Health, String> REMOVED = Map.of(
            Health.PASSING, "its node was removed",
            Health.WARNING, "its node was removed while it had a warning");

    private final Kv kv;
    private final Members members;

    public ExternalInstances(Kv kv, Members members) {
        this.kv = kv;
        this.members = members;
        members.onRemoval(node -> reportRemoval(node, true));
    }

    /**
     * Registers an instance on behalf of a program, or replaces it.
     *
     * @param id that another node of the same machine has given it; empty = a new one
     */
    public CompletionStage<ServiceInstance> register(
            ServiceDefinition definition, Health health, long lease, String id) {
        return instance(definition, health, id)
                .thenCompose(instance -> change(
                                instance.service(),
                                instance.id(),
                                before -> Optional.of(instance),
                                OptionalLong.of(lease))
                        .thenApply(done -> instance));
    }

    /** Registers an instance on behalf of a program, unless there is one with its id. */
    public CompletionStage<Entry> registerIfAbsent(ServiceDefinition definition, Health health, long lease, String id) {
        return instance(definition, health, id).thenCompose(instance -> addIfAbsent(instance, lease));
    }

    private CompletionStage<Entry> addIfAbsent(ServiceInstance instance, long lease) {
        Bytes key = InstanceCodec.key(instance.service(), instance.id());
        return kv.find(Op.Range.of(key), ReadMode.LINEARIZABLE).thenCompose(read -> {
            Optional<KeyValue> entry = read.first();
            if (entry.isPresent()) {
                ServiceInstance known = CatalogCopy.decoded(entry.get()).orElse(instance);
                return CompletableFuture.completedStage(
                        new Entry(known, entry.get().session(), false));
            }
            Op put = new Op.Put(key, InstanceCodec.encode(instance), lease, false);
            return kv.commitRecipe(Txn.onlyIf(Compare.absent(key), put))
                    .thenCompose(done -> done.succeeded()
                            ? CompletableFuture.completedStage(new Entry(instance, lease, true))
                            : addIfAbsent(instance, lease));
        });
    }

    private CompletionStage<ServiceInstance> instance(ServiceDefinition definition, Health health, String id) {
        if (!definition.checks().isEmpty()) {
            return refused(
                    Reason.MALFORMED,
                    "no node checks what is registered on behalf of another program: leave out "
                            + "the checks, and report its health");
        }
        MembershipView view = members.view();
        @Nullable Member self = view.byName().get(view.self());
        boolean here = definition.address().isEmpty();
        if (here && self == null) {
            return refused(Reason.MALFORMED, "this process is no member: give the instance an address");
        }
        OwnInstance.Identity identity = here && self != null
                ? new OwnInstance.Identity(
                        self.name(),
                        0,
                        self.address().host(),
                        self.tags().values().getOrDefault("zone", ""))
                : new OwnInstance.Identity("", 0, "", "");
        ServiceInstance made = OwnInstance.instance(definition, identity, health, "");
        return CompletableFuture.completedStage(
                id.isEmpty()
                        ? made
                        : new ServiceInstance(
                                made.service(),
                                definition.as(id).id(),
                                made.address(),
                                made.port(),
                                made.metadata(),
                                made.node(),
                                0,
                                health,
                                "",
                                "",
                                made.tags()));
    }

    /** Changes the health of an instance; returns whether it exists. */
    public CompletionStage<Boolean> report(String service, String id, Health health, String reason) {
        return change(service, id, before -> before.map(known -> known.with(health, reason)), OptionalLong.empty());
    }

    /** This node has removed a member. Completes once the store shows it, or a try has failed. */
    public CompletionStage<Boolean> removed(Member member) {
        members.removed(member);
        return reportAllOf(member.name());
    }

    /**
     * Makes the instances critical that stay without a lease on the machine of a removed member, or
     * undoes that if it is back. To later members it looks like one that has left, beside which a
     * program may go on. Each member that has seen the removal does this until it succeeds.
     */
    private void reportRemoval(String node, boolean isFirstTry) {
        Optional<Members.Removal> removal = members.removalOf(node);
        reportAllOf(node).whenComplete((done, failure) -> {
            if (failure != null && isFirstTry) {
                LOG.warn("the health of a member's external instances waits for the store: member={}", node);
            }
            // The copies of the catalogue on this node get the change meanwhile.
            kv.timing().again(PAUSE, () -> {
                if (failure != null || !removal.equals(members.removalOf(node))) {
                    reportRemoval(node, false);
                } else {
                    members.reported(node);
                }
            });
        });
    }

    private ServiceInstance besideItsNode(ServiceInstance known) {
        if (members.removalOf(known.node()).filter(each -> each.concerns(known)).isPresent()) {
            String reason = REMOVED.get(known.health());
            return reason == null ? known : known.with(Health.CRITICAL, reason);
        }
        return REMOVED.entrySet().stream()
                .filter(each ->
                        known.health() == Health.CRITICAL && known.reason().equals(each.getValue()))
                .map(each -> known.with(each.getKey(), ""))
                .findAny()
                .orElse(known);
    }

    private CompletionStage<Boolean> reportAllOf(String node) {
        return PagedRead.read(kv, KeyRange.prefix(InstanceCodec.prefix(""))).thenCompose(read -> {
            List<ServiceInstance> beside = read.entries().stream()
                    .filter(entry -> entry.session() == 0)
                    .flatMap(entry -> CatalogCopy.decoded(entry).stream())
                    .filter(each -> each.uid() == 0 && each.node().equals(node))
                    .toList();
            CompletionStage<Boolean> reported = CompletableFuture.completedStage(true);
            for (ServiceInstance each : beside) {
                reported = reported.thenCompose(before -> change(
                        each.service(), each.id(), known -> known.map(this::besideItsNode), OptionalLong.empty()));
            }
            return reported;
        });
    }

    /** Removes an instance; returns whether it existed. */
    public CompletionStage<Boolean> deregister(String service, String id) {
        return change(service, id, before -> Optional.empty(), OptionalLong.empty());
    }

    /**
     * Replaces an instance, provided that it has not changed meanwhile.
     *
     * @param lease empty = the same as before
     * @return whether it existed
     */
    private CompletionStage<Boolean> change(
            String service,
            String id,
            Function<Optional<ServiceInstance>, Optional<ServiceInstance>> edit,
            OptionalLong lease) {
        Bytes key = InstanceCodec.key(ServiceDefinition.checkedName(service), id);
        return kv.find(Op.Range.of(key), ReadMode.LINEARIZABLE).thenCompose(read -> {
            Optional<KeyValue> entry = read.first();
            Optional<ServiceInstance> before = entry.flatMap(CatalogCopy::decoded);
            if (before.isPresent() && before.get().uid() != 0) {
                return refused(
                        Reason.CHANGE_REFUSED,
                        "'" + id + "' of service '" + service + "' belongs to a process of node '"
                                + before.get().node() + "', which registers it itself: close its registration there");
            }
            Optional<ServiceInstance> after = edit.apply(before);
            boolean same =
                    after.isPresent() && before.isPresent() && lease.isEmpty() && isReported(before.get(), after.get());
            if (same || (entry.isEmpty() && after.isEmpty())) {
                return CompletableFuture.completedStage(entry.isPresent());
            }
            long session = lease.orElseGet(() -> entry.map(KeyValue::session).orElse(0L));
            Op op = after.isPresent()
                    ? new Op.Put(key, InstanceCodec.encode(after.get()), session, false)
                    : new Op.Delete(KeyRange.single(key), false);
            long revision = entry.map(KeyValue::modRevision).orElse(0L);
            return kv.commitRecipe(Txn.onlyIf(Compare.unchangedSince(key, revision), op))
                    .thenCompose(done -> done.succeeded()
                            ? CompletableFuture.completedStage(entry.isPresent())
                            : change(service, id, edit, lease));
        });
    }

    /** The first reason for a health is kept: a program may have another one each second. */
    private static boolean isReported(ServiceInstance known, ServiceInstance now) {
        return known.health() == now.health()
                && (!REMOVED.containsValue(known.reason()) || known.reason().equals(now.reason()))
                && (!known.reason().isEmpty() || now.reason().isEmpty());
    }

    private static <T> CompletionStage<T> refused(Reason reason, String message) {
        return CompletableFuture.failedStage(CoordinationException.refused(reason, message));
    }

    /** Returns whether this node's clients use an instance. */
    public boolean isInRotation(ServiceInstance instance) {
        return instance.isUsable() && members.isAlive(instance);
    }

    /** Returns the instances of a service that are in rotation, sorted by id. */
    public CompletionStage<List<ServiceInstance>> find(String service) {
        return list(service)
                .thenCompose(all -> {
                    CompletableFuture<Void> settled = new UnknownMembers(members, kv.timing()).settle(all.stream());
                    // After a wait, a second read is current, and ends on the client's thread.
                    return settled.isDone()
                            ? CompletableFuture.completedStage(all)
                            : settled.thenCompose(waited -> list(service));
                })
                .thenApply(all -> all.stream().filter(this::isInRotation).toList());
    }

    /** Returns all instances of a service, sorted by id. */
    public CompletionStage<List<ServiceInstance>> list(String service) {
        return PagedRead.read(kv, KeyRange.prefix(InstanceCodec.prefix(ServiceDefinition.checkedName(service))))
                .thenApply(ExternalInstances::decoded);
    }

    private static List<ServiceInstance> decoded(Reading read) {
        return List.copyOf(Maintenance.joined(read.entries().stream()
                .flatMap(entry -> CatalogCopy.decoded(entry).stream())
                .toList()));
    }

    /** Takes an instance out of rotation; returns whether it exists. */
    public CompletionStage<Boolean> beginMaintenance(String service, String id, String reason) {
        Bytes key = InstanceCodec.key(ServiceDefinition.checkedName(service), id);
        Bytes mark = Maintenance.key(service, id);
        KeyRange both = new KeyRange(key, KeyRange.single(mark).to());
        return kv.find(Op.Range.of(both), ReadMode.LINEARIZABLE).thenCompose(read -> {
            Optional<ServiceInstance> known =
                    decoded(read).stream().filter(each -> each.id().equals(id)).findFirst();
            if (known.isEmpty()) {
                return CompletableFuture.completedStage(false);
            }
            Op put = new Op.Put(mark, Maintenance.encodeLasting(known.get(), reason), 0, false);
            // A mark that comes after its instance has gone keeps a successor out of rotation.
            boolean isRegistered = read.entries().get(0).key().equals(key);
            return kv.commitRecipe(Txn.onlyIf(Compare.present(isRegistered ? key : mark), put))
                    .thenCompose(done -> done.succeeded()
                            ? CompletableFuture.completedStage(true)
                            : beginMaintenance(service, id, reason));
        });
    }

    /** Lets an instance back into rotation; returns whether it was in maintenance. */
    public CompletionStage<Boolean> endMaintenance(String service, String id) {
        Bytes mark = Maintenance.key(ServiceDefinition.checkedName(service), id);
        return kv.commitRecipe(Txn.of(new Op.Delete(KeyRange.single(mark), false)))
                .thenApply(done -> done.results().get(0) instanceof OpResult.Deleted deleted && deleted.count() > 0);
    }

    /** Returns the number of instances of each service. */
    public CompletionStage<Map<String, Integer>> names() {
        return PagedRead.read(kv, KeyRange.prefix(InstanceCodec.prefix(""))).thenApply(read -> {
            Map<String, Integer> names = new TreeMap<>();
            for (KeyValue entry : read.entries()) {
                String path = entry.key().utf8().substring(InstanceCodec.ROOT.length());
                names.merge(
                        path.substring(0, path.indexOf('/')), Maintenance.isMark(entry.key()) ? 0 : 1, Integer::sum);
            }
            return names;
        });
    }
}
