package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.lab.faults.BankNode.Account;
import io.murmuration.lab.faults.CountingNodes.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Durable accounts on three transient instances send each other money, while the instances are
 * replaced, paused, killed, all stopped, and cut off.
 */
@Tag("faults")
@Tag("process")
@ExtendWith(WholeMachine.class)
class DurableBankTest {

    private static final long GRACE_MILLIS = 60_000;

    /** Longer than the session of a slot, so that it moves. */
    private static final long FAULT_MILLIS = 8_000;

    private record Call(String what, long number, int account, int version, long begun, long ended) {

        static Call of(String line) {
            String[] words = line.split(",", -1);
            long[] numbers =
                    Arrays.stream(words).skip(1).mapToLong(Long::parseLong).toArray();
            return new Call(words[0], numbers[0], (int) numbers[1], (int) numbers[2], numbers[3], numbers[4]);
        }
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private CountingNodes nodes;

    @Test
    void theSumIsExactEachTransferHappensOnceEachReminderFiresAndNoAnswerIsStale(TestReporter reporter)
            throws Exception {
        Path closed = folder.resolve("closed");
        String arbiter = Files.createDirectory(folder.resolve("arbiter")).toString();
        try (CountingNodes started = new CountingNodes(folder, BankNode.class, closed.toString(), arbiter)) {
            nodes = started;
            nodes.add(3);
            awaitAllWork();
            replaceOneByOne();
            pauseAndKill();
            scaleToZero();
            Node cut = nodes.running.get(0);
            nodes.cut(cut);
            awaitWorkWithout(cut);
            nodes.heal(cut);
            awaitAllWork();

            Files.createFile(closed);
            List<Account> accounts = settledAccounts();
            List<Call> calls = new ArrayList<>();
            for (Node each : nodes.all) {
                calls.addAll(callsOf(each));
            }
            reporter.publishEntry(
                    "bank",
                    calls.stream()
                            .collect(Collectors.groupingBy(Call::what, TreeMap::new, Collectors.counting()))
                            .toString());
            checkTransfers(accounts, calls);
            checkAnswers(calls);
        }
    }

    private void replaceOneByOne() throws Exception {
        for (Node old : List.copyOf(nodes.running)) {
            nodes.add(1);
            awaitWork(nodes.running, 0);
            assertThat(nodes.stop(old, GRACE_MILLIS))
                    .as("%s ends in time", old.name())
                    .isTrue();
        }
        awaitAllWork();
    }

    private void pauseAndKill() throws Exception {
        for (Node paused : nodes.running.subList(0, 2)) {
            paused.process().pause();
            awaitWorkWithout(paused);
            paused.process().resume();
            awaitAllWork();
        }
        nodes.kill(nodes.running.get(2));
        nodes.add(1);
        awaitAllWork();
    }

    private void scaleToZero() throws Exception {
        for (Node each : List.copyOf(nodes.running)) {
            assertThat(nodes.stop(each, GRACE_MILLIS))
                    .as("%s ends in time", each.name())
                    .isTrue();
        }
        nodes.add(3);
        awaitAllWork();
    }

    private void awaitWorkWithout(Node absent) {
        awaitWork(nodes.running.stream().filter(each -> !each.equals(absent)).toList(), FAULT_MILLIS);
    }

    private void awaitAllWork() {
        awaitWork(nodes.running, 0);
        await("the instances are the voters", () -> nodes.areVoters(nodes.running));
    }

    private void awaitWork(List<Node> working, long afterMillis) {
        long from = System.currentTimeMillis() + afterMillis;
        for (Node each : working) {
            await(
                    each.name() + " gets answers",
                    () -> callsOf(each).stream()
                                    .filter(call -> call.begun() > from && call.version() > 0)
                                    .count()
                            > 30);
        }
    }

    private static List<Call> callsOf(Node node) throws IOException {
        Path file = node.folder().resolve(BankNode.CALLS);
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(Call::of)
                .toList();
    }

    /** Returns them when two audits in a row agree, and nothing is on its way any more. */
    private List<Account> settledAccounts() {
        Path audit = nodes.running.get(0).folder().resolve(BankNode.AUDIT);
        List<Account> last = new ArrayList<>();
        await("all credits and reminders have come", () -> {
            if (!Files.exists(audit)) {
                return false;
            }
            List<Account> now = List.of(new ObjectMapper().readValue(audit.toFile(), Account[].class));
            Files.delete(audit);
            boolean isSame = now.equals(last);
            last.clear();
            last.addAll(now);
            int debits = Set.copyOf(all(now, Account::debits)).size();
            return isSame
                    && all(now, Account::credits).size() >= debits
                    && all(now, Account::reminded).size() >= debits;
        });
        return last;
    }

    private static List<Long> all(List<Account> accounts, Function<Account, List<Long>> part) {
        return accounts.stream().map(part).flatMap(List::stream).sorted().toList();
    }

    private static void checkTransfers(List<Account> accounts, List<Call> calls) {
        List<Long> debits = all(accounts, Account::debits);
        Set<Long> happened = Set.copyOf(debits);
        assertThat(accounts.stream().mapToLong(Account::balance).sum()).isEqualTo(BankNode.ACCOUNTS * BankNode.OPENING);
        assertThat(debits).hasSameSizeAs(happened);
        assertThat(all(accounts, Account::credits)).isEqualTo(debits);
        assertThat(all(accounts, Account::reminded)).isEqualTo(debits);
        assertThat(calls)
                .filteredOn(call -> call.what().equals(happened.contains(call.number()) ? "refused" : "done"))
                .as("transfers whose outcome is not true")
                .isEmpty();
    }

    /** No answer may have an older version than one that had come before its call began. */
    private static void checkAnswers(List<Call> calls) {
        Map<Integer, List<Call>> byAccount = calls.stream()
                .filter(call -> call.what().equals("read") || call.version() > 0)
                .collect(Collectors.groupingBy(Call::account));
        for (List<Call> own : byAccount.values()) {
            for (Call later : own) {
                assertThat(own.stream()
                                .filter(each -> each.ended() < later.begun() && each.version() > later.version()))
                        .as("newer answers before %s", later)
                        .isEmpty();
            }
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what + " (logs in " + folder + ")")
                .atMost(Deployment.PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .failFast(
                        "an instance has ended: see " + folder,
                        () -> nodes.running.stream()
                                .anyMatch(each -> !each.process().isAlive()))
                .until(condition);
    }
}
