package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What the endpoint says about a node, for programs with an endpoint of their own. Thread-safe. */
public final class NodeReport {

    private static final long MEMBERS_SECONDS = 5;

    private final ObjectMapper mapper = new ObjectMapper();
    private final ManagedNode node;
    private final ConsensusReadiness consensus;
    private final RaftRoutes raft;

    public NodeReport(ManagedNode node) {
        this.node = node;
        this.consensus = new ConsensusReadiness(node);
        this.raft = new RaftRoutes(node);
    }

    /** Returns why {@code GET /health/ready?agreement} fails; empty if it does not. */
    public Optional<String> notReady() throws InterruptedException {
        return consensus.notReady(true);
    }

    /** Returns the answer of {@code GET /members}. */
    public Map<String, Object> members() throws InterruptedException {
        try {
            return plain(MembersJson.view(
                    node.view(), node.watched().toCompletableFuture().get(MEMBERS_SECONDS, TimeUnit.SECONDS)));
        } catch (ExecutionException | TimeoutException e) {
            // The view is known without the suspicion levels.
            return plain(MembersJson.snapshot(node.view()));
        }
    }

    /** Returns the answer of {@code GET /raft}; empty if the node takes no part in consensus. */
    public Map<String, Object> raft() throws InterruptedException {
        Optional<ClusterStore> store = node.store();
        return store.isEmpty() ? Map.of() : plain(raft.status(store.get()));
    }

    private Map<String, Object> plain(ObjectNode json) {
        return mapper.convertValue(json, new TypeReference<>() {});
    }
}
