package io.murmuration.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Link;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** The port of a node of a test cluster, without sockets. It runs on the cluster's thread. */
public final class MemoryPort {

    private final Cluster cluster;
    private final Services services;
    private final Executor thread;

    public MemoryPort(Cluster cluster, Node node) {
        this.cluster = cluster;
        services = new Services(node.system(), Duration.ofSeconds(5));
        thread = node.system().executionContext();
    }

    public Services services() {
        return services;
    }

    /** Returns the response to a request, or throws the {@link EtcdException} of the call. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // the test knows the type of the response
    public <R extends Message> R call(String method, Message request) {
        return call(method, request, Map.of());
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the test knows the type of the response
    public <R extends Message> R call(String method, Message request, Map<String, String> metadata) {
        Client<R> client = open(method, metadata);
        client.request(request).endRequests();
        EtcdException failure = cluster.await(client.ended);
        if (failure != null) {
            throw failure;
        }
        return client.responses.get(0);
    }

    /** Returns a request of a method from protobuf's text format. */
    public Message parse(String method, String text) {
        Message.Builder request = services.methods().named(method).prototype().newBuilderForType();
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
        return request.build();
    }

    public Methods.Page page(String path) {
        return cluster.await(services.methods().pageAt(path).apply(Map.of()));
    }

    /** Makes calls with no step of the nodes between them, as the test's thread cannot. */
    public void atOnce(Runnable calls) {
        cluster.await(CompletableFuture.runAsync(calls, thread));
    }

    /** Opens a call of any kind, and lets no time pass. */
    public <R extends Message> Client<R> open(String method, Map<String, String> metadata) {
        return new Client<>(Objects.requireNonNull(services.methods().named(method), method), metadata);
    }

    /** The client's side of a call. */
    public final class Client<R extends Message> implements Link {

        public final List<R> responses = new CopyOnWriteArrayList<>();
        /** Completed with the error, or with null. */
        public final CompletableFuture<EtcdException> ended = new CompletableFuture<>();

        private final Map<String, String> metadata;
        public final EtcdCall call;
        private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
        private volatile boolean full;
        public volatile boolean crowded;
        public volatile InetAddress local = InetAddress.getLoopbackAddress();
        public final List<Message> pieces = new CopyOnWriteArrayList<>();

        private Client(Method method, Map<String, String> metadata) {
            this.metadata = metadata;
            call = services.methods().call(method, this);
            thread.execute(call::open);
        }

        public Client<R> request(Message request) {
            thread.execute(() -> call.received(request));
            return this;
        }

        public void endRequests() {
            thread.execute(call::requestsEnded);
        }

        /** Keeps the answers of the store from the call meanwhile. */
        public void pauseDuring(Runnable steps) {
            resumed = new CompletableFuture<>();
            steps.run();
            resumed.complete(null);
        }

        public void cancel() {
            thread.execute(call::cancelled);
        }

        /** Lets time pass until the response with this index has come. */
        public R await(int index) {
            cluster.await("response " + index, () -> responses.size() > index || ended.isDone());
            if (responses.size() <= index) {
                throw new AssertionError("the call has ended before response " + index, ended.join());
            }
            return responses.get(index);
        }

        /** Makes the call full, as a client does that does not read, or lets it drain. */
        public void full(boolean now) {
            full = now;
            if (!now) {
                thread.execute(call::drained);
            }
        }

        @Override
        public String metadata(String name) {
            return metadata.get(name);
        }

        @Override
        public List<X509Certificate> certificates() {
            return List.of();
        }

        @Override
        public String host() {
            return "127.0.0.1";
        }

        @Override
        public Executor executor() {
            return task -> {
                var _ = resumed.thenRun(() -> thread.execute(task));
            };
        }

        @Override
        @SuppressWarnings("unchecked") // the test knows the type of the response
        public void send(Message response) {
            responses.add((R) response);
        }

        @Override
        public void sendPiece(Message piece, long wholeBytes, boolean last) {
            pieces.add(piece);
            if (last) {
                Message.Builder whole = piece.newBuilderForType();
                pieces.forEach(whole::mergeFrom);
                assertThat(pieces.stream().mapToLong(Message::getSerializedSize).sum())
                        .isEqualTo(wholeBytes);
                send(whole.build());
            }
        }

        @Override
        public long readBytes() {
            return 0;
        }

        @Override
        public InetAddress localAddress() {
            return local;
        }

        @Override
        public boolean isFull() {
            return full;
        }

        @Override
        public boolean isCrowded() {
            return crowded;
        }

        @Override
        public void reading(boolean on) {}

        @Override
        public void end(EtcdException failure) {
            ended.complete(failure);
        }
    }
}
