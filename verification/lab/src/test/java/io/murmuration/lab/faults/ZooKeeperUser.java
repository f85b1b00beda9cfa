package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.history.History;
import io.murmuration.testkit.history.LinearizabilityChecker;
import io.murmuration.testkit.history.RegisterModel;
import io.murmuration.testkit.history.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Has a client of ZooKeeper read and write, and records that. The client is one of the resources in
 * {@code zookeeper-clients}, and is driven like an {@link EtcdClient}:
 *
 * <pre>
 * get PATH                      MZXID VERSION VALUE
 * set (PATH VALUE VERSION)...   MZXID...     under way together; 0 if the version is another
 * create PATH, sync, drop                    drop breaks the connection
 * </pre>
 */
final class ZooKeeperUser {
    static final List<String> PATHS = List.of("/a", "/b", "/c", "/d");

    /** What all users have seen. Each value is written once. Thread-safe. */
    static final class Records {
        /** Writes, and reads that follow a {@code sync}. */
        private final History<RegisterModel.Input<Integer>, RegisterModel.Output<Integer>> history =
                new History<>(1_000_000);

        private final Map<String, TreeMap<Long, Integer>> valuesByZxid = new HashMap<>();
        private final List<Read> reads = new ArrayList<>();
        private int lastValue;
        private int answered;

        synchronized int answered() {
            return answered;
        }

        private synchronized int nextValue() {
            return ++lastValue;
        }

        private synchronized int ask(String user, String path, RegisterModel.Input<Integer> input) {
            return history.invoke(user, path, input, System.nanoTime());
        }

        /** @param output null if there was no answer */
        private synchronized void over(int id, RegisterModel.Output<Integer> output) {
            if (output == null) {
                history.unknown(id);
            } else {
                history.ok(id, output, System.nanoTime());
                answered++;
            }
        }

        private synchronized void saw(String path, long zxid, int value) {
            Integer known =
                    valuesByZxid.computeIfAbsent(path, first -> new TreeMap<>()).put(zxid, value);
            assertThat(known).as("the value of %s at %d", path, zxid).isIn(null, value);
        }

        private synchronized void read(Read read) {
            saw(read.path, read.mzxid, read.value);
            reads.add(read);
        }

        /** Returns a summary. */
        synchronized String check(String context) {
            assertThat(LinearizabilityChecker.of(new RegisterModel<>(0)).check(history))
                    .as(context)
                    .isInstanceOf(Verdict.Linearizable.class);
            for (Read read : reads) {
                long newest = valuesByZxid.get(read.path).floorKey(Math.max(read.seen, read.mzxid));
                assertThat(read.mzxid).as("%s, %s", read, context).isEqualTo(newest);
            }
            return answered + " of " + history.operations().size() + " answered, " + reads.size() + " reads in order";
        }
    }

    /** @param seen the highest zxid that its user had seen before, at any znode */
    private record Read(String path, long mzxid, int version, int value, long seen) {}

    private record Write(String path, int value, int version, int id) {}

    private final String name;
    private final EtcdClient client;
    private final Records records;
    private long seen;

    ZooKeeperUser(String name, EtcdClient client, Records records) {
        this.name = name;
        this.client = client;
        this.records = records;
    }

    void step(RandomGenerator random) throws InterruptedException {
        if (random.nextInt(200) == 0) {
            client.ask("drop");
        }
        int at = random.nextInt(PATHS.size());
        String path = PATHS.get(at);
        switch (random.nextInt(5)) {
            case 0 -> set(List.of(begin(path, null), begin(PATHS.get((at + 1) % PATHS.size()), null)));
            case 1 -> {
                Read read = get(path);
                set(List.of(begin(path, read)));
            }
            case 2 -> syncAndGet(path);
            default -> get(path);
        }
    }

    /** Returns whether it was answered. */
    boolean syncAndGet(String path) throws InterruptedException {
        int id = records.ask(name, path, new RegisterModel.Read<>());
        Read read = client.ask("sync").isPresent() ? get(path) : null;
        records.over(id, read == null ? null : new RegisterModel.Got<>(read.value));
        return read != null;
    }

    /** Returns null if there was no answer. */
    private Read get(String path) throws InterruptedException {
        List<String> words = client.ask("get " + path).orElse(null);
        if (words == null) {
            return null;
        }
        Read read = new Read(
                path,
                Long.parseLong(words.get(0)),
                Integer.parseInt(words.get(1)),
                Integer.parseInt(words.get(2)),
                seen);
        records.read(read);
        seen = Math.max(seen, read.mzxid);
        return read;
    }

    /** @param expected null for any version */
    private Write begin(String path, Read expected) {
        int value = records.nextValue();
        int id = records.ask(
                name,
                path,
                expected == null ? new RegisterModel.Write<>(value) : new RegisterModel.Cas<>(expected.value, value));
        return new Write(path, value, expected == null ? -1 : expected.version, id);
    }

    private void set(List<Write> writes) throws InterruptedException {
        Optional<List<String>> zxids = client.ask(writes.stream()
                .map(each -> each.path + " " + each.value + " " + each.version)
                .collect(Collectors.joining(" ", "set ", "")));
        for (int at = 0; at < writes.size(); at++) {
            Write write = writes.get(at);
            long zxid = zxids.isEmpty() ? 0 : Long.parseLong(zxids.get().get(at));
            records.over(write.id, zxids.isEmpty() ? null : new RegisterModel.Done<>(zxid != 0));
            if (zxid != 0) {
                assertThat(zxid)
                        .as("%s follows all that %s has seen and sent", write, name)
                        .isGreaterThan(seen);
                records.saw(write.path, zxid, write.value);
                seen = zxid;
            }
        }
    }
}
