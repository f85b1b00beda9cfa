package io.murmuration.lab.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.replay.Incident;
import io.murmuration.agent.replay.Records;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.lab.LabMain;
import io.murmuration.lab.stack.ScriptedClient;
import io.murmuration.lab.stack.ScriptedCluster;
import io.murmuration.lab.swim.FaultScript;
import io.murmuration.lab.swim.PauseModel;
import io.murmuration.lab.swim.SwimCluster;
import io.murmuration.lab.swim.SwimCluster.Memory;
import io.murmuration.lab.swim.VirtualNetwork.Conditions;
import io.murmuration.membership.internal.record.CoreRecord;
import io.murmuration.membership.internal.record.RecordClock;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.membership.internal.record.RecordHead;
import io.murmuration.membership.swim.SwimSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Incidents in virtual time, and what a replay of their records says. */
@Tag("lab")
@Tag("slow")
class IncidentsTest {

    @TempDir
    Path folder;

    private record Result(int exitCode, String out, String err) {}

    private static Result replay(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = LabMain.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of("replay"));
        all.addAll(List.of(arguments));
        return new Result(line.execute(all.toArray(String[]::new)), out.toString(), err.toString());
    }

    private Records replayed() throws IOException {
        Records records = new Records();
        records.replay(Records.in(List.of(folder)));
        assertThat(records.problems()).isEmpty();
        return records;
    }

    private static Incident last(Records records, Incident.Kind kind) {
        List<Incident> incidents = records.timeline().incidents().stream()
                .filter(incident -> incident.kind() == kind)
                .toList();
        return incidents.get(incidents.size() - 1);
    }

    @Test
    void anElectionIsExplained() throws IOException {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, Duration.ofMillis(50), 7);
        cluster.record(folder);
        assertThat(cluster.runUntil(() -> cluster.leader() != 0, Duration.ofSeconds(10)))
                .isTrue();
        cluster.run(Duration.ofSeconds(5));
        int former = cluster.leader();
        cluster.pauseNode(former, Duration.ofSeconds(4));
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.leader()).isNotEqualTo(former);

        Records records = replayed();

        Incident election = last(records, Incident.Kind.ELECTION);
        assertThat(election.sentence())
                .startsWith("n" + cluster.leader() + " became the leader of term ")
                .contains(" voted for it after n" + former + " had been silent for ");
        assertThat(records.timeline().stepsOf(election))
                .anyMatch(step -> step.contains("it has not heard n" + former))
                .anyMatch(step -> step.contains("gives n" + cluster.leader() + " its vote for term"))
                .anyMatch(step -> step.contains("has a majority of the votes"));
    }

    private ScriptedCluster electing() {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, Duration.ofMillis(50), 7);
        cluster.record(folder);
        assertThat(cluster.runUntil(() -> cluster.leader() != 0, Duration.ofSeconds(10)))
                .isTrue();
        cluster.run(Duration.ofSeconds(5));
        return cluster;
    }

    /** Returns why there was the last election, as far as the records of these nodes say. */
    private String reason(Integer... nodes) throws IOException {
        Records records = new Records();
        records.replay(Records.in(
                Arrays.stream(nodes).map(node -> folder.resolve("n" + node)).toList()));
        assertThat(records.problems()).isEmpty();
        String sentence = last(records, Incident.Kind.ELECTION).sentence();
        assertThat(sentence).contains(" voted for it").doesNotContain("replica ");
        return sentence.substring(sentence.indexOf(" voted for it") + " voted for it".length());
    }

    @Test
    void eachSetOfRecordsKnowsThatLeadershipWasHandedOver() throws IOException {
        ScriptedCluster cluster = electing();
        int former = cluster.leader();
        int next = former % 3 + 1;
        int third = next % 3 + 1;
        cluster.transferLeadership(next);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.leader()).isEqualTo(next);

        String why = " after n" + former + " had handed leadership over";
        assertThat(reason(1, 2, 3)).isEqualTo(why);
        assertThat(reason(next)).isEqualTo(why);
        assertThat(reason(third)).isEqualTo(why);
        assertThat(reason(former)).isEqualTo(why);
        assertThat(reason(former, third)).isEqualTo(why);
    }

    @Test
    void eachRecordKnowsThatTheProcessOfTheLeaderHadEnded() throws IOException {
        ScriptedCluster cluster = electing();
        int former = cluster.leader();
        cluster.killNode(former);
        cluster.run(Duration.ofSeconds(5));
        int next = cluster.leader();
        int third = 6 - former - next;

        String why = " after the process of n" + former + " had ended";
        assertThat(reason(next)).isEqualTo(why);
        assertThat(reason(third)).isEqualTo(why);
    }

    /** A voter that has just started follows nobody, so that its record has no reason. */
    @Test
    void aRecordThatDoesNotShowTheCauseNamesTheOneThatDoes() throws IOException {
        ScriptedCluster cluster = electing();
        int former = cluster.leader();
        int voter = former % 3 + 1;
        int next = voter % 3 + 1;
        cluster.killNode(voter);
        cluster.run(Duration.ofSeconds(1));
        cluster.cutOff(List.of(former), List.of());
        cluster.restartNode(voter);
        assertThat(cluster.runUntil(() -> cluster.leader() == next, Duration.ofSeconds(10)))
                .isTrue();
        cluster.run(Duration.ofSeconds(3));

        assertThat(reason(voter))
                .isEqualTo("; these records do not show why it asked them to, that of n" + next + " does");
        assertThat(reason(next)).startsWith(" after n" + former + " had been silent for ");
    }

    /** It was dated when the replica applied the entry: after a pause, or after a restart. */
    @Test
    void aLostLockHasTheSameTimeInEachRecord() throws IOException {
        ScriptedCluster cluster = new ScriptedCluster(3, 1, Duration.ofMillis(50), 7);
        cluster.record(folder);
        assertThat(cluster.runUntil(() -> cluster.leader() != 0, Duration.ofSeconds(10)))
                .isTrue();
        claim(cluster, 1, "alpha");
        cluster.run(Duration.ofSeconds(3));
        int late = cluster.leader() % 3 + 1;
        cluster.client(1).pause(Duration.ofSeconds(20));
        cluster.pauseNode(late, Duration.ofSeconds(15));
        cluster.run(Duration.ofSeconds(25));

        List<Long> times = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            Records records = new Records();
            records.replay(Records.in(List.of(folder.resolve("n" + node))));
            Incident loss = last(records, Incident.Kind.LOCK);
            times.add(loss.atNanos());
            boolean isLate = node == late;
            assertThat(records.timeline().stepsOf(loss))
                    .anyMatch(step -> step.contains("takes lock 'nightly' (token ")
                            && step.contains("the leader has done so at ") == isLate);
        }
        assertThat(times).containsOnly(times.get(0));
    }

    @Test
    void aLostLockIsExplained() throws IOException {
        ScriptedCluster cluster = new ScriptedCluster(3, 2, Duration.ofMillis(50), 7);
        cluster.record(folder);
        assertThat(cluster.runUntil(() -> cluster.leader() != 0, Duration.ofSeconds(10)))
                .isTrue();
        claim(cluster, 1, "alpha");
        cluster.run(Duration.ofSeconds(3));
        claim(cluster, 2, "beta");
        cluster.run(Duration.ofSeconds(3));
        cluster.client(1).pause(Duration.ofSeconds(8));
        cluster.run(Duration.ofSeconds(10));

        Records records = replayed();

        Incident loss = last(records, Incident.Kind.LOCK);
        assertThat(loss.sentence())
                .startsWith("alpha lost lock 'nightly', because its session expired: the leader did not hear it for ")
                .contains("its time to live is 5.0 s")
                .endsWith("; beta got it next");
        assertThat(records.timeline().stepsOf(loss))
                .anyMatch(step -> step.contains("hears the client of the session for the last time"))
                .anyMatch(step -> step.contains("takes lock 'nightly' (token "))
                .anyMatch(step -> step.contains("gives it to beta"));
    }

    @Test
    void spansAreRightWhenAClockIsSetMeanwhile() throws IOException {
        for (Duration by : List.of(Duration.ofHours(1), Duration.ofHours(-1))) {
            Path own = folder.resolve("by" + by.toHours());
            ScriptedCluster cluster = new ScriptedCluster(3, 1, Duration.ofMillis(50), 7);
            cluster.record(own);
            assertThat(cluster.runUntil(() -> cluster.leader() != 0, Duration.ofSeconds(10)))
                    .isTrue();
            claim(cluster, 1, "alpha");
            cluster.run(Duration.ofSeconds(3));
            cluster.client(1).pause(Duration.ofSeconds(8));
            cluster.run(Duration.ofSeconds(2));
            cluster.jumpWallClock(cluster.leader(), by);
            cluster.run(Duration.ofSeconds(8));

            Records records = new Records();
            records.replay(Records.in(List.of(own)));

            assertThat(records.problems()).isEmpty();
            assertThat(last(records, Incident.Kind.LOCK).sentence()).contains("did not hear it for 5.");
        }
    }

    /** A part that had an incident between two copies of the folder has two names. */
    @Test
    void aFolderThatWasCopiedTwiceIsReplayedOnce() throws IOException {
        SwimCluster cluster = SwimCluster.of(7, 3, SwimSettings.lan(), Conditions.lan(0));
        cluster.record(folder, 16 << 20);
        cluster.startAll(3, Duration.ofSeconds(1));
        FaultScript.start().at(Duration.ofSeconds(20)).crash("n2").play(cluster);
        cluster.simulation().run(Duration.ofSeconds(40));
        long steps = replayed().steps();
        for (Path file : Records.in(List.of(folder))) {
            Path before = file.resolveSibling(file.getFileName().toString().replace(".incident", ""));
            byte[] whole = Files.readAllBytes(file);
            if (!before.equals(file)) {
                Files.write(before, Arrays.copyOf(whole, whole.length / 2));
            }
        }

        assertThat(replayed().steps()).isEqualTo(steps);
    }

    /** 64 MB of records, and a heap of 48 MB. */
    @Test
    @Tag("process")
    @Tag("operation")
    void aReplayHasOneFileInMemoryAtATime() throws IOException, InterruptedException {
        RecordFolder records = RecordFolder.written(folder, 64 << 20, new RecordClock(() -> 0, () -> 0));
        for (int i = 0; i < 16; i++) {
            RecordHead.Core core = new RecordHead.Core(RecordHead.Kind.MEMBERSHIP, "large-" + i, "n" + i);
            CoreRecord large = new CoreRecord(() -> records, core, out -> out.bytes(new byte[4 << 20]));
            assertThat(large.step(0, 0)).isNotNull();
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        Path said = folder.resolve("said");
        Process process = new ProcessBuilder(
                        java, "-Xmx48m", "-cp", classes, LabMain.class.getName(), "replay", folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();

        assertThat(said).content().doesNotContain("OutOfMemoryError").contains("the records contain no incident");
    }

    private static void claim(ScriptedCluster cluster, int client, String node) {
        ScriptedClient asks = cluster.client(client);
        asks.know(List.of(cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3)));
        long session = asks.openSession(Duration.ofSeconds(5), Duration.ofSeconds(5));
        cluster.run(Duration.ofSeconds(1));
        asks.claim(Acquire.exclusive("nightly", session, Bytes.of("owner")).from(node));
    }

    @Test
    void aVerdictIsExplained() throws IOException {
        SwimCluster cluster = SwimCluster.of(7, 5, SwimSettings.lan(), Conditions.lan(0.01));
        cluster.record(folder, 16 << 20);
        cluster.startAll(5, Duration.ofSeconds(1));
        FaultScript.start().at(Duration.ofSeconds(60)).crash("n4").play(cluster);
        cluster.simulation().run(Duration.ofSeconds(90));

        Records records = replayed();

        Incident verdict = last(records, Incident.Kind.VERDICT);
        assertThat(verdict.sentence())
                .startsWith("n0004 was declared dead, because n000")
                .contains(" had heard nothing from it for ")
                .contains("; its own record ends ");
        assertThat(records.timeline().stepsOf(verdict))
                .anyMatch(step -> step.contains("asks n000"))
                .anyMatch(step -> step.contains("votes that n0004 is dead"))
                .anyMatch(step -> step.contains("holds n0004 dead"));
    }

    /** Parts are small, so that they begin at any moment of the protocol. */
    @Test
    void everyPartIsReplayedWithTheSameResult() throws IOException {
        SwimCluster cluster = SwimCluster.of(8, 20, SwimSettings.lan(), Conditions.lan(0.01));
        cluster.record(folder, 8 * 20_000);
        cluster.pauses(PauseModel.standard());
        cluster.startAll(20, Duration.ofSeconds(1));
        FaultScript.start()
                .at(Duration.ofSeconds(60))
                .crash("n7")
                .at(Duration.ofSeconds(75))
                .restart("n7", Memory.LOST)
                .at(Duration.ofSeconds(90))
                .partition(List.of("n1", "n2", "n3"))
                .after(Duration.ofMinutes(1))
                .heal()
                .play(cluster);
        cluster.simulation().run(Duration.ofMinutes(4));

        Records records = replayed();

        assertThat(records.parts()).isGreaterThan(100);
        assertThat(records.steps()).isGreaterThan(20_000);
    }

    @Test
    void theCommandSaysWhatItCannotRead() throws IOException {
        SwimCluster cluster = SwimCluster.of(7, 4, SwimSettings.lan(), Conditions.lan(0));
        cluster.record(folder, 16 << 20);
        cluster.startAll(4, Duration.ofSeconds(1));
        FaultScript.start().at(Duration.ofSeconds(60)).crash("n4").play(cluster);
        cluster.simulation().run(Duration.ofSeconds(90));
        Path foreign = Files.writeString(folder.resolve("foreign.rec"), "no record");

        Result whole = replay("--what", "verdict", folder.resolve("n0001").toString());
        Result partly = replay(folder.toString());
        Result none = replay(foreign.toString());
        Result missing = replay(folder.resolve("gone").toString());

        assertThat(whole.exitCode()).isZero();
        assertThat(whole.out()).contains("n0004 was declared dead, because ");
        assertThat(partly.exitCode()).isEqualTo(1);
        assertThat(partly.out()).contains("n0004 was declared dead, because ");
        assertThat(partly.err()).contains("foreign.rec: it is no record of a node");
        assertThat(none.exitCode()).isEqualTo(1);
        assertThat(none.err()).contains("the records contain no incident");
        assertThat(missing.exitCode()).isEqualTo(2);
        assertThat(missing.err()).contains("does not exist");
    }
}
