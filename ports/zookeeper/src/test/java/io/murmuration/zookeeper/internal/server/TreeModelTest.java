package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.store.RevisionContinuation;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeListener;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodeRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random transactions on the store's tree and on a {@link NaiveTree}, with snapshots and new
 * beginnings in between. More seeds with {@code -Dmurmuration.seeds=10000}.
 */
class TreeModelTest implements ZnodeListener {
    private static final long TENTH = 100_000_000;
    private static final String LONG = "/b/" + "ä".repeat(2_000);
    private static final List<String> PATHS =
            List.of("/a", "/a", "/b", "/a/a", "/a/b", "/a/a/a", "/a-b", "/b/ä", LONG, LONG + "/a", LONG + "/a/a");

    private final List<Long> sessions = new ArrayList<>();
    private final List<NaiveTree.Event> events = new ArrayList<>();

    /** The wall clock at each zxid. */
    private final Map<Long, Long> millis = new HashMap<>(Map.of(0L, 0L));

    private SplittableRandom random;
    private Store store = new Store(sessions::contains);
    private NaiveTree tree = NaiveTree.planted();
    private Outcome outcome;
    private long lastSession;
    private long tenths;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("murmuration.seeds", 30) / 10);
    }

    @Override
    public void changed(Change change, String path, AccessList acl, long zxid) {
        events.add(new NaiveTree.Event(change, path));
    }

    @Override
    public void applied(ZnodeRequest request, Outcome applied) {
        outcome = applied;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsEventsAndEveryStatAreThoseOfANaiveTree(long seed) {
        random = new SplittableRandom(seed);
        store.listen(this);
        for (int step = 0; step < 1_000; step++) {
            while (sessions.size() < 3) {
                sessions.add(++lastSession);
                apply(new ZnodeRequest.Attach(lastSession, lastSession, true, Bytes.wrap(new byte[32])));
            }
            switch (random.nextInt(60)) {
                case 0, 1 -> end(List.copyOf(sessions.subList(0, random.nextInt(1, 3))));
                case 2, 3 -> restore(store.freeze());
                case 4 -> beginAnew();
                case 5 -> waitForContainers();
                default -> write();
            }
            elapse();
            tree.assertSameAs(store.znodes());
        }
    }

    private Applied at() {
        millis.put(store.revision() + 1, 1_000 + tenths);
        return new Applied(tenths, tenths * TENTH, 1_000 + tenths, 0);
    }

    private void apply(ZnodeRequest request) {
        store.apply(at(), ByteBuffer.wrap(ZnodeCodec.encode(request)));
    }

    private void become(NaiveTree.Done done) {
        assertThat(events).isEqualTo(done.events());
        events.clear();
        tree = done.tree();
    }

    private void write() {
        long session = any(sessions);
        List<ZnodeOp> ops =
                Stream.generate(this::op).limit(random.nextInt(1, 4)).toList();
        // Few random transactions succeed, so most are extended only by parts that do.
        for (int tries = random.nextInt(12); tries > 0; tries--) {
            List<ZnodeOp> longer =
                    Stream.concat(Stream.of(op()), ops.stream().limit(tries)).toList();
            ops = tree.apply(longer, session, 0).tree() != tree ? longer : ops;
        }
        NaiveTree.Done done = tree.apply(ops, session, store.revision() + 1);
        apply(new ZnodeRequest.Write(session, session, List.of(), ops));

        List<String> results = new ArrayList<>();
        for (Result result : outcome.results()) {
            Znode znode = result.znode();
            results.add(NaiveTree.describe(ops.get(results.size()), result.path(), NaiveTree.statOf(znode)));
            assertThat(znode.ctime()).isEqualTo(millis.get(znode.czxid()));
            assertThat(znode.data().mtime()).isEqualTo(millis.get(znode.data().mzxid()));
        }
        assertThat(
                        outcome.error() == null
                                ? results
                                : NaiveTree.failure(outcome.error().code(), results.size()))
                .as("%s", ops)
                .isEqualTo(done.results());
        assertThat(outcome.zxid()).isEqualTo(store.revision());
        become(done);
    }

    private ZnodeOp op() {
        String path = any(PATHS);
        Bytes data = random.nextInt(4) == 0 ? null : Bytes.of("x".repeat(random.nextInt(3)));
        int version = random.nextBoolean() ? -1 : random.nextInt(3);
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> new ZnodeOp.Create(path, data, AccessList.OPEN, any(List.of(ZnodeOp.Kind.values())), false);
            case 3 -> new ZnodeOp.Create(path, data, AccessList.OPEN, ZnodeOp.Kind.EPHEMERAL, true);
            case 4, 5, 6 -> new ZnodeOp.Delete(path, version);
            case 7, 8 -> new ZnodeOp.SetData(path, data, version);
            case 9, 10 ->
                new ZnodeOp.SetAcl(path, random.nextInt(4) == 0 ? NaiveTree.CLOSED : AccessList.OPEN, version);
            default -> new ZnodeOp.Check(path, version);
        };
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void end(List<Long> ended) {
        long zxid = store.revision() + 1;
        sessions.removeAll(ended);
        store.sessionsEnded(at(), ended.stream().mapToLong(each -> each).toArray());
        becomeWithout(ended, zxid);
    }

    /** The znodes of a session go in any order, as in ZooKeeper. */
    private void becomeWithout(List<Long> ended, long zxid) {
        assertThat(gone()).containsExactlyInAnyOrderElementsOf(tree.ephemerals(Set.copyOf(ended)));
        become(tree.without(gone(), zxid));
    }

    private List<String> gone() {
        return events.stream()
                .filter(each -> each.change() == Change.DELETED)
                .map(NaiveTree.Event::path)
                .toList();
    }

    private void restore(Chunks snapshot) {
        store = new Store(sessions::contains);
        store.listen(this);
        store.restore(snapshot);
    }

    private void beginAnew() {
        long before = store.revision();
        long[] ended = sessions.stream().mapToLong(each -> each).toArray();
        List<Long> all = List.copyOf(sessions);
        sessions.clear();
        // With a complete state and no time-outs the tree is open at once.
        RevisionContinuation continuation = new RevisionContinuation(before + 1_000, true);
        restore(store.beginAnew(at(), ended, session -> 0, continuation).content());
        becomeWithout(all, before + 1);
        assertThat(store.znodes().zxid()).isGreaterThan(before);
    }

    private void elapse() {
        tenths += 50;
        if (store.dueNanos() > tenths * TENTH) {
            return;
        }
        store.elapsed(at());
        List<String> gone = gone();
        assertThat(gone).allMatch(tree::isLeftEmpty);
        become(tree.without(gone, store.revision()));
    }

    /** Four containers may be inside each other, and each takes 13 steps of five seconds. */
    private void waitForContainers() {
        IntStream.range(0, 4 * 13).forEach(each -> elapse());
        assertThat(tree.paths()).noneMatch(tree::isLeftEmpty);
        IntStream.range(0, 13).forEach(each -> elapse());
        assertThat(store.dueNanos()).isEqualTo(Long.MAX_VALUE);
    }
}
