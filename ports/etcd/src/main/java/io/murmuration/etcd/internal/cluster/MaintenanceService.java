package io.murmuration.etcd.internal.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.AlarmMember;
import io.murmuration.etcd.internal.proto.AlarmRequest;
import io.murmuration.etcd.internal.proto.AlarmResponse;
import io.murmuration.etcd.internal.proto.AlarmType;
import io.murmuration.etcd.internal.proto.DefragmentRequest;
import io.murmuration.etcd.internal.proto.DefragmentResponse;
import io.murmuration.etcd.internal.proto.HashKVRequest;
import io.murmuration.etcd.internal.proto.HashKVResponse;
import io.murmuration.etcd.internal.proto.HashRequest;
import io.murmuration.etcd.internal.proto.HashResponse;
import io.murmuration.etcd.internal.proto.MoveLeaderRequest;
import io.murmuration.etcd.internal.proto.MoveLeaderResponse;
import io.murmuration.etcd.internal.proto.SnapshotRequest;
import io.murmuration.etcd.internal.proto.StatusRequest;
import io.murmuration.etcd.internal.proto.StatusResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** etcd's Maintenance service. */
public final class MaintenanceService {

    /** The release of etcd whose API this is. From this one on, Kubernetes asks for progress. */
    static final String VERSION = "3.5.13";

    static final String CLUSTER_VERSION = "3.5.0";

    private static final long PAGE_BYTES = 4_096;

    private final ActorSystem<?> system;
    private final OwnNode node;
    private final Headers headers;
    private final AtomicBoolean sendsSnapshot = new AtomicBoolean();

    public MaintenanceService(ActorSystem<?> system, OwnNode node, Headers headers) {
        this.system = system;
        this.node = node;
        this.headers = headers;
    }

    public void addTo(Methods methods) {
        String service = "etcdserverpb.Maintenance/";
        methods.unary(
                service + "Status", "maintenance/status", StatusRequest.getDefaultInstance(), (call, none) -> status());
        methods.unary(service + "Alarm", "maintenance/alarm", AlarmRequest.getDefaultInstance(), this::alarm);
        methods.unary(
                service + "Hash", "maintenance/hash", HashRequest.getDefaultInstance(), (call, none) -> hash(call));
        methods.unary(service + "HashKV", "maintenance/hashkv", HashKVRequest.getDefaultInstance(), this::hashKv);
        methods.unary(
                service + "Defragment",
                "maintenance/defragment",
                DefragmentRequest.getDefaultInstance(),
                (call, none) -> CompletableFuture.completedFuture(DefragmentResponse.getDefaultInstance()));
        methods.responses(
                service + "Snapshot",
                "maintenance/snapshot",
                SnapshotRequest.getDefaultInstance(),
                (call, none) -> snapshot(call));
        methods.unary(
                service + "MoveLeader",
                "maintenance/transfer-leadership",
                MoveLeaderRequest.getDefaultInstance(),
                this::moveLeader);
        // No field of the request matters.
        methods.unary(
                service + "Downgrade", "maintenance/downgrade", StatusRequest.getDefaultInstance(), (call, any) -> {
                    throw new EtcdException(Code.UNIMPLEMENTED, "murmuration: a cluster cannot be downgraded");
                });
    }

    private CompletionStage<StatusResponse> status() {
        return node.view().thenCombine(node.store(), (view, store) -> {
            GroupStatus group = view.group();
            StatusResponse.Builder response = StatusResponse.newBuilder()
                    .setHeader(headers.notBefore(store.revision()))
                    .setVersion(VERSION)
                    .setDbSize(sizeOf(store))
                    .setDbSizeInUse(sizeOf(store))
                    .setLeader(view.leader())
                    .setRaftIndex(group.commitIndex())
                    .setRaftAppliedIndex(group.appliedIndex())
                    .setRaftTerm(group.term())
                    .setIsLearner(view.replica() == null || group.role().equals("learner"));
            if (view.leader() == 0) {
                response.addErrors(EtcdException.noLeader().getMessage());
            }
            if (view.isFull(store)) {
                response.addErrors(
                        "memberID:" + Long.toUnsignedString(headers.plain().getMemberId()) + " alarm:NOSPACE ");
            }
            return response.build();
        });
    }

