package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.FoundingMessage.AcceptFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.BeginFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.ProposeFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.RefuseFounding;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * How one node becomes part of a cluster: it bootstraps one with other nodes, or joins an existing
 * one. It may bootstrap only with an empty data directory, and only while it sees exactly the
 * expected number of voters, all with empty directories. The state changes in one direction only:
 *
 * <pre>
 *   EMPTY ──proposes or accepts──▶ ACCEPTED ──all N accepted──▶ INITIALISED
 *     └──────sees a cluster: joins under a new id──────────────▲
 * </pre>
 *
 * <p>One set of nodes can never form two clusters: a cluster starts when all of its first voters
 * have stored their acceptance durably, and a node accepts only one proposal in its life. After a
 * failed attempt the acceptances are therefore not deleted automatically, but by an operator who
 * knows that it failed.
 *
 * <p>{@code docs/internals/bootstrap.md} has the numbered rules. Pure and single-threaded; times
 * are monotonic nanoseconds that may overflow.
 */
public final class ClusterBootstrap implements Bootstrap {

    /**
     * A member that publishes a {@link NodeAdvertisement}, this node or another one.
     *
     * @param name of the node
     */
    public record DiscoveredNode(String name, NodeAdvertisement nodeAdvertisement) {}

    private enum Phase {
        EMPTY,
        STORING,
        ACCEPTED,
        BEGINNING,
        JOINING,
        INITIALISED
    }

    /** After this time, a bootstrap that other nodes still wait for has most likely failed. */
    private static final long FAILED_NANOS = 30_000_000_000L;

    /** How long the only initial member waits for silent seeds. */
    private static final long SILENCE_NANOS = 10_000_000_000L;

    private final BootstrapSettings settings;
    private final boolean mayFound;
    private final RandomGenerator random;
    private final BootstrapEffects effects;

    private Phase phase;
    private @Nullable Acceptance acceptance;
    private long clusterId;
    private long replicaId;

    private BootstrapView view;
    private boolean ready;
    private long readySinceNanos;
    private long otherSinceNanos;
    private long sentNanos;
    private final TreeSet<String> accepted = new TreeSet<>();
    private long joinCluster;
    private List<String> joinEndpoints = List.of();
    private String waiting = "";
    private boolean haveSeedsAnswered;

    /**
     * Continues from the state recorded in the data directory.
     *
     * @param random source of ids; must produce different ones on every node and at every start
     */
    public ClusterBootstrap(
            BootstrapSettings settings, Standing standing, RandomGenerator random, BootstrapEffects effects) {
        this.settings = settings;
        this.random = random;
        this.effects = effects;
        mayFound = settings.voter() && settings.expects() > 0 && !standing.equals(new Standing.Empty(false));
        view = new BootstrapView(settings, List.of());
        phase = Phase.EMPTY;
        if (standing instanceof Standing.Accepted stored) {
            acceptance = stored.acceptance();
            phase = Phase.ACCEPTED;
        } else if (standing instanceof Standing.Initialised done) {
            clusterId = done.clusterId();
            replicaId = done.replicaId();
            phase = Phase.INITIALISED;
        }
    }

    @Override
    public void start(long nowNanos) {
        otherSinceNanos = nowNanos;
        effects.present(nodeAdvertisement());
        if (phase == Phase.ACCEPTED) {
            resume(nowNanos);
        }
    }

    /** Returns what this node publishes to the others. */
    public NodeAdvertisement nodeAdvertisement() {
        State state = switch (phase) {
            case EMPTY, STORING, JOINING -> State.EMPTY;
            case ACCEPTED, BEGINNING -> State.ACCEPTED;
            case INITIALISED -> State.INITIALISED;
        };
        Acceptance current = acceptance;
        long cluster = state == State.EMPTY || current == null ? clusterId : current.clusterId();
        long replica = state == State.EMPTY || current == null ? replicaId : current.replicaOf(settings.name());
        int expects = phase == Phase.EMPTY && !mayFound ? 0 : settings.expects();
        return new NodeAdvertisement(
                        settings.endpoint(), cluster, replica, settings.voter(), expects, state, FeatureLevel.NEWEST)
                .as(
                        settings.initialMembers().isEmpty()
                                ? NodeAdvertisement.Kind.LASTING
                                : NodeAdvertisement.Kind.NAMED);
    }

