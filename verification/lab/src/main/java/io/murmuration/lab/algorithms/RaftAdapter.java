package io.murmuration.lab.algorithms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.MemoryLog;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready;
import io.murmuration.lab.model.Client.Request;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Replica;
import io.murmuration.lab.model.Stamped;
import java.util.stream.LongStream;

/**
 * The product's own {@link Raft} as a node, with its default settings: an election timeout of 10 to
 * 20 ticks, pre-vote and check-quorum. It gets no hints from membership, which make the product's
 * failover faster. Raft counts ids and indexes from 1, nodes and slots from 0.
 */
@SuppressWarnings("this-escape") // The first Raft needs only the fields of a Replica.
public class RaftAdapter extends Replica {

    public record Wrapped(RaftMessage raft) implements Message {
        @Override
        public boolean isHeartbeat() {
            return raft instanceof RaftMessage.Heartbeat || raft instanceof RaftMessage.HeartbeatReply;
        }
    }

    /** A follower passes a request on to its leader. */
    public record Forward(String request) implements Message {}

    private final MemoryLog log =
            new MemoryLog(Configuration.of(LongStream.rangeClosed(1, n).toArray()));
    private Raft raft = open();

    public RaftAdapter(Setup setup) {
        super(setup);
    }

    private Raft open() {
        return new Raft(RaftSettings.of(id + 1L), log, executed(), random.nextLong(), nanos());
    }

    private long nanos() {
        return ticks * TICK * 1_000_000;
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Wrapped wrapped) {
            raft.step(wrapped.raft, nanos());
            carryOut();
        } else if (in.message() instanceof Request request) {
            answerWhenExecuted(in.from(), request.value());
            propose(request.value());
        } else if (in.message() instanceof Forward forward && leader() == id) {
            propose(forward.request);
        }
    }

    /** Tries once to get a request into the log. */
    protected final void propose(String request) {
        if (!isExecuted(request) && leader() == id) {
            raft.propose(request.getBytes(UTF_8));
            carryOut();
        } else if (!isExecuted(request) && leader() != NONE) {
            send(leader(), new Forward(request));
        }
    }

    @Override
    protected void tick() {
        raft.tick(nanos());
        carryOut();
    }

    private void carryOut() {
        while (raft.hasReady()) {
            Ready ready = raft.ready(nanos());
            ready.messages().forEach(this::pass);
            Ready.StorageAppend append = ready.append();
            if (append != null) {
                log.store(append);
                append.responses().forEach(this::pass);
            }
            for (Entry entry : ready.committed()) {
                execute(entry.payload().length == 0 ? NO_OP : new String(entry.payload(), UTF_8));
                raft.applied(entry.index());
            }
        }
    }

    private void pass(RaftMessage message) {
        if (message.to() == raft.id()) {
            raft.step(message, nanos());
        } else {
            send((int) message.to() - 1, new Wrapped(message));
        }
    }

    @Override
    protected void restart() {
        raft = open();
    }

    @Override
    protected final int leader() {
        return (int) raft.leader() - 1;
    }

    @Override
    public final long term() {
        return raft.term();
    }
}
