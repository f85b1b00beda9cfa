package io.murmuration.consul.internal.catalog;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.membership.member.Member;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.Members;
import io.murmuration.services.internal.UnknownMembers;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances and nodes of this site, or of the copy of a linked one. Instances of members that
 * are declared dead are left out. For the port's thread.
 */
public final class CatalogView implements AutoCloseable {
    /** Begins the reason of an instance that is in maintenance because its node is. */
    public static final String OF_NODE = "node in maintenance: ";

    private static final Logger LOG = LoggerFactory.getLogger(CatalogView.class);

    private final String datacenter;

    /** The prefix of the catalogue's keys: empty, or that of a site's copy. */
    private final Bytes root;

    /** Null for the copy of a linked site, whose nodes are no members here. */
    private final @Nullable Members members;

    private final @Nullable UnknownMembers unknown;

    /** Completed when it is known which members of the first read are alive. */
    private final CompletableFuture<Void> settled = new CompletableFuture<>();

    private final RangeCopy catalogue;
    private final @Nullable RangeCopy maintenance;
    private final Indexes indexes;
    private final Runnable membersMoved;
    private final Map<Bytes, InstanceEntry> entries = new HashMap<>();

    /** The same entries by the subjects of their service and of their node, sorted by key. */
    private final Map<String, NavigableMap<Bytes, InstanceEntry>> bySubject = new HashMap<>();

    /** For each service, how many instances it has, and how many of them have each tag. */
    private final SortedMap<String, Integer> sizes = new TreeMap<>();

    private final Map<String, SortedMap<String, Integer>> tags = new HashMap<>();
    private final SortedMap<String, NodeEntry> nodes = new TreeMap<>();
    private final Set<Bytes> marks = new LinkedHashSet<>();
    /** By node. */
    private final Map<String, Long> heapBytes = new HashMap<>();

    private Runnable listener = () -> {};
    private boolean hasBegun;

    /** Makes the view of this site. */
    public CatalogView(Kv kv, PortThread thread, String datacenter, Members members) {
        this(kv, thread, datacenter, Bytes.EMPTY, members);
    }

    /** Makes the view of a linked site. */
    public CatalogView(Kv kv, PortThread thread, String site) {
        this(kv, thread, site, SiteKeys.copies(site), null);
    }

    private CatalogView(Kv kv, PortThread thread, String datacenter, Bytes root, @Nullable Members members) {
        this.datacenter = datacenter;
        this.root = root;
        this.members = members;
        unknown = members == null ? null : new UnknownMembers(members, kv.timing());
        indexes = new Indexes(thread);
        catalogue = new RangeCopy(kv, root.concat(InstanceCodec.prefix("")), thread, this::changed);
        maintenance = members == null
                ? null
                : new RangeCopy(kv, ConsulKeys.MAINTENANCE, thread, (keys, revision) -> nodesChanged(revision));
        membersMoved = () -> thread.execute(() -> nodesChanged(0));
    }

    /** Begins to follow the store. {@code changed} is called after each change. */
    public void start(Runnable changed) {
        listener = changed;
        catalogue.start();
        if (members != null && maintenance != null) {
            maintenance.start();
            members.add(membersMoved);
        }
    }

    /** Completed when the view is complete. */
    public CompletionStage<Void> ready() {
        return maintenance == null
                ? catalogue.ready()
                : catalogue.ready().thenCompose(read -> maintenance.ready()).thenCompose(read -> settled);
    }

    public boolean isComplete() {
        return catalogue.isComplete() && (maintenance == null || maintenance.isComplete());
    }

    /** Completed when the view has all earlier changes of a service; for an empty name, of all. */
    public CompletionStage<Void> caughtUp(String service) {
        return catalogue.caughtUp(keysOf(service)).thenCompose(seen -> nodesCaughtUp());
    }

    /** Does the same for one instance of this site, and its mark. */
    public CompletionStage<Void> caughtUp(String service, String id) {
        return catalogue.caughtUp(new KeyRange(
                InstanceCodec.key(service, id),
                KeyRange.single(Maintenance.key(service, id)).to()));
    }

    /** Does the same for the maintenance of nodes. */
    public CompletionStage<Void> nodesCaughtUp() {
        return maintenance == null ? PortThread.done() : maintenance.caughtUp(KeyRange.prefix(ConsulKeys.MAINTENANCE));
    }

    private void changed(Collection<Bytes> keys, long revision) {
        if (!hasBegun) {
            hasBegun = true;
            indexes.begin(revision);
            if (unknown != null) {
                unknown.find(
                        keys.stream()
                                .flatMap(key -> Stream.ofNullable(catalogue.get(key)))
                                .flatMap(entry -> CatalogCopy.decoded(entry).stream()),
                        membersMoved);
            }
        }
        Set<Bytes> instances = new LinkedHashSet<>();
        for (Bytes stored : keys) {
            Bytes key = ConsulKeys.after(root, stored);
            if (Maintenance.isMark(key) && catalogue.get(stored) != null) {
                marks.add(key);
            } else {
                marks.remove(key);
            }
            instances.add(Maintenance.instanceOf(key));
        }
        update(instances, nodes.isEmpty() ? memberNames() : Set.of(), revision);
    }

