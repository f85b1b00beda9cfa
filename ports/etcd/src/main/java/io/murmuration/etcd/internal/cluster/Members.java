package io.murmuration.etcd.internal.cluster;

import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.etcd.internal.proto.Member;
import io.murmuration.membership.member.MembershipView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * etcd's list of members. It has the replicas, as learners the live clients with a port, and
 * the nodes that were added and have not come.
 *
 * @param notes by member id: {@code client URL} of a replica, or {@code voter URL...} or {@code
 *     learner URL...} with the peer URLs of a node that was added
 */
record Members(GroupStatus group, MembershipView view, Map<Long, String> notes) {

    /** The endpoint of a member that has the URL of its port. */
    static final String ENDPOINT = "etcd";

    private static final String CLIENT = "client ";
    private static final String VOTER = "voter ";
    private static final String LEARNER = "learner ";

    static String noteOfPort(String url) {
        return CLIENT + url;
    }

    static String noteOf(Member added) {
        return (added.getIsLearner() ? LEARNER : VOTER) + String.join(" ", added.getPeerURLsList());
    }

    /** Returns all, ordered by id. */
    List<Member> all() {
        List<Member> all = started();
        Set<String> taken = addressesOf(all);
        added().stream().filter(each -> !hasAny(taken, each)).forEach(all::add);
        all.sort((one, other) -> Long.compareUnsigned(one.getID(), other.getID()));
        return all;
    }

    Optional<Member> find(long id) {
        return all().stream().filter(each -> each.getID() == id).findFirst();
    }

    Optional<ReplicaAddress> replica(long id) {
        return group.replicas().stream()
                .map(ReplicaStatus::address)
                .filter(each -> each.replica() == id)
                .findFirst();
    }

    boolean isLive(String node) {
        return view.member(node).filter(each -> each.isLive()).isPresent();
    }

    /** Says whether another member has one of its peer URLs. */
    boolean hasUrlOf(Member member) {
        return hasAny(
                addressesOf(all().stream()
                        .filter(other -> other.getID() != member.getID())
                        .toList()),
                member);
    }

    /** Returns the ids of the notes about replicas that are gone, and nodes that have come. */
    List<Long> obsolete() {
        Set<Long> listed = all().stream().map(Member::getID).collect(Collectors.toSet());
        return notes.keySet().stream().filter(id -> !listed.contains(id)).toList();
    }

    private List<Member> started() {
        List<Member> all = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (ReplicaStatus replica : group.replicas()) {
            ReplicaAddress address = replica.address();
            Member.Builder member = Member.newBuilder()
                    .setID(address.replica())
                    .setName(address.node())
                    .addPeerURLs("http://" + address.endpoint())
                    .setIsLearner(replica.role().equals("learner"));
            urlOf(address).ifPresent(member::addClientURLs);
            all.add(member.build());
            names.add(address.node());
        }
        for (var node : view.live()) {
            // A node that was removed from the group still has its advertisement.
            if (!names.contains(node.name()) && NodeAdvertisement.of(node).isEmpty()) {
                node.endpoint(ENDPOINT)
                        .ifPresent(url -> all.add(Member.newBuilder()
                                .setID(OwnNode.idOf(node.name()))
                                .setName(node.name())
                                .addPeerURLs("http://" + node.address())
                                .addClientURLs(url)
                                .setIsLearner(true)
                                .build()));
            }
        }
        return all;
    }

    /** The membership forgets a node that is down, at the latest when all others restart. */
    private Optional<String> urlOf(ReplicaAddress replica) {
        String note = notes.getOrDefault(replica.replica(), "");
        return view.member(replica.node())
                .map(node -> node.endpoint(ENDPOINT))
                .orElseGet(() ->
                        note.startsWith(CLIENT) ? Optional.of(note.substring(CLIENT.length())) : Optional.empty());
    }

    private List<Member> added() {
        List<Member> added = new ArrayList<>();
        notes.forEach((id, note) -> {
            if (note.startsWith(VOTER) || note.startsWith(LEARNER)) {
                List<String> words = List.of(note.split(" ", -1));
                added.add(Member.newBuilder()
                        .setID(id)
                        .addAllPeerURLs(words.subList(1, words.size()))
                        .setIsLearner(note.startsWith(LEARNER))
                        .build());
            }
        });
        return added;
    }

    /** Returns host and port of their peer URLs, and where those that have started gossip. */
    private Set<String> addressesOf(List<Member> members) {
        Set<String> addresses = new HashSet<>();
        for (Member member : members) {
            member.getPeerURLsList().forEach(url -> addresses.add(withoutScheme(url)));
            view.member(member.getName())
                    .ifPresent(node -> addresses.add(node.address().toString()));
        }
        return addresses;
    }

    private static boolean hasAny(Set<String> addresses, Member member) {
        return member.getPeerURLsList().stream().map(Members::withoutScheme).anyMatch(addresses::contains);
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf("://") + "://".length());
    }
}
