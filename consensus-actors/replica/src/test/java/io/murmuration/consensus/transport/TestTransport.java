package io.murmuration.consensus.transport;

import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.member.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A transport on its own event loop, with the events of its receiver. For a single thread. */
final class TestTransport implements AutoCloseable {

    /** An event of the receiver. */
    sealed interface Told {}

    record Received(long connection, Packet packet) implements Told {}

    record Closed(long connection) implements Told {}

    record Unreachable(String endpoint, boolean refused, String why) implements Told {}

    record Broken(NodeId process, boolean refuses) implements Told {}

    private static final long DEADLINE_SECONDS = 30;

    private final EventLoop loop = EventLoop.start(Thread::new, 0);
    private final BlockingQueue<Told> told = new LinkedBlockingQueue<>();
    private final SocketTransport transport;
    private final String endpoint;
    private volatile boolean leads;

    TestTransport(SocketSettings settings) {
        transport = ask(() -> SocketTransport.open(settings, receiver()));
        endpoint = transport.endpoint();
    }

    /** Opens one of the two transports of a node. */
    TestTransport(SocketSettings settings, OwnPort own, boolean listens) {
        transport = ask(() -> (listens
                        ? SocketTransport.open(settings, receiver())
                        : SocketTransport.dialling(settings, receiver()))
                .joinedBy(own));
        endpoint = transport.endpoint();
    }

    private Transport.Receiver receiver() {
        return new Transport.Receiver() {
            @Override
            public void received(long connection, List<Packet> packets) {
                packets.forEach(packet -> told.add(new Received(connection, packet)));
            }

            @Override
            public boolean leads() {
                return leads;
            }

            @Override
            public void closed(long connection) {
                told.add(new Closed(connection));
            }

            @Override
            public void unreachable(String to, boolean refused, String why) {
                told.add(new Unreachable(to, refused, why));
            }
        };
    }

    String endpoint() {
        return endpoint;
    }

    EventLoop loop() {
        return loop;
    }

    void send(TestTransport to, Packet packet) {
        send(to.endpoint(), packet);
    }

    void send(String to, Packet packet) {
        loop.execute(() -> transport.send(to, packet));
    }

    /** Sends from within the loop. */
    void sendHere(String to, Packet packet) {
        transport.send(to, packet);
    }

    /** Answers from within the loop. */
    void answerHere(long connection, Packet packet) {
        transport.answer(connection, packet);
    }

    void answer(long connection, Packet packet) {
        loop.execute(() -> transport.answer(connection, packet));
    }

    void identify(long clusterId) {
        ask(() -> {
            transport.identify(clusterId);
            return true;
        });
    }

    void runsAs(NodeId process) {
        loop.execute(() -> transport.runsAs(process.uid()));
    }

    void observe(Map<NodeId, String> processes) {
        loop.execute(() -> transport.observe(processes, (process, refuses) -> told.add(new Broken(process, refuses))));
    }

    /** Closes all sockets without a word, as the operating system does after a crash. */
    void crash() {
        loop.shutdown();
    }

    void lead() {
        leads = true;
    }

    ClientPlaces clients() {
        return ask(transport::clients);
    }

    TransportStats stats() {
        return ask(transport::stats);
    }

    /** Opens one more transport on this loop. */
    SocketTransport open(SocketSettings settings) {
        return ask(() -> SocketTransport.open(settings, receiver()));
    }

    <T> T ask(Supplier<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                answer.complete(question.get());
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer.join();
    }

    /** Returns the next event of this kind; earlier ones are skipped. */
    <T extends Told> T next(Class<T> kind) throws InterruptedException {
        return next(kind, word -> true);
    }

    <T extends Told> T next(Class<T> kind, Predicate<T> wanted) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        List<Told> others = new ArrayList<>();
        while (true) {
            Told word = told.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (word == null) {
                throw new AssertionError("no " + kind.getSimpleName() + " came, but " + others);
            }
            if (kind.isInstance(word) && wanted.test(kind.cast(word))) {
                return kind.cast(word);
            }
            if (others.size() < 20) {
                others.add(word);
            }
        }
    }

    boolean heardNothing() {
        return told.isEmpty();
    }

    @Override
    public void close() {
        if (loop.isShutdown()) {
            return;
        }
        ask(() -> {
            transport.close();
            return true;
        });
        loop.shutdown();
    }
}
