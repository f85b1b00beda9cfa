package io.murmuration.etcd.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.proto.AlarmMember;
import io.murmuration.etcd.internal.proto.AlarmRequest;
import io.murmuration.etcd.internal.proto.AlarmResponse;
import io.murmuration.etcd.internal.proto.AlarmType;
import io.murmuration.etcd.internal.proto.HealthCheckRequest;
import io.murmuration.etcd.internal.proto.HealthCheckResponse;
import io.murmuration.etcd.internal.proto.SnapshotRequest;
import io.murmuration.etcd.internal.proto.SnapshotResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class MaintenanceServiceTest {

    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(1, 1, "murmuration.consensus.store.quota = 2 MiB"));
    private final Kv kv = cluster.leader().coordination().kv();
    private final MemoryPort port = new MemoryPort(cluster, cluster.leader());

    @AfterEach
    void close() {
        cluster.close();
    }

    private long put(String key, int bytes) {
        return cluster.await(kv.put(key, "x".repeat(bytes)));
    }

    private MemoryPort.Client<SnapshotResponse> snapshot(boolean reads) {
        var client = port.<SnapshotResponse>open(MAINTENANCE + "Snapshot", Map.of());
        client.full(!reads);
        client.request(SnapshotRequest.getDefaultInstance()).endRequests();
        return client;
    }

    private List<AlarmMember> alarms() {
        return port.<AlarmResponse>call(MAINTENANCE + "Alarm", AlarmRequest.getDefaultInstance())
                .getAlarmsList();
    }

    @Test
    void aSnapshotEndsAsEtcdsDoesAndCanBeRestored(@TempDir Path folder) throws IOException, NoSuchAlgorithmException {
        long revision = put("large", 700_001);
        var client = snapshot(true);
        assertThat(cluster.await(client.ended)).isNull();
        byte[] file = ByteString.copyFrom(
                        client.responses.stream().map(SnapshotResponse::getBlob).toList())
                .toByteArray();
        int end = file.length - 32;

        assertThat(end % 512).isZero();
        assertThat(Arrays.copyOfRange(file, end, file.length))
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, end)));
        assertThat(client.responses)
                .filteredOn(each -> each.getRemainingBytes() == 0)
                .hasSize(1);
        Backup.Restored restored = Backup.restore(Files.write(folder.resolve("db"), file), folder.resolve("data"));
        assertThat(restored.from().groups().get(0).version()).isEqualTo(revision);
        assertThat(restored.from().bytes()).isGreaterThan(700_001);
        file[end] ^= 1;
        assertThatThrownBy(() -> Backup.verify(new ByteArrayInputStream(file))).hasMessageContaining("damaged");
    }

    @Test
    void aClientThatDoesNotReadItsSnapshotGetsNothingAndGivesWayToTheNext() {
        put("large", 700_000);
        var stalled = snapshot(false);
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(cluster.await(snapshot(true).ended)).hasMessage("etcdserver: too many requests");

        assertThat(cluster.await(stalled.ended)).hasMessageContaining("has not read for 30 s");

        assertThat(stalled.responses).isEmpty();
        assertThat(cluster.await(snapshot(true).ended)).isNull();
    }

    @Test
    void theAlarmLastsWhileTheStoreIsFull() {
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(alarms()).isEmpty();
        assertThatThrownBy(() -> LongStream.range(0, 100).forEach(i -> put("fill/" + i, 50_000)))
                .hasMessageContaining("the store is full");

        assertThat(alarms()).extracting(AlarmMember::getAlarm).containsExactly(AlarmType.NOSPACE);
        assertThat(port.page("/health").body()).contains("ALARM NOSPACE");
        cluster.await(kv.delete(KeyRange.prefix(Bytes.of("fill/1"))));

        assertThat(alarms()).isEmpty();
        assertThat(port.page("/health").body()).isEqualTo("{\"health\":\"true\"}");
    }

    @Test
    void metricsTellOfTheStoreAndOfCalls() {
        long revision = put("a", 10_000);
        HealthCheckResponse serving = port.call("grpc.health.v1.Health/Check", HealthCheckRequest.getDefaultInstance());
        assertThatThrownBy(() -> port.call(
                        "grpc.health.v1.Health/Check",
                        HealthCheckRequest.newBuilder().setService("other").build()))
                .hasMessage("unknown service");

        assertThat(serving.getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        String check = "grpc_method=\"Check\",grpc_service=\"grpc.health.v1.Health\",grpc_type=\"unary\"}";
        assertThat(port.page("/metrics").body().lines())
                .contains(
                        "etcd_server_is_leader 1",
                        "etcd_debugging_mvcc_current_revision " + revision,
                        "etcd_mvcc_db_total_size_in_bytes 12288",
                        "grpc_server_started_total{" + check + " 2",
                        "grpc_server_handled_total{grpc_code=\"NotFound\"," + check + " 1");
    }
}
