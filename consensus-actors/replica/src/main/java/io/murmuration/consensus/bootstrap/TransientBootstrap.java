package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.FoundingMessage.AcceptFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.BeginFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.ProposeFounding;
import io.murmuration.consensus.bootstrap.FoundingMessage.RefuseFounding;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.membership.member.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * How a transient node joins a cluster. Without an arbiter, the nodes with the lowest names found
 * one, and every other node is a witness that it has known none. Gossip may be out of date, so the
 * proposer asks each of them. Of two proposers, the seeds of one list the other, who refuses.
 *
 * <p>Unlike {@link ClusterBootstrap}, a failed attempt is given up without an operator. {@code
 * docs/internals/bootstrap.md} has the numbered rules.
 */
public final class TransientBootstrap implements Bootstrap {

    /** The further effects of a transient node. {@link #storeAcceptance} replaces a stored one. */
    public interface Effects extends BootstrapEffects {

        /** Looks the seeds up, then calls {@link #listed}, unless that fails. */
        void lookUpSeeds();

        /** Reads clock and backups, then calls {@link #prepared} or {@link #notPrepared}. */
        void prepare(long request);
    }

    private enum Phase {
        EMPTY,
        STORING,
        ACCEPTED,
        ENTERING,
        INITIALISED
    }

    private static final long LOOK_UP_NANOS = 1_000_000_000L;
    private static final long PREPARE_AGAIN_NANOS = 5_000_000_000L;
    private static final int ABANDONED_MOST = 16;

    /** The answer to an acceptance of an attempt that will never start. */
    private static final String GIVEN_UP = "it has given up this attempt";

    private final BootstrapSettings settings;
    private final boolean hasKnownCluster;
    private final RandomGenerator random;
    private final Effects effects;
    private final TreeSet<String> accepted = new TreeSet<>();

    /** Such a cluster may have started all the same, and then needs this founder (T-6). */
    private final ArrayDeque<Acceptance> abandoned = new ArrayDeque<>();

    private Phase phase = Phase.EMPTY;
    private @Nullable Acceptance acceptance;
    private long clusterId;
    private long replicaId;
    private BootstrapView view;
    private Fleet fleet;
    private @Nullable List<Address> seeds;
    private @Nullable FoundingPlan plan;
    private long lookUpNanos;
    private long sentNanos;
    private boolean ready;
    private long readySinceNanos;
    private long request;
    private boolean preparing;
    private long prepareNanos;
    private @Nullable Origin origin;
    private String problem = "";
    private String refusal = "";
    private String waiting = "";
    private LongPredicate mayJoin = _ -> true;
    private boolean mayFound = true;

    /**
     * Continues from the state recorded in the data directory.
     *
     * @param random source of ids; must produce different ones on every node and at every start
     */
    public TransientBootstrap(BootstrapSettings settings, Standing standing, RandomGenerator random, Effects effects) {
        this.settings = settings;
        this.random = random;
        this.effects = effects;
        hasKnownCluster = standing.equals(new Standing.Empty(false));
        view = new BootstrapView(settings, List.of());
        fleet = new Fleet(settings.name(), List.of());
        if (standing instanceof Standing.Initialised done) {
            clusterId = done.clusterId();
            replicaId = done.replicaId();
            phase = Phase.INITIALISED;
        } else if (standing instanceof Standing.Accepted stored && !isProposer(stored.acceptance())) {
            // A proposer gives up when it restarts: no founder begins before it has.
            acceptance = stored.acceptance();
            phase = Phase.ACCEPTED;
        }
    }

    @Override
    public void start(long nowNanos) {
        lookUpNanos = nowNanos;
        sentNanos = nowNanos;
        present();
    }

    private void present() {
        Acceptance current = phase == Phase.STORING ? null : acceptance;
        State state = phase == Phase.INITIALISED ? State.INITIALISED : current == null ? State.EMPTY : State.ACCEPTED;
        effects.present(new NodeAdvertisement(
                        settings.endpoint(),
                        current == null ? clusterId : current.clusterId(),
                        current == null ? replicaId : current.replicaOf(settings.name()),
                        true,
                        hasKnownCluster ? 0 : settings.expects(),
                        state,
                        FeatureLevel.NEWEST)
                .as(NodeAdvertisement.Kind.TRANSIENT));
    }