    /** Returns the bytes of keys and history, in whole pages as etcd does, and never 0. */
    static long sizeOf(StoreStatus store) {
        return ((store.liveBytes() + store.historyBytes()) / PAGE_BYTES + 1) * PAGE_BYTES;
    }

    /** The alarm follows the store's size: it cannot be raised, and needs no disarming. */
    private CompletionStage<AlarmResponse> alarm(EtcdCall call, AlarmRequest request) {
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE && request.getAlarm() != AlarmType.NONE) {
            throw new EtcdException(Code.UNIMPLEMENTED, "murmuration: clients cannot raise alarms");
        }
        boolean asks = request.getAction() == AlarmRequest.AlarmAction.GET
                && (request.getAlarm() == AlarmType.NONE || request.getAlarm() == AlarmType.NOSPACE);
        return node.view().thenCombine(node.store(), (view, store) -> {
            AlarmResponse.Builder response = AlarmResponse.newBuilder();
            if (asks && view.isFull(store)) {
                response.setHeader(headers.notBefore(store.revision()))
                        .addAlarms(AlarmMember.newBuilder()
                                .setMemberID(headers.plain().getMemberId())
                                .setAlarm(AlarmType.NOSPACE));
            }
            return response.build();
        });
    }

    private CompletionStage<HashResponse> hash(EtcdCall call) {
        return call.coordination()
                .kv()
                .hash(0)
                .thenApply(keys -> HashResponse.newBuilder()
                        .setHeader(headers.of(keys.revision()))
                        .setHash(folded(keys.hash()))
                        .build());
    }

    private CompletionStage<HashKVResponse> hashKv(EtcdCall call, HashKVRequest request) {
        long revision = Math.max(0, request.getRevision());
        return call.coordination().kv().hash(revision).thenApply(keys -> {
            long compacted = keys.compactedBelow() > 1 ? keys.compactedBelow() : -1;
            if (revision != 0 && revision <= compacted) {
                throw EtcdException.server(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted");
            }
            return HashKVResponse.newBuilder()
                    .setHeader(headers.of(keys.revision()))
                    .setHash(folded(keys.hash()))
                    .setCompactRevision(compacted)
                    .build();
        });
    }

    /** Never 0, as for an empty store: the gateway would leave the field out. */
    private static int folded(long hash) {
        return Long.hashCode(hash) == 0 ? 1 : Long.hashCode(hash);
    }

    private void snapshot(EtcdCall call) {
        if (!sendsSnapshot.compareAndSet(false, true)) {
            throw EtcdException.tooManyRequests();
        }
        call.onClose(() -> sendsSnapshot.set(false));
        Coordination sender = call.coordination();
        // A backup has the secrets of users. The node's own rights need no majority to be checked.
        CompletionStage<Void> allowed = sender.caller().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : sender.users().require(Headers.NEAREST, false, List.of(RightsKeys.ALL));
        call.then(
                allowed.thenCompose(may -> sender.backup()),
                backup -> new SnapshotSender(system, call, headers.of(backup.revision()), backup.padded()).start());
    }

    private CompletionStage<MoveLeaderResponse> moveLeader(EtcdCall call, MoveLeaderRequest request) {
        return node.view()
                .thenCompose(view -> {
                    if (view.replica() == null || !view.replica().isLeader()) {
                        throw EtcdException.server(Code.FAILED_PRECONDITION, "not leader");
                    }
                    if (view.group().replicas().stream()
                            .noneMatch(each -> each.address().replica() == request.getTargetID()
                                    && !each.role().equals("learner"))) {
                        throw EtcdException.server(Code.FAILED_PRECONDITION, "bad leader transferee");
                    }
                    return call.coordination().admin().transfer(request.getTargetID());
                })
                .thenApply(moved -> MoveLeaderResponse.getDefaultInstance());
    }
}
