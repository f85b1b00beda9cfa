package io.murmuration.etcd.internal.call;

import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client, from its first request to its end. It belongs to the port's thread: other
 * threads use {@link #execute} and {@link #then}, and may read {@link #coordination}.
 */
public final class EtcdCall {

    private final Method method;
    private final Link link;
    private final Authenticator gatekeeper;
    private final CallCounts counts;
    /** Requests of a stream that came while it was not admitted yet, or did not read. */
    private final ArrayDeque<Message> waiting = new ArrayDeque<>(0);

    private final List<Runnable> whenClosed = new ArrayList<>(0);
    private volatile @Nullable Coordination coordination;
    private @Nullable Stream<Message> stream;
    private @Nullable Runnable whenDrained;
    private boolean begun;
    private boolean reading = true;
    private boolean requestsEnded;
    private boolean closed;

    EtcdCall(Method method, Link link, Authenticator gatekeeper, CallCounts counts) {
        this.method = method;
        this.link = link;
        this.gatekeeper = gatekeeper;
        this.counts = counts;
        method.counts().started.incrementAndGet();
    }

    public Method method() {
        return method;
    }

    /** Returns the way to the client, for its metadata, certificates and host. */
    public Link link() {
        return link;
    }

    /** Returns the node with the rights of the sender. */
    public Coordination coordination() {
        return Objects.requireNonNull(coordination, "the call is not admitted yet");
    }

    /**
     * Returns the store for writes of this call. The node does not send them again after the
     * client's deadline, since the client may have gone on at another node by then.
     */
    public Kv writer() {
        Kv kv = coordination().kv();
        Duration usual = coordination().settings().client().deadline();
        return link.remaining()
                .filter(left -> left.compareTo(usual) < 0)
                .map(kv::within)
                .orElse(kv);
    }

    /** Runs work on the port's thread, unless the call has ended. What it throws ends the call. */
    public void execute(Runnable work) {
        link.executor().execute(() -> run(work));
    }

    /** Goes on with a result on the port's thread, as {@link #execute}. A failure ends the call. */
    public <T> void then(CompletionStage<T> stage, Consumer<T> next) {
        var _ = stage.whenComplete((result, failure) -> execute(() -> {
            if (failure == null) {
                next.accept(result);
            } else {
                fail(failure);
            }
        }));
    }

    private void run(Runnable work) {
        try {
            if (!closed) {
                work.run();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /** Sends a response, unless the call has ended. */
    public void send(Message response) {
        if (!closed) {
            counts.sentBytes.addAndGet(response.getSerializedSize());
            link.send(response);
        }
    }

    /** Sends a piece of the one response, unless the call has ended: see {@link Link#sendPiece}. */
    public void sendPiece(Message piece, long wholeBytes, boolean last) {
        if (!closed) {
            counts.sentBytes.addAndGet(piece.getSerializedSize());
            link.sendPiece(piece, wholeBytes, last);
        }
    }

    /** Says whether to wait for {@link #onDrain} before more is sent. */
    public boolean isFull() {
        return !closed && link.isFull();
    }

    /** Sets what runs whenever a call that was full can send again. */
    public void onDrain(Runnable work) {
        whenDrained = work;
    }

    /** Stops or resumes the requests of a stream. */
    public void reading(boolean on) {
        if (reading != on && !closed) {
            reading = on;
            if (on) {
                execute(this::deliver);
            }
        }
    }

    /** Adds work that runs when the call has ended, for whatever reason. */
    public void onClose(Runnable work) {
        if (closed) {
            work.run();
        } else {
            whenClosed.add(work);
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Ends the call without an error. */
    public void end() {
        close(null);
    }

    /** Ends the call with an error. */
    public void fail(Throwable failure) {
        if (!closed) {
            close(EtcdException.of(failure));
        }
    }

    private void close(@Nullable EtcdException failure) {
        if (!closed) {
            closed = true;
            waiting.clear();
            method.counts().handled.incrementAndGet((failure == null ? Code.OK : failure.code()).number());
            whenClosed.forEach(Runnable::run);
            whenClosed.clear();
            link.end(failure);
        }
    }

    /** Sends the one response when it is there, and ends the call. */
    public void answer(CompletionStage<? extends Message> response) {
        then(response, message -> {
            send(message);
            end();
        });
    }

    void deliverTo(Stream<Message> opened) {
        stream = opened;
        deliver();
    }

    /** The link calls this first. */
    public void open() {
        if (method.manyRequests()) {
            run(() -> admit(method.prototype()));
        }
    }

    /** The link calls this for each request. */
    public void received(Message request) {
        counts.receivedBytes.addAndGet(request.getSerializedSize());
        run(() -> {
            if (method.manyRequests()) {
                waiting.add(request);
                deliver();
            } else if (!begun) {
                admit(request);
            }
        });
    }

    /** The link calls this after the last request. */
    public void requestsEnded() {
        requestsEnded = true;
        if (begun) {
            run(this::deliver);
        } else {
            fail(new EtcdException(Code.INVALID_ARGUMENT, "murmuration: the call has no complete request"));
        }
    }

    /** The link calls this when it is no longer full. */
    public void drained() {
        if (whenDrained != null) {
            run(whenDrained);
        }
    }

    /** The link calls this when the client has cancelled the call, or is gone. */
    public void cancelled() {
        if (!closed) {
            close(new EtcdException(Code.CANCELED, "context canceled"));
        }
    }

    private void admit(Message request) {
        begun = true;
        CompletableFuture<Coordination> admitted =
                gatekeeper.admit(this, request).toCompletableFuture();
        if (admitted.isDone()) {
            start(admitted.join(), request);
        } else {
            then(admitted, rights -> start(rights, request));
        }
    }

    private void start(Coordination rights, Message request) {
        coordination = rights;
        method.start().accept(this, request);
    }

    private void deliver() {
        while (stream != null && reading && !waiting.isEmpty()) {
            stream.request(waiting.remove());
        }
        if (closed || !method.manyRequests()) {
            return;
        }
        if (!requestsEnded) {
            link.reading(waiting.isEmpty());
        } else if (stream != null && waiting.isEmpty()) {
            Stream<Message> ended = stream;
            stream = null;
            ended.requestsEnded();
        }
    }
}