    @Override
    public void view(List<DiscoveredNode> discoveredNodes, long nowNanos) {
        view = new BootstrapView(settings, discoveredNodes);
        evaluate(nowNanos);
    }

    @Override
    public void tick(long nowNanos) {
        if (phase == Phase.ACCEPTED && nowNanos - sentNanos >= settings.retryNanos()) {
            resume(nowNanos);
        }
        if (phase == Phase.EMPTY) {
            evaluate(nowNanos);
        }
    }

    @Override
    public void receive(FoundingMessage message, long nowNanos) {
        if (message instanceof ProposeFounding propose) {
            onPropose(propose, nowNanos);
        } else if (message instanceof AcceptFounding accept) {
            onAccept(accept);
        } else if (message instanceof RefuseFounding refuse) {
            onRefuse(refuse);
        } else if (message instanceof BeginFounding begin) {
            onBegin(begin);
        }
    }

    @Override
    public void acceptanceStored(long nowNanos) {
        if (phase == Phase.STORING) {
            phase = Phase.ACCEPTED;
            effects.present(nodeAdvertisement());
            resume(nowNanos);
        }
    }

    @Override
    public void initialised(long cluster, long replica) {
        clusterId = cluster;
        replicaId = replica;
        Acceptance current = acceptance;
        phase = Phase.INITIALISED;
        acceptance = null;
        effects.present(nodeAdvertisement());
        explain("");
        if (current != null && isProposer(current)) {
            for (ReplicaAddress each : current.replicas()) {
                tell(each.node(), current, new BeginFounding(settings.name(), cluster));
            }
        }
    }

    /** Returns whether {@link #seedsAnswered} matters: no other node has to agree (B-11). */
    public boolean heedsSeeds() {
        return phase == Phase.EMPTY && mayFound && settings.initialMembers().size() == 1 && settings.settleNanos() > 0;
    }

    /** Sets whether a live member is at each address that the seeds list. */
    public void seedsAnswered(boolean all) {
        haveSeedsAnswered = all;
    }

    private void evaluate(long nowNanos) {
        switch (phase) {
            case EMPTY, JOINING -> joinOrPropose(nowNanos);
            case ACCEPTED -> beginIfStarted();
            case INITIALISED -> explain(view.nodeOfAnotherCluster(clusterId));
            case STORING, BEGINNING -> {}
        }
    }

    /** A node that belongs to the cluster proves that all have accepted (B-5). */
    private void beginIfStarted() {
        Acceptance current = acceptance;
        if (current == null) {
            return;
        }
        if (view.clusters().contains(current.clusterId())) {
            begin(current);
        } else if (!view.clusters().isEmpty()) {
            explain("this node has accepted to bootstrap cluster " + hex(current.clusterId()) + ", but "
                    + view.clustersText()
                    + ": if that bootstrap has failed, run `raft reset --force` here, and the node joins");
        }
    }

    /** B-2: joins an existing cluster rather than bootstrap a new one. */
    private void joinOrPropose(long nowNanos) {
        SortedSet<Long> clusters = view.clusters();
        if (phase == Phase.JOINING) {
            join(joinCluster);
        } else if (clusters.size() > 1) {
            explain("this node cannot tell which cluster to join: " + view.clustersText()
                    + "; clusters are never merged: configure seeds of one cluster only");
        } else if (clusters.size() == 1) {
            join(clusters.first());
        } else {
            proposeIfReady(nowNanos);
        }
    }

