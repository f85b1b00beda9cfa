package io.murmuration.etcd.internal.watch;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.Event;
import io.murmuration.etcd.internal.proto.WatchCancelRequest;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchProgressRequest;
import io.murmuration.etcd.internal.proto.WatchRequest;
import io.murmuration.etcd.internal.proto.WatchResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The Watch service of one node, with the limits of a test. */
final class WatchRig {

    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    final Cluster cluster;
    final Kv kv;
    final WatchService service;
    private final MemoryPort port;

    /** Admits the sender of each request for a watch. */
    Authenticator gatekeeper;

    WatchRig(Cluster cluster, Node node, int watches, long eventBytes) {
        this.cluster = cluster;
        Coordination coordination = node.coordination();
        kv = coordination.kv();
        port = new MemoryPort(cluster, node);
        gatekeeper = (call, request) -> CompletableFuture.completedFuture(coordination);
        Headers headers = new Headers(coordination);
        headers.reachedLeader(cluster.await(kv.status()).revision());
        LeaderCheck leader = new LeaderCheck(kv, headers);
        service = new WatchService(
                coordination,
                new Headers(coordination),
                (call, request) -> gatekeeper.admit(call, request),
                leader,
                new WatchService.Limits(watches, eventBytes, INTERVAL));
        service.addTo(port.services().methods());
    }

    MemoryPort.Client<WatchResponse> stream() {
        return stream(Map.of());
    }

    MemoryPort.Client<WatchResponse> stream(Map<String, String> metadata) {
        return port.open("etcdserverpb.Watch/Watch", metadata);
    }

    /** Returns a stream on which this watch has been created. */
    MemoryPort.Client<WatchResponse> watch(WatchCreateRequest.Builder watch) {
        MemoryPort.Client<WatchResponse> stream = stream().request(open(watch));
        stream.await(0);
        return stream;
    }

    long put(String key, String value) {
        return cluster.await(kv.put(key, value));
    }

    void settle() {
        cluster.time().advance(Duration.ofMillis(100));
    }

    static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    /** Returns a watch of all keys that begin with {@code name} and a slash. */
    static WatchCreateRequest.Builder below(String name) {
        return key(name + "/").setRangeEnd(ByteString.copyFromUtf8(name + "0"));
    }

    static WatchRequest open(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    static WatchRequest cancel(long id) {
        return WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build();
    }

    static List<Event> events(MemoryPort.Client<WatchResponse> stream) {
        return stream.responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .toList();
    }

    /** Returns the events as {@code key=value} or {@code -key}, with {@code <previous}. */
    static List<String> texts(MemoryPort.Client<WatchResponse> stream) {
        return events(stream).stream().map(WatchRig::text).toList();
    }

    private static String text(Event event) {
        String key = event.getKv().getKey().toStringUtf8();
        String change = event.getType() == Event.EventType.DELETE
                ? "-" + key
                : key + "=" + event.getKv().getValue().toStringUtf8();
        return event.hasPrevKv() ? change + "<" + event.getPrevKv().getValue().toStringUtf8() : change;
    }
}
