package io.murmuration.consul.internal.agent;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.InstanceEntry;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.consul.internal.check.CheckOutcome;
import io.murmuration.consul.internal.check.Prober;
import io.murmuration.consul.internal.check.RunningCheck;
import io.murmuration.consul.internal.rights.Sender;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances that were registered at this port. A change is first kept in the store, and then
 * made here and published in the catalogue. Reports of health need no store. For the port's thread.
 */
public final class Agent {

    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

    /** A request waits so long for the catalogue. The node goes on trying after that. */
    private static final Duration PUBLICATION = Duration.ofSeconds(10);

    /** A report waits less, because its program may send the next one only after the answer. */
    private static final Duration REPORT = Duration.ofMillis(500);

    /** That of a failure waits longer, since a kill must not undo it. */
    private static final Duration FAILURE = Duration.ofSeconds(3);

    /** With the outputs of its checks, an instance of this size still fits into a value. */
    private static final int RECORD_BYTES = 512 << 10;

    private final Services services;
    private final Maintenances maintenances;
    private final Room room;
    private final PortThread thread;
    private final Prober prober;
    private final CatalogView view;
    private final String node;
    private final Records records;
    private final Map<String, LocalInstance> instances = new HashMap<>();
    private final Map<String, LocalInstance> byCheck = new HashMap<>();
    private boolean isClosed;

    /** What the agent works with. */
    public record Parts(PortThread thread, Prober prober, CatalogView view, Maintenances maintenances) {}

    /** @param mostBytes of heap for the instances of all nodes */
    public Agent(Kv kv, Services services, Parts parts, LongSupplier wallMillis, long mostBytes) {
        room = new Room(mostBytes);
        this.services = services;
        thread = parts.thread;
        prober = parts.prober;
        view = parts.view;
        maintenances = parts.maintenances;
        node = services.members().view().self();
        records = new Records(kv, thread, node, this::current, wallMillis);
    }

    private @Nullable Kept current(String id) {
        LocalInstance own = instances.get(id);
        return own == null ? null : own.kept();
    }

    /** Registers again what an earlier process of this node had. Call it until it succeeds. */
    public CompletionStage<Void> restore() {
        return records.read().thenCompose(all -> {
            List<CompletableFuture<?>> published = new ArrayList<>();
            for (Kept kept : all) {
                try {
                    published.add(apply(kept).published.toCompletableFuture());
                    room.settle(kept.description().id(), kept);
                } catch (Refusal e) {
                    LOG.error(
                            "registration at Consul's port not restored: id={} reason={}",
                            kept.description().id(),
                            e.getMessage());
                }
            }
            beat();
            return all.isEmpty()
                    ? PortThread.done()
                    : thread.within(
                                    PUBLICATION,
                                    thread.take(CompletableFuture.allOf(published.toArray(CompletableFuture<?>[]::new)))
                                            .thenCompose(done -> view.caughtUp(""))
                                            .exceptionally(failure -> null))
                            .thenAccept(inTime -> {});
        });
    }

    private void beat() {
        if (!isClosed) {
            if (instances.values().stream().anyMatch(own -> own.kept().awaitsReports())) {
                records.beat();
            }
            thread.after(Records.BEAT, this::beat);
        }
    }

    public String node() {
        return node;
    }

    public int size() {
        return instances.size();
    }

    /** Returns all instances of this node, with the newest results of their checks. */
    public List<InstanceEntry> entries() {
        return view.ofNode(node).stream().map(this::newest).toList();
    }

    /** Returns the checks that were registered at this port, whatever the catalogue shows. */
    public List<RunningCheck> checks() {
        return instances.values().stream()
                .flatMap(own -> own.checks.values().stream())
                .toList();
    }

    /** Returns the instance of this node with this id. */
    public Optional<InstanceEntry> entry(String id) {
        LocalInstance own = instances.get(id);
        return (own == null ? view.ofNode(node) : view.ofService(own.description.service()))
                .stream()
                        .filter(entry ->
                                entry.id().equals(id) && entry.node().name().equals(node))
                        .findFirst()
                        .map(this::newest);
    }

    private InstanceEntry newest(InstanceEntry entry) {
        LocalInstance own = instances.get(entry.id());
        return own == null ? entry : entry.with(own.details());
    }

    /** Registers an instance. Further checks that its id has go on, unless they are replaced. */
    public CompletionStage<Void> register(
            Description description, boolean replacesChecks, InetAddress client, Sender sender) {
        Set<String> named =
                description.checks().stream().map(CheckDefinition::id).collect(Collectors.toSet());
        return sender.mayWrite(List.of(Sender.service(description.service())))
                .thenCompose(allowed -> allow(description.checks(), client))
                .thenCompose(allowed -> change(
                        description.id(),
                        sender,
                        named,
                        before -> new Kept(description, before == null ? List.of() : before.checks())
                                .only(check -> !replacesChecks || named.contains(check))
                                .with(description.checks(), client)));
    }

