package io.murmuration.etcd.internal.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.CampaignRequest;
import io.murmuration.etcd.internal.proto.CampaignResponse;
import io.murmuration.etcd.internal.proto.LeaderKey;
import io.murmuration.etcd.internal.proto.LeaderRequest;
import io.murmuration.etcd.internal.proto.LeaderResponse;
import io.murmuration.etcd.internal.proto.LockRequest;
import io.murmuration.etcd.internal.proto.LockResponse;
import io.murmuration.etcd.internal.proto.ProclaimRequest;
import io.murmuration.etcd.internal.proto.ProclaimResponse;
import io.murmuration.etcd.internal.proto.ResignRequest;
import io.murmuration.etcd.internal.proto.ResignResponse;
import io.murmuration.etcd.internal.proto.UnlockRequest;
import io.murmuration.etcd.internal.proto.UnlockResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The services {@code v3lockpb.Lock} and {@code v3electionpb.Election}. */
public final class LockService {

    /** The limit for calls that wait or observe. Each has up to two watches of the store. */
    public static final int MOST_WAITING = 5_000;

    /** Of the lease that is granted for a request without one. */
    private static final Duration TTL = Duration.ofSeconds(60);

    private final Headers headers;
    private final int mostWaiting;
    private final AtomicInteger waiting = new AtomicInteger();

    public LockService(Headers headers, int mostWaiting) {
        this.headers = headers;
        this.mostWaiting = mostWaiting;
    }

    public void addTo(Methods methods) {
        String lock = "v3lockpb.Lock/";
        methods.unary(lock + "Lock", "lock/lock", LockRequest.getDefaultInstance(), recipe(this::lock));
        methods.unary(lock + "Unlock", "lock/unlock", UnlockRequest.getDefaultInstance(), recipe(this::unlock));
        String name = "v3electionpb.Election/";
        String path = "election/";
        methods.unary(
                name + "Campaign", path + "campaign", CampaignRequest.getDefaultInstance(), recipe(this::campaign));
        methods.unary(
                name + "Proclaim", path + "proclaim", ProclaimRequest.getDefaultInstance(), recipe(this::proclaim));
        methods.unary(name + "Leader", path + "leader", LeaderRequest.getDefaultInstance(), recipe(this::leader));
        methods.unary(name + "Resign", path + "resign", ResignRequest.getDefaultInstance(), recipe(this::resign));
        methods.responses(name + "Observe", path + "observe", LeaderRequest.getDefaultInstance(), this::observe);
    }

    /**
     * etcd runs these services as its own client, and so their errors have the code UNKNOWN. Those
     * after which another node may help keep theirs.
     */
    private static <Q> BiFunction<EtcdCall, Q, CompletionStage<? extends Message>> recipe(
            BiFunction<EtcdCall, Q, CompletionStage<Message>> handler) {
        return (call, request) -> handler.apply(call, request).exceptionally(failure -> {
            EtcdException known = EtcdException.of(failure);
            throw known.code() == Code.UNAVAILABLE ? known : new EtcdException(Code.UNKNOWN, known.getMessage());
        });
    }

    private CompletionStage<Message> lock(EtcdCall call, LockRequest request) {
        return await(call, request.getName(), request.getLease(), null)
                .thenApply(turn -> LockResponse.newBuilder()
                        .setHeader(headers.of(turn.revision()))
                        .setKey(Keys.proto(turn.own().key()))
                        .build());
    }

    private CompletionStage<Message> unlock(EtcdCall call, UnlockRequest request) {
        CompletableFuture<Long> gone = new CompletableFuture<>();
        KeyQueue.unlock(call, key(request.getKey()), 0, gone);
        return gone.thenApply(revision ->
                UnlockResponse.newBuilder().setHeader(headers.of(revision)).build());
    }

    private CompletionStage<Message> campaign(EtcdCall call, CampaignRequest request) {
        return await(call, request.getName(), request.getLease(), Keys.bytes(request.getValue()))
                .thenApply(turn -> CampaignResponse.newBuilder()
                        .setHeader(headers.of(turn.joined()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(Keys.proto(turn.own().key()))
                                .setRev(turn.own().createRevision())
                                .setLease(turn.own().session()))
                        .build());
    }

    /** @param value that of a candidate; null for a lock */
    private CompletionStage<Waiter.Turn> await(EtcdCall call, ByteString name, long lease, @Nullable Bytes value) {
        enter();
        Waiter waiter = new Waiter(
                call,
                new KeyQueue(call.coordination().kv(), name),
                (value == null ? "mutex" : "election") + ": session is expired");
        CompletionStage<Long> granted = lease != 0
                ? CompletableFuture.completedFuture(lease)
                : call.coordination().leases().create(0, TTL).thenApply(id -> id.orElseThrow());
        granted.thenCompose(id -> waiter.over()).whenComplete((over, failure) -> waiting.decrementAndGet());
        return granted.thenCompose(id -> waiter.join(id, value));
    }

    private void enter() {
        if (waiting.get() >= mostWaiting) {
            throw EtcdException.tooManyRequests();
        }
        waiting.incrementAndGet();
    }

    private CompletionStage<Message> proclaim(EtcdCall call, ProclaimRequest request) {
        LeaderKey own = leaderKey(request.hasLeader(), request.getLeader());
        Bytes key = key(own.getKey());
        if (own.getRev() == 0) {
            throw notLeader();
        }
        return KeyQueue.ifCreatedAt(
                        call.writer(),
                        key,
                        own.getRev(),
                        KeyQueue.put(key, Keys.bytes(request.getValue()), own.getLease()))
                .thenApply(result -> {
                    if (!result.held().get(0)) {
                        throw notLeader();
                    }
                    return ProclaimResponse.newBuilder()
                            .setHeader(headers.of(result.revision()))
                            .build();
                });
    }

    private CompletionStage<Message> resign(EtcdCall call, ResignRequest request) {
        LeaderKey own = leaderKey(request.hasLeader(), request.getLeader());
        Bytes key = key(own.getKey());
        return KeyQueue.ifCreatedAt(call.writer(), key, own.getRev(), KeyQueue.delete(key))
                .thenApply(result -> ResignResponse.newBuilder()
                        .setHeader(headers.of(result.revision()))
                        .build());
    }

    private CompletionStage<Message> leader(EtcdCall call, LeaderRequest request) {
        return new KeyQueue(call.coordination().kv(), request.getName()).first().thenApply(first -> {
            KeyValue entry = first.entry();
            if (entry == null) {
                throw new EtcdException(Code.UNKNOWN, "election: no leader");
            }
            return LeaderResponse.newBuilder()
                    .setHeader(headers.of(first.revision()))
                    .setKv(Keys.proto(entry))
                    .build();
        });
    }

    private void observe(EtcdCall call, LeaderRequest request) {
        enter();
        call.onClose(waiting::decrementAndGet);
        new Observer(call, new KeyQueue(call.coordination().kv(), request.getName()), headers).start();
    }

    private static LeaderKey leaderKey(boolean given, LeaderKey key) {
        if (!given) {
            throw new EtcdException(Code.UNKNOWN, "\"leader\" field must be provided");
        }
        return key;
    }

    private static Bytes key(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdException.server(Code.UNKNOWN, "key is not provided");
        }
        return Keys.bytes(key);
    }

    private static EtcdException notLeader() {
        return new EtcdException(Code.UNKNOWN, "election: not leader");
    }
}
