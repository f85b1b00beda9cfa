package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.SeenMembers.SeenMember;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The voters of one cluster as a node last heard of them, and what became of those that do not
 * answer. It remembers that longer than membership does.
 */
public final class GoneVoters {

    /** The ways in which the store goes on without a person. */
    public enum Help {
        NONE,
        /** One of two voters goes on alone. */
        ARBITER,
        /** The store also recovers from any lost majority. */
        LEASE
    }

    /** The command that makes a new cluster of the running nodes. */
    public static final String COMMAND = "`murmuration raft recover --force`";

    private static final String LEFT = "left";
    private static final String DIED = "died";
    private static final String ENDED = "does not run";
    private static final String EMPTIED = "runs again without its data";
    private static final String FULL = "has a full disk";
    private static final String HANGS = "has a disk that does not answer";
    private static final String SILENT = "does not answer";

    /** A voter that runs may only be busy, so it is gone when it has missed this many surveys. */
    private static final int SURVEYS_MISSED = 5;

    private final Map<Long, String> fates = new TreeMap<>();
    /** Where live members publish the voters, by replica id. */
    private final Map<Long, String> published = new TreeMap<>();

    /** Voters whose ports have refused: a single survivor cannot declare a member dead. */
    private final Set<Long> refusing = new TreeSet<>();

    /** Voters that were seen as live members, so that their goodbye would have been heard. */
    private final Set<Long> met = new TreeSet<>();

    private final Map<Long, Integer> missed = new TreeMap<>();

    private final long cluster;
    private List<ReplicaAddress> voters = List.of();
    private List<String> full = List.of();
    private List<String> hanging = List.of();
    private long knownAtIndex;
    private boolean isRefusedByAnother;
    private boolean hasAnyAnswered;
    private @Nullable MembershipView view;
    /** The voters without which no majority answers; empty while one does. */
    private List<ReplicaAddress> gone = List.of();

    public GoneVoters(long cluster) {
        this.cluster = cluster;
    }

    /** Returns where the voters are, or were last. */
    public List<String> endpoints() {
        return voters.stream()
                .map(this::endpointOf)
                .filter(endpoint -> !endpoint.isEmpty())
                .toList();
    }

    private String endpointOf(ReplicaAddress voter) {
        return published.getOrDefault(voter.replica(), voter.endpoint());
    }

    /** Notes what membership says about the voters. */
    public void seen(MembershipView now) {
        view = now;
        published.clear();
        for (ReplicaAddress voter : voters) {
            Member member = now.member(voter.node())
                    .filter(named -> named.isLive() && publishes(named, voter))
                    .or(() -> now.members().stream()
                            .filter(each -> publishes(each, voter))
                            .max(Comparator.comparing(Member::isLive)))
                    .or(() -> now.member(voter.node()))
                    .orElse(null);
            if (member != null) {
                note(voter, member);
            }
        }
    }

    private boolean publishes(Member member, ReplicaAddress voter) {
        return NodeAdvertisement.of(member)
                .filter(node -> node.clusterId() == cluster && node.replicaId() == voter.replica())
                .isPresent();
    }

    private void note(ReplicaAddress voter, Member member) {
        Optional<NodeAdvertisement> node = NodeAdvertisement.of(member);
        if (!member.isLive()) {
            ended(voter, member.state() == MemberState.LEFT);
        } else if (publishes(member, voter)) {
            lives(voter);
            published.put(voter.replica(), node.orElseThrow().endpoint());
        } else if (node.filter(other -> other.clusterId() != cluster || other.replicaId() != 0)
                .isPresent()) {
            fates.put(voter.replica(), EMPTIED);
        }
    }

    private void lives(ReplicaAddress voter) {
        fates.remove(voter.replica());
        met.add(voter.replica());
    }

    /** A dead member that an operator removes counts as left in membership, but not here. */
    private void ended(ReplicaAddress voter, boolean left) {
        fates.merge(voter.replica(), left ? LEFT : DIED, (before, now) -> before.equals(DIED) ? DIED : now);
    }

    /**
     * Notes what the replicas at these endpoints have answered.
     *
     * @param refused those of them at which no process listens
     */
    public void surveyed(Collection<String> asked, Collection<String> refused, Survey survey) {
        survey.bestInformed().ifPresent(this::learn);
        hanging = survey.hanging();
        hasAnyAnswered = !survey.answers().isEmpty();
        if (view == null && survey.answers().isEmpty()) {
            met.clear(); // a client learns only from replicas that a voter has left
        }
        for (ReplicaAddress voter : voters) {
            if (survey.hasAnswered(voter.replica()) || survey.hasLeader()) {
                refusing.remove(voter.replica());
                missed.remove(voter.replica());
            } else if (refused.contains(endpointOf(voter))) {
                refusing.add(voter.replica());
            } else if (asked.contains(endpointOf(voter))) {
                missed.merge(voter.replica(), 1, (before, one) -> Math.min(SURVEYS_MISSED, before + one));
            }
        }
        List<ReplicaAddress> missing = voters.stream()
                .filter(voter -> !survey.hasAnswered(voter.replica()))
                .filter(voter ->
                        !fateOf(voter).equals(SILENT) || missed.getOrDefault(voter.replica(), 0) == SURVEYS_MISSED)
                .sorted(Comparator.comparing(ReplicaAddress::node))
                .toList();
        boolean lost = !survey.hasLeader()
                && (voters.size() - missing.size() <= voters.size() / 2
                        || survey.bestInformed()
                                .filter(status -> status.appliedIndex() == knownAtIndex)
                                .filter(status -> !Survey.isMajority(status, voter -> !missing.contains(voter)))
                                .isPresent());
        gone = lost ? missing : List.of();
    }