    /** A member has come or gone, or its maintenance has changed. */
    private void nodesChanged(long revision) {
        if (hasBegun) {
            Set<String> names = memberNames();
            names.addAll(nodes.keySet());
            update(catalogue.keys().stream().filter(key -> !marks.contains(key)).toList(), names, revision);
        }
    }

    private Set<String> memberNames() {
        return new LinkedHashSet<>(
                members == null ? Set.of() : members.view().byName().keySet());
    }

    /**
     * Works out the entries of these instances and nodes again, and raises the indexes of what has
     * changed.
     */
    private void update(Collection<Bytes> instances, Set<String> names, long revision) {
        Set<String> subjects = new LinkedHashSet<>();
        Set<String> touched = new LinkedHashSet<>(names);
        for (Bytes key : instances) {
            InstanceEntry before = entries.get(key);
            InstanceEntry now = entryOf(key);
            if (before == null ? now == null : now != null && now.looksLike(before)) {
                continue;
            }
            if (before != null && now == null && members != null) {
                members.missed(before.instance());
            }
            if (before == null || now == null || !now.isDefinedLike(before)) {
                subjects.add(Indexes.SERVICES);
            }
            // The new one first, so that a name or tag that both have is never missing.
            if (now != null) {
                count(now, 1, subjects);
                touched.add(now.node().name());
            }
            if (before != null) {
                count(before, -1, subjects);
                touched.add(before.node().name());
                entries.remove(key);
                subjectsOf(before)
                        .forEach(subject -> bySubject.computeIfPresent(subject, (same, all) -> {
                            all.remove(key);
                            return all.isEmpty() ? null : all;
                        }));
            }
            if (now != null) {
                entries.put(key, now);
                subjectsOf(now)
                        .forEach(subject -> bySubject
                                .computeIfAbsent(subject, first -> new TreeMap<>())
                                .put(key, now));
            }
        }
        touched.forEach(name -> updateNode(name, subjects));
        indexes.raise(subjects, revision);
        listener.run();
        if (unknown == null || !unknown.areAwaited()) {
            settled.complete(null);
        }
    }

    private static List<String> subjectsOf(InstanceEntry entry) {
        return List.of(
                Indexes.service(entry.instance().service()),
                Indexes.node(entry.node().name()));
    }

    private void count(InstanceEntry entry, int step, Set<String> subjects) {
        String service = entry.instance().service();
        SortedMap<String, Integer> ofService = tags.computeIfAbsent(service, first -> new TreeMap<>());
        sizes.merge(service, step, CatalogView::sum);
        entry.instance().tags().forEach(tag -> ofService.merge(tag, step, CatalogView::sum));
        if (!sizes.containsKey(service)) {
            tags.remove(service);
        }
        heapBytes.merge(
                entry.node().name(), step * entry.heapBytes(), (old, more) -> old + more == 0 ? null : old + more);
        indexes.count(Indexes.SERVICES, entry.definitionHash(), step);
        count(subjectsOf(entry), entry.hash(), step, subjects);
    }

    /** Adds a part to some subjects and to that of all checks, or takes it away. */
    private void count(List<String> own, long part, int step, Set<String> changed) {
        Stream.concat(own.stream(), Stream.of(Indexes.CHECKS)).forEach(subject -> {
            indexes.count(subject, part, step);
            changed.add(subject);
        });
    }

    private static @Nullable Integer sum(int one, int other) {
        return one + other == 0 ? null : one + other;
    }

    private void updateNode(String name, Set<String> subjects) {
        NodeEntry now = isMember(name)
                ? nodeOf(name, "", "")
                : streamOfNode(name).map(InstanceEntry::node).findFirst().orElse(null);
        NodeEntry before = now == null ? nodes.remove(name) : nodes.put(name, now);
        if (!Objects.equals(before, now)) {
            List<String> own = List.of(Indexes.NODES, Indexes.node(name));
            count(own, now == null ? 0 : now.hash(), 1, subjects);
            count(own, before == null ? 0 : before.hash(), -1, subjects);
        }
    }

    /** Returns whether a node is a member that is not declared dead. */
    public boolean isMember(String name) {
        Member member = member(name);
        return member != null && member.isLive();
    }

    private @Nullable Member member(String name) {
        return members == null ? null : members.view().byName().get(name);
    }

