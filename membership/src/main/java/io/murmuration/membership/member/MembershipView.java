package io.murmuration.membership.member;

import io.murmuration.gossip.view.ViewDigest;
import io.murmuration.membership.rendezvous.Rendezvous;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * An immutable view of the cluster, as one node sees it.
 *
 * @param epoch identifies a sequence of versions; a snapshot with another epoch starts a new
 *     sequence
 * @param version number of changes within the epoch
 * @param self name of the node whose view this is
 * @param byName all known members by name, including those that are dead or have left
 * @param isolated whether the node receives nothing from other members, so that the view may be
 *     outdated
 */
public record MembershipView(
        long epoch, long version, String self, SortedMap<String, Member> byName, boolean isolated) {

    public MembershipView {
        byName = MemberMap.of(byName);
    }

    /** Returns all known members, including those that are dead or have left, sorted by name. */
    public Collection<Member> members() {
        return byName.values();
    }

    /** Returns the live members, including suspected ones, sorted by name. */
    public List<Member> live() {
        List<Member> live = new ArrayList<>();
        for (Member member : byName.values()) {
            if (member.isLive()) {
                live.add(member);
            }
        }
        return Collections.unmodifiableList(live);
    }

    /** Returns the member with that name, if it is known. */
    public Optional<Member> member(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /**
     * Returns the live member that owns a key, by rendezvous hashing; empty if none is live.
     *
     * <p>The owner depends only on the key and the names of the live members, and is the same in
     * every process and release. A key moves only if its owner goes, or to a member that comes. The
     * time of a call grows with the number of members.
     *
     * <p>Nodes do not agree on owners: while their views differ, a key may have several or none.
     */
    public Optional<Member> ownerOf(String key) {
        return ownerOf(key, member -> true);
    }

    /**
     * Returns the owner as {@link #ownerOf(String)} does, among some of the live members.
     *
     * @param eligible must decide alike on all nodes, for example by a tag
     */
    public Optional<Member> ownerOf(String key, Predicate<? super Member> eligible) {
        long hash = ViewDigest.hash(key);
        List<Member> candidates =
                members().stream().filter(Member::isLive).filter(eligible).toList();
        long[] hashes = candidates.stream()
                .mapToLong(member -> ViewDigest.hash(member.name()))
                .toArray();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(Rendezvous.choose(hashes, hash)));
    }

    /**
     * Returns the view after {@code event}. It shares all other members with this one.
     *
     * @throws IllegalArgumentException if the event is not the next one
     */
    public MembershipView apply(MembershipEvent event) {
        if (event.version() != version + 1) {
            throw new IllegalArgumentException(
                    "event of version " + event.version() + " does not follow version " + version);
        }
        MemberMap changed = MemberMap.of(byName);
        boolean nowIsolated = isolated;
        if (event instanceof MembershipEvent.MemberChanged change) {
            changed = changed.with(change.member().name(), change.member());
        } else if (event instanceof MembershipEvent.MemberRemoved removed) {
            changed = changed.without(removed.id().name());
        } else if (event instanceof MembershipEvent.ViewIsolated) {
            nowIsolated = true;
        } else if (event instanceof MembershipEvent.ViewConnected) {
            nowIsolated = false;
        }
        return new MembershipView(epoch, event.version(), self, changed, nowIsolated);
    }
}