    /**
     * Takes what {@link Arbitration} knows. {@link #view} follows.
     *
     * @param founds whether this class founds the cluster; otherwise it only joins one
     */
    public void arbitrated(LongPredicate joins, boolean founds) {
        mayJoin = joins;
        mayFound = founds;
    }

    /** Updates the members. {@link #view} follows, with those whose clusters count. */
    public void members(Fleet seen) {
        fleet = seen;
        plan = null;
    }

    @Override
    public void view(List<DiscoveredNode> discoveredNodes, long nowNanos) {
        view = new BootstrapView(settings, discoveredNodes);
        evaluate(nowNanos);
    }

    /** The seeds list these addresses now; none if this node has no seeds. */
    public void listed(List<Address> addresses, long nowNanos) {
        seeds = List.copyOf(addresses);
        plan = null;
        evaluate(nowNanos);
    }

    /** A cluster that is founded now would begin with this. */
    public void prepared(long answered, Origin found, long nowNanos) {
        if (answered == request && preparing) {
            preparing = false;
            origin = found;
            problem = "";
            evaluate(nowNanos);
        }
    }

    /** No cluster may be founded, for this reason. The node tries again. */
    public void notPrepared(long answered, String why, long nowNanos) {
        if (answered == request && preparing) {
            preparing = false;
            problem = why;
            prepareNanos = nowNanos + PREPARE_AGAIN_NANOS;
            evaluate(nowNanos);
        }
    }

    @Override
    public void tick(long nowNanos) {
        if (phase == Phase.INITIALISED || phase == Phase.ENTERING) {
            return;
        }
        if (nowNanos - lookUpNanos >= 0) {
            lookUpNanos = nowNanos + LOOK_UP_NANOS;
            effects.lookUpSeeds();
        }
        evaluate(nowNanos);
        if (phase == Phase.ACCEPTED && nowNanos - sentNanos >= settings.retryNanos()) {
            repeat(nowNanos);
        }
    }

    private FoundingPlan plan() {
        FoundingPlan known = plan;
        if (known == null) {
            known = new FoundingPlan(settings.expects(), fleet, seeds);
            plan = known;
        }
        return known;
    }

    private SortedSet<Long> clusters() {
        SortedSet<Long> clusters = view.clusters();
        clusters.removeIf(cluster -> fleet.hasEnded(cluster) || !mayJoin.test(cluster));
        return clusters;
    }

    private void evaluate(long nowNanos) {
        if (phase == Phase.INITIALISED) {
            explain(view.nodeOfAnotherCluster(clusterId));
        }
        if (phase != Phase.EMPTY && phase != Phase.ACCEPTED) {
            return;
        }
        SortedSet<Long> clusters = clusters();
        // Clients alone may be what is left of a cluster. They prove only that it was founded.
        clusters.removeIf(cluster -> !fleet.hasReplicaOf(cluster) && acceptanceOf(cluster) == null);
        Acceptance current = acceptance;
        if (clusters.size() > 1) {
            explain("this node cannot tell which cluster to join: " + view.clustersText()
                    + "; clusters are never merged: configure seeds of one cluster only");
        } else if (clusters.size() == 1) {
            enter(clusters.first());
        } else if (current == null) {
            proposeIfReady(nowNanos);
        } else if (isProposer(current)) {
            beginIfComplete(current);
        } else if (plan().isGone(current.proposer())) {
            abandon();
        } else {
            explain("this node has accepted to found cluster " + hex(current.clusterId()) + " and waits until "
                    + current.proposer() + " has the answers of all nodes");
        }
    }

    private @Nullable Acceptance acceptanceOf(long cluster) {
        List<Acceptance> known = new ArrayList<>(abandoned);
        if (acceptance != null) {
            known.add(acceptance);
        }
        return known.stream()
                .filter(each -> each.clusterId() == cluster)
                .findFirst()
                .orElse(null);
    }