    /** Adds a check to an instance, or replaces the one with its id. */
    public CompletionStage<Void> addCheck(String id, CheckDefinition check, InetAddress client, Sender sender) {
        Refusal unknown = new Refusal(404, "ServiceID " + Refusal.quoted(id) + " does not exist");
        LocalInstance own = instances.get(id);
        if (own == null) {
            throw unknown;
        }
        return sender.mayWrite(List.of(Sender.service(own.description.service())))
                .thenCompose(allowed -> allow(List.of(check), client))
                .thenCompose(allowed -> change(
                        id,
                        sender,
                        Set.of(check.id()),
                        before -> Optional.ofNullable(before)
                                .orElseThrow(() -> unknown)
                                .with(List.of(check), client)));
    }

    public CompletionStage<Void> removeCheck(String check, Sender sender) {
        LocalInstance own = byCheck.get(check);
        return own == null
                ? PortThread.done()
                : change(
                        own.description.id(),
                        sender,
                        Set.of(),
                        before -> before == null ? null : before.only(other -> !other.equals(check)));
    }

    public CompletionStage<Void> deregister(String id, Sender sender) {
        Refusal.require(
                instances.containsKey(id)
                        || entry(id).filter(entry -> !entry.isFromPort()).isEmpty(),
                Refusal.quoted(id) + " was not registered at Consul's port: remove it where it was registered");
        return change(id, sender, Set.of(), before -> null);
    }

