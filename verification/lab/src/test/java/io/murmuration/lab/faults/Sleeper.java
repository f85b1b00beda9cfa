package io.murmuration.lab.faults;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A program that holds a lock until it is lost, and then tries a guarded write. It prints each
 * notification as a line, in the order of their arrival.
 */
final class Sleeper {

    static final String LOCK = "account";
    static final Bytes BALANCE = Bytes.of("balance");
    static final Duration TTL = Duration.ofSeconds(3);

    private static final String MARK = "sleeper: ";
    private static final long ANSWER_SECONDS = 60;

    private Sleeper() {}

    /** Returns the notifications among the lines of the program's log. */
    static List<String> said(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(MARK))
                .map(line -> line.substring(MARK.length()))
                .toList();
    }

    @SuppressWarnings("SystemOut") // the test reads it there
    private static void say(String what) {
        System.out.println(MARK + what);
    }

    /** Arguments: its directory, and the gossip port of a node. */
    public static void main(String[] arguments) throws Exception {
        ClientNode node = ClientNode.start(
                "a", Path.of(arguments[0]), List.of(Integer.valueOf(arguments[1])), (int) ANSWER_SECONDS);
        Coordination coordination = node.coordination();
        CountDownLatch lost = new CountDownLatch(1);
        coordination.kv().watch(WatchSpec.of(KeyRange.single(BALANCE)), event -> {
            if (event instanceof WatchEvent.Changed) {
                say("the balance has changed");
            }
        });
        Session session = coordination.openSession(TTL).toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS);
        session.listen(state -> say("session " + state));
        Held held = coordination.locks().in(session).lock(LOCK).acquire(Duration.ofSeconds(ANSWER_SECONDS));
        held.onLost(() -> {
            say("lost, valid " + held.isValid());
            lost.countDown();
        });
        say("holds " + held.token());
        lost.await();
        Txn late = new Txn(List.of(held.guard()), List.of(new Op.Put(BALANCE, Bytes.of("950"), 0, false)), List.of());
        TxnResult result = coordination.kv().commit(late).toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS);
        say("written " + result.succeeded());
    }
}
