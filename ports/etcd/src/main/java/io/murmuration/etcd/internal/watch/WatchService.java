package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Coordination;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.WatchRequest;
import java.time.Duration;

/** The service {@code etcdserverpb.Watch}, and what its streams share. */
public final class WatchService {

    /**
     * The limits of a port.
     *
     * @param watches of all streams; one stream may have four fifths of them
     * @param eventBytes of events that wait for their clients
     * @param progressInterval between two notifications of a watch that has asked for them
     */
    public record Limits(int watches, long eventBytes, Duration progressInterval) {

        /** Leaves room for other requests among the 65,536 that a node may have under way. */
        private static final int MOST_WATCHES = 50_000;

        /** Returns the limits for a node with this heap. */
        public static Limits of(long heap, Duration progressInterval) {
            return new Limits(
                    (int) Math.min(MOST_WATCHES, heap / 6_000), Math.min(256 << 20, heap / 32), progressInterval);
        }

        int streamWatches() {
            return watches - watches / 5;
        }
    }

    final Coordination node;
    final Headers headers;
    final Authenticator gatekeeper;
    final Limits limits;
    final LeaderCheck leader;
    final Feeds feeds;
    final StreamThrottle pace;

    /** The weights of all watches. */
    int watches;

    public WatchService(
            Coordination node, Headers headers, Authenticator gatekeeper, LeaderCheck leader, Limits limits) {
        this.node = node;
        this.headers = headers;
        this.gatekeeper = gatekeeper;
        this.leader = leader;
        this.limits = limits;
        feeds = new Feeds(limits.eventBytes());
        pace = new StreamThrottle(node.kv());
    }

    public void addTo(Methods methods) {
        methods.stream(
                "etcdserverpb.Watch/Watch",
                "watch",
                WatchRequest.getDefaultInstance(),
                call -> new WatchRequests(call, this));
    }
}