    /** Returns a node with what is known of it here, or else with this address and reason. */
    private NodeEntry nodeOf(String name, String address, String reason) {
        Member member = member(name);
        KeyValue kept = maintenance == null ? null : maintenance.get(ConsulKeys.maintenance(name));
        return new NodeEntry(
                name,
                member == null ? address : member.address().host(),
                datacenter,
                kept == null ? reason : kept.value().utf8());
    }

    private @Nullable InstanceEntry entryOf(Bytes key) {
        KeyValue entry = catalogue.get(root.concat(key));
        if (entry == null) {
            return null;
        }
        try {
            InstanceCodec.Stored stored = InstanceCodec.stored(key, entry.value());
            ServiceInstance instance = stored.instance();
            if (unknown != null && members != null && !unknown.isAlive(instance)) {
                members.missed(instance);
                return null;
            }
            Bytes mark = Maintenance.key(instance.service(), instance.id());
            String reason = reasonOf(mark);
            boolean isOfNode = isOfNode(mark);
            NodeEntry node = nodeOf(
                    instance.node().isEmpty() ? instance.address() : instance.node(),
                    instance.address(),
                    isOfNode ? reason.substring(OF_NODE.length()) : "");
            return new InstanceEntry(instance.inMaintenance(isOfNode ? "" : reason), Details.of(stored), node, entry);
        } catch (IllegalArgumentException | Refusal e) {
            LOG.warn("instance left out at Consul's port: {}", e.getMessage());
            return null;
        }
    }

    /** Returns the reason in a mark of maintenance; empty if there is no such mark. */
    public String reasonOf(Bytes mark) {
        KeyValue entry = catalogue.get(root.concat(mark));
        return entry == null ? "" : InstanceCodec.decode(mark, entry.value()).reason();
    }

    /** Returns whether there is such a mark, and a port has set it. */
    public boolean endsWithInstance(Bytes mark) {
        KeyValue entry = catalogue.get(root.concat(mark));
        return entry != null && !Maintenance.isLasting(mark, entry.value());
    }

    /** Returns whether a port has set such a mark for the maintenance of its node. */
    public boolean isOfNode(Bytes mark) {
        return endsWithInstance(mark) && reasonOf(mark).startsWith(OF_NODE);
    }

    /** Returns the keys of the marks of maintenance. */
    public Set<Bytes> marks() {
        return marks;
    }

    /** Returns the revision of a key of this site's catalogue; 0 if there is none. */
    public long revisionOf(Bytes key) {
        KeyValue entry = catalogue.get(key);
        return entry == null ? 0 : entry.modRevision();
    }

    /**
     * Returns whether the instance with this id in the catalogue has another id for Consul's
     * clients.
     */
    public boolean hasOther(String service, String idInCatalogue, String id) {
        InstanceEntry entry = entries.get(InstanceCodec.key(service, idInCatalogue));
        return entry != null && !entry.id().equals(id);
    }

    /** Returns the entry of a node's maintenance; null if it is in none. */
    public @Nullable KeyValue maintenanceOf(String node) {
        return maintenance == null ? null : maintenance.get(ConsulKeys.maintenance(node));
    }

    /** Returns the keys of a service in this store; for an empty name, of all. */
    public KeyRange keysOf(String service) {
        return KeyRange.prefix(root.concat(InstanceCodec.prefix(service)));
    }

    /** Returns about the most heap that the instances of all other nodes take here. */
    public long heapBytesBeside(String node) {
        return heapBytes.values().stream().mapToLong(Long::longValue).sum() - heapBytes.getOrDefault(node, 0L);
    }

    public String datacenter() {
        return datacenter;
    }

    public Indexes indexes() {
        return indexes;
    }

    /** Returns the names of the services that have instances, in order. */
    public Set<String> services() {
        return sizes.keySet();
    }

    /** Returns the tags of all instances of a service, in order. */
    public Set<String> tagsOf(String service) {
        return tags.getOrDefault(service, new TreeMap<>()).keySet();
    }

    /** Returns the instances of the services with this name, whatever its case. */
    public Collection<InstanceEntry> ofService(String name) {
        return bySubject.getOrDefault(Indexes.service(name), new TreeMap<>()).values();
    }

    public Collection<InstanceEntry> ofNode(String name) {
        return streamOfNode(name).toList();
    }

    private Stream<InstanceEntry> streamOfNode(String name) {
        return bySubject.getOrDefault(Indexes.node(name), new TreeMap<>()).values().stream()
                .filter(entry -> entry.node().name().equals(name));
    }

    /** Returns the name of the node that a client means, which may write it in another case. */
    public String nodeNamed(String name) {
        return nodes.containsKey(name)
                ? name
                : nodes.keySet().stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .orElse(name);
    }

    public SortedMap<String, NodeEntry> nodes() {
        return nodes;
    }

    @Override
    public void close() {
        catalogue.close();
        if (members != null && maintenance != null) {
            maintenance.close();
            members.remove(membersMoved);
        }
    }
}
