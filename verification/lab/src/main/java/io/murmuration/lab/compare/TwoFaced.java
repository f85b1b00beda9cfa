package io.murmuration.lab.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.lab.algorithms.FastPaxos;
import io.murmuration.lab.algorithms.MultiPaxos;
import io.murmuration.lab.algorithms.Paxos;
import io.murmuration.lab.algorithms.Pbft;
import io.murmuration.lab.algorithms.RaftAdapter;
import io.murmuration.lab.algorithms.RaftCommit;
import io.murmuration.lab.algorithms.TwoPhaseCommit;
import io.murmuration.lab.model.Client;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Participant;
import io.murmuration.lab.model.Stamped;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * The liars of consensus and commit. They follow the protocol, but tell the smaller half of the
 * honest replicas the other value: b for a, a for b, abort for commit.
 */
final class TwoFaced implements Liar {

    private final List<Integer> deceived;
    private final Map<String, Stamped> requests = new TreeMap<>();

    TwoFaced(int n, List<Integer> liars) {
        List<Integer> honest =
                IntStream.range(0, n).boxed().filter(id -> !liars.contains(id)).toList();
        deceived = honest.subList(0, Math.max(1, honest.size() / 2));
    }

    @Override
    public void hear(Stamped in, BiConsumer<Integer, Message> send) {
        if (in.message() instanceof Client.Request request) {
            requests.put(request.value(), in);
        }
    }

    @Override
    public Message instead(int to, Message honest) {
        if (!deceived.contains(to)) {
            return honest;
        } else if (honest instanceof Pbft.PrePrepare told) {
            return new Pbft.PrePrepare(told.view(), told.sequence(), requests.get(other(told.digest())));
        } else if (honest instanceof Pbft.Prepare told) {
            return new Pbft.Prepare(told.view(), told.sequence(), other(told.digest()));
        } else if (honest instanceof Pbft.Commit told) {
            return new Pbft.Commit(told.view(), told.sequence(), other(told.digest()));
        } else if (honest instanceof Paxos.Chosen told) {
            return new Paxos.Chosen(other(told.value()), told.isHeartbeat());
        } else if (honest instanceof MultiPaxos.Chosen told) {
            return new MultiPaxos.Chosen(told.instance(), other(told.value()));
        } else if (honest instanceof FastPaxos.Phase2b told) {
            return new FastPaxos.Chosen(other(told.vote().value()), false);
        } else if (honest instanceof TwoPhaseCommit.Decision told) {
            return new TwoPhaseCommit.Decision(other(told.outcome()));
        } else if (honest instanceof RaftAdapter.Wrapped told && told.raft() instanceof AppendEntries append) {
            return new RaftAdapter.Wrapped(other(append));
        }
        return honest;
    }

    private static AppendEntries other(AppendEntries told) {
        List<Entry> entries = told.entries().stream()
                .map(each -> new Entry(
                        each.term(),
                        each.index(),
                        each.type(),
                        other(new String(each.payload(), UTF_8)).getBytes(UTF_8)))
                .toList();
        return new AppendEntries(
                told.from(), told.to(), told.term(), told.prevIndex(), told.prevTerm(), entries, told.commit());
    }

    private static String other(String value) {
        if (value.equals(Participant.COMMIT) || value.startsWith(RaftCommit.YES)) {
            return Participant.ABORT;
        }
        return value.equals("a") ? "b" : value.equals("b") ? "a" : value;
    }
}