    private void join(long cluster) {
        List<String> endpoints = view.endpointsOf(cluster);
        if (phase == Phase.JOINING && (endpoints.isEmpty() || endpoints.equals(joinEndpoints))) {
            return;
        }
        phase = Phase.JOINING;
        joinCluster = cluster;
        joinEndpoints = endpoints;
        explain("");
        effects.join(cluster, endpoints);
    }

    /** Proposes a new cluster if B-1 and B-3 allow it. */
    private void proposeIfReady(long nowNanos) {
        if (!mayFound) {
            explain("this node only joins a cluster, and waits until it sees one");
            return;
        }
        String why = view.whyNot(0);
        if (!view.isAnotherUnderWay()) {
            otherSinceNanos = nowNanos;
        }
        if (!why.isEmpty()) {
            ready = false;
            // A bootstrap in progress looks the same for a moment, and a reset would abort it.
            boolean failed = nowNanos - otherSinceNanos >= FAILED_NANOS;
            explain(failed ? why + "; if that bootstrap has failed, run `raft reset --force` there" : why);
            return;
        }
        if (!ready) {
            ready = true;
            readySinceNanos = nowNanos;
        }
        SortedSet<String> voters = view.initialVoters();
        if (!voters.first().equals(settings.name())) {
            explain("this node waits for the proposal of " + voters.first() + ", the node with the lowest name");
        } else if (heedsSeeds()
                && (!haveSeedsAnswered || view.hasEarlierFounder())
                && nowNanos - readySinceNanos < SILENCE_NANOS) {
            explain("this node is the only initial member, and waits up to 10 s for its seeds to show a cluster");
        } else if (nowNanos - readySinceNanos >= settings.settleNanos()) {
            explain("");
            List<ReplicaAddress> replicas = new ArrayList<>();
            TreeSet<Long> drawn = new TreeSet<>();
            for (String voter : voters) {
                replicas.add(
                        new ReplicaAddress(draw(random, drawn), voter, view.endpointOf(voter), view.levelOf(voter)));
            }
            store(new Acceptance(settings.name(), draw(random, drawn), replicas));
        }
    }

    private void onPropose(ProposeFounding propose, long nowNanos) {
        Acceptance proposed;
        try {
            proposed = new Acceptance(propose.from(), propose.clusterId(), propose.replicas());
        } catch (IllegalArgumentException e) {
            return;
        }
        if (proposed.replicaOf(settings.name()) == 0 || propose.origin() != null) {
            return;
        }
        Acceptance current = acceptance;
        if (current != null && current.equals(proposed)) {
            if (phase == Phase.ACCEPTED) {
                resume(nowNanos);
            }
            return;
        }
        String why = whyRefuse(proposed);
        if (why.isEmpty()) {
            store(proposed);
        } else {
            tell(propose.from(), proposed, new RefuseFounding(settings.name(), propose.clusterId(), why));
        }
    }

    /** B-4: each node checks the conditions itself, and accepts only one proposal in its life. */
    private String whyRefuse(Acceptance proposed) {
        String cluster = hex(proposed.clusterId());
        Acceptance current = acceptance;
        if (current != null) {
            return "it has accepted to bootstrap cluster " + hex(current.clusterId()) + " with " + current.names()
                    + " and cannot bootstrap " + cluster
                    + "; if that bootstrap has failed, run `raft reset --force` there";
        }
        if (phase == Phase.INITIALISED) {
            return "it belongs to cluster " + hex(clusterId) + " and cannot bootstrap " + cluster;
        }
        if (phase == Phase.JOINING || !view.clusters().isEmpty()) {
            return view.clustersText() + ": it joins that cluster and does not bootstrap " + cluster;
        }
        if (!mayFound) {
            return "it may only join a cluster, and cannot bootstrap " + cluster;
        }
        String why = view.whyNot(proposed.clusterId());
        if (why.isEmpty() && !view.initialVoters().equals(proposed.names())) {
            return "it would bootstrap a cluster with " + view.initialVoters() + ", not with " + proposed.names();
        }
        return why;
    }

