package io.murmuration.lab.scenario;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedClient.Answer;
import io.murmuration.lab.stack.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The lost update: an account has 1,000, and two clients read it and then withdraw 100 each.
 * Without a guard, the second put overwrites the first, and 900 remain. With a compare-and-set, or
 * a transaction that also books the amount elsewhere, the second fails, reads again and succeeds,
 * and 800 remain. This must also hold if the leader changes meanwhile.
 */
final class BankBalance implements Scenario {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Bytes ACCOUNT = Bytes.of("bank/account");
    private static final int MAX_TRIES = 10;

    private enum Method {
        UNGUARDED,
        COMPARE_AND_SET,
        TRANSACTION
    }

    /**
     * The result of a run.
     *
     * @param booked sum of the amounts booked elsewhere
     * @param tries number of attempts of both clients
     */
    private record End(long balance, long booked, int tries) {}

    @Override
    public String name() {
        return "bank-balance-800";
    }

    @Override
    public String question() {
        return "Two clients read 1,000 and withdraw 100 each: are 800 left if the writes are guarded?";
    }

    @Override
    public ScenarioResult run(ScenarioOptions options) {
        ScenarioResult.Builder result = new ScenarioResult.Builder(this);
        int runs = options.pick(4, 40, 400);
        for (Method method : Method.values()) {
            List<End> ends = options.each(runs, i -> play(method, options.seed(i), i % 2 == 1));
            long expected = method == Method.UNGUARDED ? 900 : 800;
            String name = method.name().toLowerCase(Locale.ROOT).replace('_', '-');
            result.figure(name + "-balance", ends.get(0).balance())
                    .figure(name + "-tries", ends.stream().mapToInt(End::tries).sum())
                    .require(
                            ends.stream().allMatch(end -> end.balance() == expected),
                            name + " does not end at " + expected + ": " + ends)
                    .require(
                            ends.stream().allMatch(end -> method != Method.TRANSACTION || end.booked() == 200),
                            name + " books the wrong sum: " + ends);
        }
        return result.figure("runs-each", runs).build();
    }

    private static End play(Method method, long seed, boolean leaderChanges) {
        ScriptedCluster cluster = new ScriptedCluster(3, 2, Duration.ofMillis(50), seed);
        for (int i = 1; i <= 2; i++) {
            cluster.client(i).know(List.of(cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3)));
        }
        await(cluster, put(cluster.client(1), ACCOUNT, 1_000));
        List<Answer> read = new ArrayList<>();
        for (int i = 1; i <= 2; i++) {
            read.add(cluster.client(i).read(Op.Range.of(ACCOUNT), ReadMode.LINEARIZABLE, PATIENCE));
        }
        read.forEach(answer -> await(cluster, answer));
        if (leaderChanges) {
            cluster.cutOff(List.of(cluster.leader()), List.of());
        }
        List<Answer> written = new ArrayList<>();
        for (int i = 1; i <= 2; i++) {
            written.add(withdraw(
                    cluster.client(i),
                    i,
                    method,
                    read.get(i - 1).found().entries().get(0)));
        }
        int tries = 0;
        for (int i = 1; i <= 2; i++) {
            await(cluster, written.get(i - 1));
            TxnResult last = written.get(i - 1).result();
            tries++;
            for (int more = 0; more < MAX_TRIES && last != null && !last.succeeded(); more++) {
                KeyValue current =
                        ((OpResult.Found) last.results().get(0)).entries().get(0);
                Answer again = withdraw(cluster.client(i), i, method, current);
                await(cluster, again);
                last = again.result();
                tries++;
            }
        }
        cluster.heal();
        Answer end = cluster.client(1)
                .read(Op.Range.of(KeyRange.prefix(Bytes.of("bank/"))), ReadMode.LINEARIZABLE, PATIENCE);
        await(cluster, end);
        long balance = 0;
        long booked = 0;
        for (KeyValue entry : end.found().entries()) {
            long sum = Long.parseLong(entry.value().utf8());
            if (entry.key().equals(ACCOUNT)) {
                balance = sum;
            } else {
                booked += sum;
            }
        }
        return new End(balance, booked, tries);
    }

    private static Answer withdraw(ScriptedClient client, int number, Method method, KeyValue account) {
        long left = Long.parseLong(account.value().utf8()) - 100;
        Op pay = new Op.Put(ACCOUNT, Bytes.of(Long.toString(left)), 0, false);
        Op book = new Op.Put(Bytes.of("bank/taken-" + number), Bytes.of("100"), 0, false);
        List<Compare> guards = method == Method.UNGUARDED
                ? List.of()
                : List.of(Compare.unchangedSince(ACCOUNT, account.modRevision()));
        List<Op> then = method == Method.TRANSACTION ? List.of(pay, book) : List.of(pay);
        return client.command(new Txn(guards, then, List.of(Op.Range.of(ACCOUNT))), PATIENCE);
    }

    private static Answer put(ScriptedClient client, Bytes key, long sum) {
        return client.command(Txn.of(new Op.Put(key, Bytes.of(Long.toString(sum)), 0, false)), PATIENCE);
    }

    private static void await(ScriptedCluster cluster, Answer answer) {
        if (!cluster.runUntil(answer::hasEnded, PATIENCE.plusSeconds(5)) || answer.result() == null) {
            throw new IllegalStateException("no response: " + answer.failure());
        }
    }
}
