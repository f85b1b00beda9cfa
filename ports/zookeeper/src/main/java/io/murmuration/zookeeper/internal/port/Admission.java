package io.murmuration.zookeeper.internal.port;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.key.Subject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides who may connect, and who may stay. For the thread of the replica. */
final class Admission {

    private final @Nullable LiveKeys keys;
    private final boolean insecure;
    private final LocalTree replica;
    private final Map<Subject, Set<SocketLink>> admitted = new LinkedHashMap<>();

    /** @param insecure whether a cluster with keys admits clients without TLS */
    Admission(@Nullable LiveKeys keys, boolean insecure, LocalTree replica) {
        this.keys = keys;
        this.insecure = insecure;
        this.replica = replica;
    }

    /**
     * Returns why a client is refused; null if it is admitted.
     *
     * @param peer whom its accepted certificate names; null without TLS
     */
    @Nullable
    String refusalOf(@Nullable Subject peer) {
        if (keys == null) {
            return null;
        } else if (peer == null) {
            return insecure
                    ? null
                    : "it does not use TLS; give it a certificate, or set murmuration.zookeeper.insecure = on";
        } else if (PeerCheck.isRevoked(keys.current().keys(), peer)) {
            return "certificate of " + peer.name() + " was revoked";
        }
        return peer.kind() == Subject.Kind.USER ? replica.refusalOf(Caller.user(peer.name(), "")) : null;
    }

    void add(Subject peer, SocketLink link) {
        admitted.computeIfAbsent(peer, first -> new LinkedHashSet<>()).add(link);
    }

    void remove(Subject peer, SocketLink link) {
        Set<SocketLink> links = admitted.get(peer);
        if (links != null && links.remove(link) && links.isEmpty()) {
            admitted.remove(peer);
        }
    }

    /** Ends the connections of those who have lost their right or their certificate. */
    void checkAgain() {
        admitted.forEach((peer, links) -> {
            String refusal = refusalOf(peer);
            if (refusal != null) {
                links.forEach(link -> link.refused(refusal));
            }
        });
    }
}