    /** Notes the endpoints that have answered the last survey that they wait for space. */
    public void haveFullDisks(List<String> endpoints) {
        full = List.copyOf(endpoints);
    }

    /** Notes whether a node of an unrelated cluster has refused the last survey. */
    public void refusedByAnother(boolean has) {
        isRefusedByAnother = has;
    }

    /** Returns whether an unrelated cluster runs at a voter, or is all that this node finds. */
    private boolean seemsReplaced() {
        List<Member> members = view == null ? List.of() : List.copyOf(view.members());
        return (isRefusedByAnother && !hasAnyAnswered)
                || members.stream()
                        .filter(member -> !hasAnyAnswered
                                || gone.stream().anyMatch(voter -> voter.node().equals(member.name())))
                        .filter(Member::isLive)
                        .flatMap(member -> NodeAdvertisement.of(member).stream())
                        .anyMatch(node -> node.state() == NodeAdvertisement.State.INITIALISED
                                && !ClusterIdLineage.areRelated(node.clusterId(), cluster));
    }

    private String fateOf(ReplicaAddress voter) {
        if (full.contains(endpointOf(voter))) {
            return FULL;
        } else if (hanging.contains(endpointOf(voter))) {
            return HANGS;
        }
        String ended = met.contains(voter.replica()) ? DIED : ENDED;
        return fates.getOrDefault(voter.replica(), refusing.contains(voter.replica()) ? ended : SILENT);
    }

    /** Notes the voters that a replica names, unless newer ones are known. */
    public void learn(GroupStatus status) {
        if (status.appliedIndex() >= knownAtIndex) {
            knownAtIndex = status.appliedIndex();
            voters = Survey.votersOf(status);
            List<Long> ids = voters.stream().map(ReplicaAddress::replica).toList();
            fates.keySet().retainAll(ids);
            refusing.retainAll(ids);
            met.retainAll(ids);
            missed.keySet().retainAll(ids);
        }
        MembershipView own = view;
        if (own != null) {
            seen(own);
        } else {
            status.members().listed().forEach(this::reported);
        }
    }

    /** A client that is no member knows the members from the replicas. */
    private void reported(SeenMember member) {
        for (ReplicaAddress voter : voters) {
            if (!voter.node().equals(member.name())) {
                continue;
            }
            switch (member.state()) {
                case "left" -> ended(voter, true);
                case "dead" -> ended(voter, false);
                default -> lives(voter);
            }
        }
    }

    /** Returns which voters are gone and what repairs that; empty while a majority answers. */
    public String text(Help help) {
        if (gone.isEmpty()) {
            return "";
        }
        List<String> each = new ArrayList<>();
        for (ReplicaAddress voter : gone) {
            String name = voter.node().isEmpty() ? "replica " + Long.toHexString(voter.replica()) : voter.node();
            each.add(name + " " + fateOf(voter));
        }
        if (gone.stream().anyMatch(voter -> fateOf(voter).equals(FULL))) {
            return "the store has no majority that can write (" + String.join(", ", each)
                    + "). Free space on the disks; the voters then go on by themselves";
        } else if (gone.stream().anyMatch(voter -> fateOf(voter).equals(HANGS))) {
            String byLease = voters.size() == 1
                    ? "stop that node, and the others continue the store"
                    : "an instance with a sound disk continues the store";
            return "the store has no majority that can write (" + String.join(", ", each)
                    + "). Repair the disk; nothing is lost then. Otherwise "
                    + (help == Help.LEASE ? byLease : "stop that node, and run " + COMMAND + " at another");
        }
        if (help == Help.NONE && seemsReplaced()) {
            return "cluster " + Long.toHexString(cluster) + " has no majority (" + String.join(", ", each)
                    + "), and another cluster runs in its place. If that was restored from a backup, restart this"
                    + " node, with an empty data directory if it has one. Otherwise stop the nodes of the other"
                    + " cluster first";
        }
        String which = voters.size() == 1 ? "its only voter is" : gone.size() + " of its " + voters.size() + " voters";
        String verb = voters.size() == 1 ? "" : gone.size() == 1 ? " is" : " are";
        String lost = "the store has lost its majority: " + which + verb + " gone (" + String.join(", ", each) + "). ";
        String again = "Start the voters again if they still have their directories; nothing is lost then. ";
        if (help != Help.NONE && voters.size() == 2 && gone.size() == 1) {
            return lost + "One of the two goes on by itself within seconds, if it reaches the arbiter"
                    + (help == Help.LEASE ? "" : ". If neither does, and the other is gone for good, run " + COMMAND);
        } else if (help == Help.LEASE) {
            return lost + again + "Otherwise the store continues by itself, from the most advanced replica or backup,"
                    + " if the arbiter works and has its record";
        }
        return lost
                + again
                + (gone.stream().anyMatch(this::mayRun)
                        ? "They may still work while this node is cut off: a recovery then makes a second cluster. "
                        : "")
                + "If they are gone for good, run " + COMMAND;
    }

    /** Members declare a voter dead for its silence, too. */
    private boolean mayRun(ReplicaAddress voter) {
        String fate = fateOf(voter);
        return fate.equals(SILENT) || (fate.equals(DIED) && !refusing.contains(voter.replica()));
    }
}
