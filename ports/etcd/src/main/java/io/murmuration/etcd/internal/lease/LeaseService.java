package io.murmuration.etcd.internal.lease;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.FormerLeases;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.LeaseGrantRequest;
import io.murmuration.etcd.internal.proto.LeaseGrantResponse;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveRequest;
import io.murmuration.etcd.internal.proto.LeaseLeasesRequest;
import io.murmuration.etcd.internal.proto.LeaseLeasesResponse;
import io.murmuration.etcd.internal.proto.LeaseRevokeRequest;
import io.murmuration.etcd.internal.proto.LeaseRevokeResponse;
import io.murmuration.etcd.internal.proto.LeaseStatus;
import io.murmuration.etcd.internal.proto.LeaseTimeToLiveRequest;
import io.murmuration.etcd.internal.proto.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** etcd's Lease service on {@link Leases}. To its clients, sessions do not exist. */
public final class LeaseService {

    /** etcd grants this much to who asks for less, with its usual election timeout. */
    private static final long MIN_TTL_SECONDS = 2;

    private static final long MILLIS_PER_SECOND = 1_000;

    /** The most that the keys of one lease may take in a response. */
    private static final long KEYS_BYTES = 16 << 20;

    private static final Bytes RESERVED = Bytes.of("/_");

    private final Headers headers;
    private final Kv own;

    /** @param own with the rights of the node */
    public LeaseService(Headers headers, Kv own) {
        this.own = own;
        this.headers = headers;
    }

    public void addTo(Methods methods) {
        String service = "etcdserverpb.Lease/";
        methods.unary(service + "LeaseGrant", "lease/grant", LeaseGrantRequest.getDefaultInstance(), this::grant);
        methods.unary(
                service + "LeaseRevoke",
                "lease/revoke kv/lease/revoke",
                LeaseRevokeRequest.getDefaultInstance(),
                this::revoke);
        methods.stream(
                service + "LeaseKeepAlive",
                "lease/keepalive",
                LeaseKeepAliveRequest.getDefaultInstance(),
                call -> new KeepAlives(call, headers));
        methods.unary(
                service + "LeaseTimeToLive",
                "lease/timetolive kv/lease/timetolive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                this::timeToLive);
        methods.unary(
                service + "LeaseLeases",
                "lease/leases kv/lease/leases",
                LeaseLeasesRequest.getDefaultInstance(),
                (call, request) -> list(call));
    }

    private CompletionStage<LeaseGrantResponse> grant(EtcdCall call, LeaseGrantRequest request) {
        if (request.getTTL() > SessionTable.MAX_LEASE_TTL_MILLIS / MILLIS_PER_SECOND) {
            throw EtcdException.server(Code.OUT_OF_RANGE, "too large lease TTL");
        }
        long ttl = Math.max(MIN_TTL_SECONDS, request.getTTL());
        return own.find(Op.Range.of(FormerLeases.KEY), ReadMode.LINEARIZABLE).thenCompose(wait -> {
            if (wait.first().isPresent()) {
                throw new EtcdException(
                        Code.UNAVAILABLE,
                        "murmuration: the cluster was restored or recovered, and grants no lease until the former"
                                + " ones would have expired: try again; `murmuration raft status` shows when");
            }
            return call.coordination()
                    .leases()
                    .create(request.getID(), Duration.ofSeconds(ttl))
                    .thenApply(id -> LeaseGrantResponse.newBuilder()
                            .setHeader(headers.of(wait.revision()))
                            .setID(id.orElseThrow(
                                    () -> EtcdException.server(Code.FAILED_PRECONDITION, "lease already exists")))
                            .setTTL(ttl)
                            .build());
        });
    }

    private CompletionStage<LeaseRevokeResponse> revoke(EtcdCall call, LeaseRevokeRequest request) {
        Leases leases = call.coordination().leases();
        return find(leases, request.getID())
                .thenCompose(lease -> leases.revoke(
                        lease.orElseThrow(() -> EtcdException.server(Code.NOT_FOUND, "requested lease not found"))
                                .session()))
                .thenCompose(revoked -> headers.current())
                .thenApply(header ->
                        LeaseRevokeResponse.newBuilder().setHeader(header).build());
    }

    private CompletionStage<LeaseTimeToLiveResponse> timeToLive(EtcdCall call, LeaseTimeToLiveRequest request) {
        Coordination node = call.coordination();
        long id = request.getID();
        var response = LeaseTimeToLiveResponse.newBuilder().setID(id).setTTL(-1);
        return find(node.leases(), id)
                .thenCompose(found -> {
                    found.ifPresent(lease -> response.setGrantedTTL(grantedSeconds(lease))
                            .setTTL(lease.remainingMillis() / MILLIS_PER_SECOND));
                    return found.isPresent() && request.getKeys()
                            ? node.kv().keysOf(id).thenCompose(page -> addKeys(node.kv(), response, page, 0))
                            : CompletableFuture.completedFuture(null);
                })
                .thenCombine(
                        headers.current(),
                        (filled, header) -> response.setHeader(header).build());
    }

    /** Adds a page of keys and those that follow, without the reserved ones. */
    private static CompletionStage<Void> addKeys(
            Kv kv, LeaseTimeToLiveResponse.Builder response, List<Bytes> page, long bytesBefore) {
        if (page.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        long bytes = bytesBefore + page.stream().mapToLong(Bytes::size).sum();
        if (bytes > KEYS_BYTES) {
            throw new EtcdException(
                    Code.RESOURCE_EXHAUSTED,
                    "murmuration: the keys of the lease take more than " + KEYS_BYTES + " bytes: ask without keys");
        }
        page.stream().filter(key -> !key.startsWith(RESERVED)).forEach(key -> response.addKeys(Keys.proto(key)));
        return kv.keysOf(response.getID(), page.get(page.size() - 1))
                .thenCompose(next -> addKeys(kv, response, next, bytes));
    }

    private CompletionStage<LeaseLeasesResponse> list(EtcdCall call) {
        return call.coordination().leases().list().thenCombine(headers.current(), (all, header) -> {
            var response = LeaseLeasesResponse.newBuilder().setHeader(header);
            all.stream()
                    .filter(SessionState::lease)
                    .forEach(
                            lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.session())));
            return response.build();
        });
    }

    private static CompletionStage<Optional<SessionState>> find(Leases leases, long id) {
        return leases.describe(id)
                .thenApply(found -> Optional.of(found).filter(SessionState::lease))
                .exceptionallyCompose(failure -> failure.getCause() instanceof CoordinationException refused
                                && refused.reason() == Reason.UNKNOWN_SESSION
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Rounds down, as a client relies on it, but not to 0, which stands for an ended lease. */
    static long grantedSeconds(SessionState lease) {
        return Math.max(1, lease.ttlMillis() / MILLIS_PER_SECOND);
    }
}
