package io.murmuration.benchmarks.peers.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.murmuration.benchmarks.load.LoadClient;
import io.murmuration.benchmarks.load.LoadTarget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** One client of all three servers, which it uses in turn. A range is linearizable by default. */
final class EtcdLoad implements LoadTarget {

    private static final long ASK_MILLIS = 1_000;
    private static final String PREFIX = "k";

    private final List<String> addresses;
    private final Client client;
    private final KV store;
    private volatile @Nullable EtcdWatchers watchers;

    private EtcdLoad(List<String> addresses) {
        String tls = System.getProperty("murmuration.benchmarks.tls", "");
        this.addresses = addresses.stream()
                .map(address -> (tls.isEmpty() ? "http://" : "https://") + address)
                .toList();
        ClientBuilder builder = Client.builder().endpoints(this.addresses.toArray(String[]::new));
        client = (tls.isEmpty() ? builder : secured(builder, Path.of(tls))).build();
        store = client.getKVClient();
    }

    private static ClientBuilder secured(ClientBuilder builder, Path keys) {
        try {
            return builder.sslContext(context -> context.trustManager(
                            keys.resolve("ca.pem").toFile())
                    .keyManager(
                            keys.resolve("server.pem").toFile(),
                            keys.resolve("server.key").toFile()));
        } catch (SSLException e) {
            throw new IllegalArgumentException("keys in " + keys + " cannot be used", e);
        }
    }

    /** Serves as the load's client process. */
    public static void main(String[] arguments) throws Exception {
        LoadClient.main(arguments, EtcdLoad::new);
    }

    private static ByteSequence key(int key) {
        return ByteSequence.from(PREFIX + key, StandardCharsets.US_ASCII);
    }

    @Override
    public CompletionStage<?> write(int key, byte[] value) {
        CompletionStage<PutResponse> put = store.put(key(key), ByteSequence.from(value));
        EtcdWatchers all = watchers;
        return all == null
                ? put
                : put.thenCompose(done -> all.seen(done.getHeader().getRevision()));
    }

    @Override
    public CompletionStage<?> watch(int count) {
        EtcdWatchers all = new EtcdWatchers(client, PREFIX, count);
        watchers = all;
        return all.opened();
    }

    @Override
    public CompletionStage<Integer> read(int key) {
        return store.get(key(key))
                .thenApply(answer -> answer.getKvs().get(0).getValue().size());
    }

    @Override
    public Role role(int server) {
        try {
            StatusResponse status = client.getMaintenanceClient()
                    .statusMember(addresses.get(server))
                    .get(ASK_MILLIS, TimeUnit.MILLISECONDS);
            long leader = status.getLeader();
            return leader == 0 ? Role.ABSENT : leader == status.getHeader().getMemberId() ? Role.LEADER : Role.FOLLOWER;
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            return Role.ABSENT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Role.ABSENT;
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