    private void onAccept(AcceptFounding accept) {
        if (phase == Phase.INITIALISED && accept.clusterId() == clusterId) {
            String endpoint = view.endpointOf(accept.from());
            if (!endpoint.isEmpty()) {
                effects.send(endpoint, new BeginFounding(settings.name(), clusterId));
            }
            return;
        }
        Acceptance current = acceptance;
        boolean counts = phase == Phase.ACCEPTED
                && current != null
                && current.clusterId() == accept.clusterId()
                && isProposer(current)
                && current.replicaOf(accept.from()) != 0;
        if (counts && current != null) {
            accepted.add(accept.from());
            beginIfComplete(current);
        }
    }

    private void onRefuse(RefuseFounding refuse) {
        Acceptance current = acceptance;
        if (phase == Phase.ACCEPTED && current != null && current.clusterId() == refuse.clusterId()) {
            explain(refuse.from() + " refuses to bootstrap cluster " + hex(refuse.clusterId()) + ": " + refuse.why());
        }
    }

    private void onBegin(BeginFounding message) {
        Acceptance current = acceptance;
        if (phase == Phase.ACCEPTED && current != null && current.clusterId() == message.clusterId()) {
            begin(current);
        }
    }

    private void store(Acceptance proposal) {
        phase = Phase.STORING;
        acceptance = proposal;
        accepted.clear();
        effects.storeAcceptance(proposal);
    }

    /**
     * Repeats the stored proposal or acceptance to the nodes that may not have received it (B-7).
     */
    private void resume(long nowNanos) {
        Acceptance current = acceptance;
        if (current == null) {
            return;
        }
        sentNanos = nowNanos;
        if (!isProposer(current)) {
            explainIfUnexplained("this node has accepted to bootstrap cluster " + hex(current.clusterId())
                    + " and waits until " + current.proposer() + " has the acceptance of all nodes");
            tell(current.proposer(), current, new AcceptFounding(settings.name(), current.clusterId()));
            return;
        }
        accepted.add(settings.name());
        for (ReplicaAddress replica : current.replicas()) {
            if (!accepted.contains(replica.node())) {
                ProposeFounding propose = new ProposeFounding(settings.name(), current.clusterId(), current.replicas());
                tell(replica.node(), current, propose);
            }
        }
        explainIfUnexplained("the bootstrap of cluster " + hex(current.clusterId()) + " waits until all of "
                + current.names() + " have accepted; accepted so far: " + accepted);
        beginIfComplete(current);
    }

    /**
     * B-5: all nodes must accept, not a majority. Otherwise two proposals that share one node could
     * both succeed.
     */
    private void beginIfComplete(Acceptance current) {
        if (accepted.size() == current.replicas().size()) {
            begin(current);
        }
    }

    private void begin(Acceptance current) {
        phase = Phase.BEGINNING;
        explain("");
        effects.found(current);
    }

    /**
     * Sends to the current address of a node if membership knows it, otherwise to the proposed one.
     */
    private void tell(String node, Acceptance proposal, FoundingMessage message) {
        String seen = view.endpointOf(node);
        String endpoint = seen.isEmpty() ? proposal.endpointOf(node) : seen;
        if (!node.equals(settings.name()) && !endpoint.isEmpty()) {
            effects.send(endpoint, message);
        }
    }

    private boolean isProposer(Acceptance current) {
        return current.proposer().equals(settings.name());
    }

    static long draw(RandomGenerator random, Set<Long> drawn) {
        long id = random.nextLong();
        while (id == 0 || !drawn.add(id)) {
            id = random.nextLong();
        }
        return id;
    }

    /** Explains the state unless a more specific reason is known. */
    private void explainIfUnexplained(String why) {
        if (waiting.isEmpty()) {
            explain(why);
        }
    }

    private void explain(String why) {
        if (!why.equals(waiting)) {
            waiting = why;
            effects.waiting(why);
        }
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