    private void enter(long cluster) {
        Acceptance known = acceptanceOf(cluster);
        if (known != null) {
            begin(known);
            return;
        }
        phase = Phase.ENTERING;
        acceptance = null;
        explain("");
        effects.join(cluster, view.endpointsOf(cluster));
    }

    private void proposeIfReady(long nowNanos) {
        if (!mayFound) {
            unprepare();
            explain("");
            return;
        }
        String why = hasKnownCluster
                ? "this node has known a cluster and founds no other: it waits until it sees one. If all of its"
                        + " replicas are lost, stop the instances that have known it"
                : plan().whyNot();
        if (!why.isEmpty()) {
            unprepare();
            explain(why);
            return;
        }
        if (!ready) {
            ready = true;
            readySinceNanos = nowNanos;
            prepareNanos = nowNanos;
        }
        SortedSet<String> founders = plan().founders();
        Origin known = origin;
        if (founders.contains(settings.name()) && known == null) {
            explain(problem.isEmpty() ? "this node prepares to found a cluster" : "no cluster is founded: " + problem);
            if (!preparing && nowNanos - prepareNanos >= 0) {
                preparing = true;
                effects.prepare(++request);
            }
        } else if (known == null || !founders.first().equals(settings.name())) {
            explain("this node waits for the proposal of " + founders.first() + ", the node with the lowest name");
        } else if (nowNanos - readySinceNanos >= settings.settleNanos()) {
            List<ReplicaAddress> replicas = new ArrayList<>();
            TreeSet<Long> drawn = new TreeSet<>();
            for (String each : founders) {
                long id = ClusterBootstrap.draw(random, drawn);
                replicas.add(new ReplicaAddress(id, each, view.endpointOf(each), view.levelOf(each)));
            }
            store(new Acceptance(settings.name(), ClusterBootstrap.draw(random, drawn), replicas, known));
        }
    }

    /** What was read while a former cluster could still write backups does not count. */
    private void unprepare() {
        ready = false;
        preparing = false;
        origin = null;
    }

    private void store(Acceptance proposal) {
        phase = Phase.STORING;
        acceptance = proposal;
        accepted.clear();
        refusal = "";
        effects.storeAcceptance(proposal);
    }

    @Override
    public void acceptanceStored(long nowNanos) {
        if (phase == Phase.STORING) {
            phase = Phase.ACCEPTED;
            present();
            repeat(nowNanos);
            evaluate(nowNanos);
        }
    }

    private void repeat(long nowNanos) {
        Acceptance current = acceptance;
        sentNanos = nowNanos;
        if (current != null && isProposer(current)) {
            ProposeFounding propose =
                    new ProposeFounding(settings.name(), current.clusterId(), current.replicas(), current.origin());
            unanswered().forEach(each -> tell(each, current, propose));
        } else if (current != null) {
            tell(current.proposer(), current, new AcceptFounding(settings.name(), current.clusterId()));
        }
    }

    private SortedSet<String> unanswered() {
        TreeSet<String> names = new TreeSet<>(plan().asked());
        names.removeAll(accepted);
        return names;
    }

    /** T-3: the founders have stored their acceptance, and all other nodes are witnesses. */
    private void beginIfComplete(Acceptance current) {
        if (!plan().whyNot().isEmpty() || !plan().founders().equals(current.names())) {
            abandon();
            return;
        }
        SortedSet<String> missing = unanswered();
        if (missing.isEmpty()) {
            begin(current);
        } else {
            explain("the founding of cluster " + hex(current.clusterId()) + " waits for "
                    + (refusal.isEmpty() ? "the answer of " + missing.first() : refusal));
        }
    }

    private void abandon() {
        Acceptance current = acceptance;
        if (current != null && !isProposer(current)) {
            if (abandoned.size() == ABANDONED_MOST) {
                abandoned.remove();
            }
            abandoned.add(current);
        }
        acceptance = null;
        phase = Phase.EMPTY;
        unprepare();
        present();
    }