    private CompletionStage<Void> allow(List<CheckDefinition> checks, InetAddress client) {
        return CompletableFuture.allOf(checks.stream()
                .map(CheckDefinition::probe)
                .filter(Objects::nonNull)
                .map(probe -> prober.allow(probe, client).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Changes the registration of an id, and waits until clients of this node see that.
     *
     * @param sender null for the node itself
     * @param named the ids of the checks that the change registers, whose times begin anew
     * @param edit null stands for no registration
     */
    private CompletionStage<Void> change(
            String id, @Nullable Sender sender, Set<String> named, Function<@Nullable Kept, @Nullable Kept> edit) {
        List<CompletableFuture<?>> seen = new ArrayList<>();
        return records.inTurn(id, () -> {
                    LocalInstance own = instances.get(id);
                    return (own == null || sender == null
                                    ? PortThread.done()
                                    : sender.mayWrite(List.of(Sender.service(own.description.service()))))
                            .thenCompose(allowed -> {
                                Kept before = current(id);
                                Kept after = edit.apply(before);
                                return keep(id, before, after).thenCompose(kept -> {
                                    renew(id, named);
                                    CompletionStage<Void> made = make(id, after);
                                    if (sender != null && (before != null || after != null)) {
                                        String action = after == null ? "deregister" : "register";
                                        sender.did(action, "instance " + Refusal.quoted(id));
                                    }
                                    if (after == null) {
                                        // A successor waits until a maintenance has ended.
                                        return awaitPublication(made);
                                    }
                                    seen.add(made.toCompletableFuture());
                                    return PortThread.done();
                                });
                            })
                            .whenComplete((made, failure) -> room.settle(id, current(id)));
                })
                .thenCompose(
                        made -> awaitPublication(CompletableFuture.allOf(seen.toArray(CompletableFuture<?>[]::new))));
    }

    private CompletionStage<Void> awaitPublication(CompletionStage<Void> seen) {
        return thread.within(PUBLICATION, seen.exceptionally(failure -> null)).thenAccept(inTime -> {});
    }

    private void renew(String id, Set<String> named) {
        LocalInstance own = instances.get(id);
        if (own != null && !isClosed) {
            own.checks.values().stream()
                    .filter(check -> named.contains(check.definition().id()))
                    .forEach(RunningCheck::renew);
        }
    }

    private CompletionStage<Void> keep(String id, @Nullable Kept before, @Nullable Kept after) {
        if (after == null) {
            return before == null && !records.isOutdated(id) ? PortThread.done() : records.write(id, null);
        }
        Bytes record = after.encode();
        if (before != null && before.encode().equals(record) && !records.isOutdated(id)) {
            return PortThread.done();
        }
        Refusal.require(
                record.size() <= RECORD_BYTES,
                "the instance takes " + record.size() + " bytes with its checks, the limit is " + RECORD_BYTES);
        // The stored form has all defaults, so it may be beyond a limit that the request was not.
        var _ = Kept.decode(record);
        Description description = after.description();
        boolean isNew = before == null || !before.description().service().equals(description.service());
        Refusal.require(
                !isNew || !view.hasOther(description.service(), idInCatalogue(description), description.id()),
                "another program of this node has registered " + Refusal.quoted(description.id())
                        + ": choose another id");
        room.claim(after, view.heapBytesBeside(node));
        return isNew
                ? maintenances
                        .endFormer(description.definition(), idInCatalogue(description))
                        .thenCompose(ended -> records.write(id, after))
                        .thenCompose(
                                written -> maintenances.markAhead(description.definition(), idInCatalogue(description)))
                : records.write(id, after);
    }

    private String idInCatalogue(Description description) {
        return node + ":" + description.definition().id();
    }

    /**
     * Makes a change that the store has. Returns a stage that is completed when the view has it.
     */
    private CompletionStage<Void> make(String id, @Nullable Kept after) {
        LocalInstance own = instances.get(id);
        CompletionStage<Void> gone = PortThread.done();
        if (own != null && (after == null || !after.description().service().equals(own.description.service()))) {
            String service = own.description.service();
            String inCatalogue = idInCatalogue(own.description);
            gone = thread.take(own.withdraw()).thenCompose(done -> maintenances.endWith(service, inCatalogue));
        }
        if (after == null) {
            forget(id);
            return gone;
        }
        LocalInstance made = apply(after);
        return gone.thenCompose(before -> seen(made));
    }

    private CompletionStage<Void> seen(LocalInstance own) {
        return thread.take(own.published)
                .thenCompose(done -> view.caughtUp(own.description.service(), idInCatalogue(own.description)));
    }

    private void forget(String id) {
        LocalInstance own = instances.remove(id);
        if (own != null) {
            own.stop();
            own.checks.keySet().forEach(check -> byCheck.remove(check, own));
        }
    }

    private LocalInstance apply(Kept kept) {
        String id = kept.description().id();
        LocalInstance own =
                instances.computeIfAbsent(id, first -> new LocalInstance(kept.description(), services, thread));
        own.description = kept.description();
        Map<String, RunningCheck> before = new HashMap<>(own.checks);
        own.checks.keySet().forEach(check -> byCheck.remove(check, own));
        own.checks.clear();
        for (Kept.Check each : kept.checks()) {
            RunningCheck known = before.get(each.definition().id());
            boolean goesOn = known != null
                    && known.definition().equals(each.definition())
                    && known.client().equals(each.client());
            RunningCheck check = known != null && goesOn
                    ? known
                    : new RunningCheck(each.definition(), each.client(), thread, prober, new Consequences(own));
            own.checks.put(each.definition().id(), check);
            byCheck.put(each.definition().id(), own);
            if (goesOn) {
                before.remove(each.definition().id());
            } else if (!isClosed) {
                check.start(known, each.health());
            }
        }
        before.values().forEach(RunningCheck::stop);
        try {
            own.publish();
        } catch (IllegalStateException taken) {
            forget(id);
            records.update(id);
            throw new Refusal(400, String.valueOf(taken.getMessage()));
        }
        return own;
    }

    /** Takes the report of a program for its TTL check. */
    public CompletionStage<Void> report(String id, CheckOutcome outcome, Sender sender) {
        return sender.mayReport(ownerOfTtl(id).description.service()).thenCompose(allowed -> {
            LocalInstance own = ownerOfTtl(id);
            RunningCheck check = Objects.requireNonNull(own.checks.get(id));
            boolean changes = check.result().health() != outcome.health();
            check.report(room.fit(id, outcome));
            boolean fails = outcome.health() == Health.CRITICAL;
            if (!changes && !fails) {
                return PortThread.done();
            }
            CompletableFuture<?> both = CompletableFuture.allOf(
                    records.save(own.description.id()).toCompletableFuture(),
                    (changes ? seen(own) : PortThread.done()).toCompletableFuture());
            return thread.within(fails ? FAILURE : REPORT, both.exceptionally(failure -> null))
                    .thenAccept(inTime -> {});
        });
    }

    /** Spring Cloud registers its instance again if the answer has these words. */
    private LocalInstance ownerOfTtl(String id) {
        LocalInstance own = byCheck.get(id);
        if (own == null
                || Objects.requireNonNull(own.checks.get(id)).definition().probe() != null) {
            throw new Refusal(404, "CheckID " + Refusal.quoted(id) + " does not have associated TTL");
        }
        return own;
    }

    /** Ends the checks. The instances leave the catalogue with the node. */
    public void close() {
        isClosed = true;
        instances.values().forEach(LocalInstance::stop);
    }

    private final class Consequences implements RunningCheck.Owner {

        private final LocalInstance own;

        Consequences(LocalInstance own) {
            this.own = own;
        }

        @Override
        public void changed(RunningCheck check, boolean inHealth) {
            if (!inHealth) {
                own.publishOutput();
                return;
            }
            own.publish();
            if (check.definition().probe() == null) {
                records.update(own.description.id());
            }
        }

        @Override
        public void failedForGood(RunningCheck check) {
            String id = own.description.id();
            change(id, null, Set.of(), before -> {
                        if (!check.hasFailedForGood()) {
                            return before;
                        }
                        LOG.info(
                                "instance at Consul's port is removed, as its check stays critical: id={} check={}",
                                Refusal.quoted(id),
                                Refusal.quoted(check.definition().id()));
                        return null;
                    })
                    .exceptionally(failure -> {
                        LOG.warn(
                                "critical instance at Consul's port not removed yet: {}",
                                GroupClient.causeOf(failure).getMessage());
                        return null;
                    });
        }
    }
}