    private void begin(Acceptance current) {
        phase = Phase.ENTERING;
        acceptance = current;
        explain("this node founds cluster " + hex(current.clusterId()));
        effects.found(current);
    }

    @Override
    public void initialised(long cluster, long replica) {
        Acceptance current = acceptance;
        clusterId = cluster;
        replicaId = replica;
        phase = Phase.INITIALISED;
        acceptance = null;
        present();
        explain("");
        if (current != null && isProposer(current)) {
            current.names().forEach(each -> tell(each, current, new BeginFounding(settings.name(), cluster)));
        }
    }

    @Override
    public void receive(FoundingMessage message, long nowNanos) {
        Acceptance current = acceptance;
        if (message instanceof ProposeFounding propose) {
            onPropose(propose, nowNanos);
        } else if (message instanceof AcceptFounding accept) {
            onAccept(accept, nowNanos);
        } else if (phase != Phase.ACCEPTED || current == null) {
            return;
        } else if (message instanceof BeginFounding begin && begin.clusterId() == current.clusterId()) {
            begin(current);
        } else if (message instanceof RefuseFounding refuse && refuse.clusterId() == current.clusterId()) {
            if (refuse.from().equals(current.proposer())) {
                abandon();
            } else {
                accepted.remove(refuse.from());
                refusal = refuse.from() + ", which refuses: " + refuse.why();
            }
        }
    }

    private void onPropose(ProposeFounding propose, long nowNanos) {
        Acceptance proposed;
        try {
            proposed = new Acceptance(propose.from(), propose.clusterId(), propose.replicas(), propose.origin());
        } catch (IllegalArgumentException e) {
            return;
        }
        if (proposed.equals(acceptance)) {
            if (phase == Phase.ACCEPTED) {
                repeat(nowNanos);
            }
            return;
        }
        boolean founds = proposed.replicaOf(settings.name()) != 0;
        String why = whyRefuse(proposed);
        why = why.isEmpty() && founds ? whyNotFound(proposed) : why;
        if (!why.isEmpty()) {
            tell(propose.from(), proposed, new RefuseFounding(settings.name(), propose.clusterId(), why));
        } else if (founds) {
            store(proposed);
        } else {
            tell(propose.from(), proposed, new AcceptFounding(settings.name(), propose.clusterId()));
        }
    }

    private String whyRefuse(Acceptance proposed) {
        Acceptance current = acceptance;
        if (proposed.origin() == null) {
            return "it is transient, and " + proposed.proposer() + " is not: use the same setting on all nodes";
        } else if (current != null) {
            return "it has accepted to found cluster " + hex(current.clusterId()) + " with " + current.names();
        } else if (phase != Phase.EMPTY || hasKnownCluster || !clusters().isEmpty()) {
            return "it has known a cluster";
        } else if (!mayFound) {
            return "it leaves the founding to the record in its arbiter";
        }
        // T-4: whatever this node proposes later then needs the answers of these founders.
        return plan().whyNotListed(proposed.names());
    }

    private String whyNotFound(Acceptance proposed) {
        Origin own = origin;
        Origin theirs = proposed.origin();
        if (own == null || theirs == null) {
            return waiting.isEmpty() ? "it has just started" : waiting;
        }
        if (own.backup().equals(theirs.backup())) {
            return "";
        }
        origin = null; // the folder may have changed since it was read
        return "it would continue from " + own.text() + ", not from " + theirs.text()
                + ": give all instances the same backup folder";
    }

    private void onAccept(AcceptFounding accept, long nowNanos) {
        Acceptance current = acceptance;
        String endpoint = view.endpointOf(accept.from());
        if (current != null && current.clusterId() == accept.clusterId()) {
            if (phase == Phase.ACCEPTED && isProposer(current)) {
                accepted.add(accept.from());
                refusal = "";
                evaluate(nowNanos);
            }
        } else if (!endpoint.isEmpty()) {
            effects.send(
                    endpoint,
                    accept.clusterId() == clusterId
                            ? new BeginFounding(settings.name(), clusterId)
                            : new RefuseFounding(settings.name(), accept.clusterId(), GIVEN_UP));
        }
    }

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
