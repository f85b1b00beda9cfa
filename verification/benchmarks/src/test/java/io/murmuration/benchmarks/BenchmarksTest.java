package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("lab")
class BenchmarksTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = Benchmarks.commandLine();
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        return line.execute(arguments);
    }

    @Test
    void helpListsWhatCanBeMeasured() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString()).contains("core", "log", "store", "locks", "embedding", "Exit code 1");
    }

    @Test
    void nothingToMeasureIsAUsageError() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString()).contains("say what to measure");
    }

    @Test
    void aFolderThatIsNotThereIsNamed(@TempDir Path folder) {
        Path missing = folder.resolve("missing");

        assertThat(run("log", "--directory", missing.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("--directory", missing.toString());
    }

    @Test
    void figuresOutOfRangeAreRefused(@TempDir Path folder) {
        assertThat(run("log", "--directory", folder.toString(), "--rounds", "0"))
                .isEqualTo(2);
        assertThat(run("core", "--forks", "0")).isEqualTo(2);
        assertThat(run("core", "--batches", "many")).isEqualTo(2);
        assertThat(err.toString()).contains("--rounds", "--forks", "--batches");
    }

    @Test
    void settingsOfTheStoreBenchmarkAreCheckedBeforeTheStart() {
        assertThat(run("store", "--rounds", "0")).isEqualTo(2);
        assertThat(run("store", "--seconds", "0")).isEqualTo(2);
        assertThat(run("store", "--warmup", "-1")).isEqualTo(2);
        assertThat(run("store", "--kills", "0")).isEqualTo(2);
        assertThat(run("store", "--in-flight", "1,0")).isEqualTo(2);
        assertThat(run("store", "--only", "writes,colours")).isEqualTo(2);
        assertThat(run("store", "--peers", "zookeeper,nobody")).isEqualTo(2);
        assertThat(err.toString())
                .contains("--rounds", "--seconds", "--warmup", "--kills", "--in-flight", "colours", "nobody");
    }

    @Test
    void settingsOfTheBenchmarksOfEtcdsApiAreCheckedBeforeTheStart() {
        assertThat(run("etcd", "--watchers", "0")).isEqualTo(2);
        assertThat(run("etcd", "--only", "failover")).isEqualTo(2);
        assertThat(run("etcd", "--peers", "zookeeper")).isEqualTo(2);
        assertThat(run("kubernetes", "--objects", "0")).isEqualTo(2);
        assertThat(err.toString()).contains("--watchers must", "--only must", "--peers must", "--objects must");
    }

    @Test
    void settingsOfTheBenchmarkOfZooKeepersPortAreCheckedBeforeTheStart(@TempDir Path folder) {
        assertThat(run("zookeeper", "--at", "observer")).isEqualTo(2);
        assertThat(run("zookeeper", "--children", "10", "--watches", "11")).isEqualTo(2);
        assertThat(run("zookeeper", "--program", folder.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("--at must", "--watches must", "--program must");
    }

    @Test
    void settingsOfTheBenchmarkOfConsulsPortAreCheckedBeforeTheStart() {
        assertThat(run("consul", "--peers", "etcd")).isEqualTo(2);
        assertThat(run("consul", "--instances", "1119")).isEqualTo(2);
        assertThat(run("consul", "--queries", "0")).isEqualTo(2);
        assertThat(err.toString()).contains("--peers must", "--instances must", "--queries must");
    }

    @Test
    void settingsOfTheMembershipBenchmarkAreCheckedBeforeTheStart() {
        assertThat(run("membership", "--rounds", "0")).isEqualTo(2);
        assertThat(run("membership", "--idle", "-1")).isEqualTo(2);
        assertThat(run("membership", "--nodes", "10,2")).isEqualTo(2);
        assertThat(run("membership", "--processes", "--nodes", "31")).isEqualTo(2);
        assertThat(run("membership", "--processes", "--peers", "serf")).isEqualTo(2);
        assertThat(run("membership", "--peers", "serf,etcd")).isEqualTo(2);
        assertThat(err.toString()).contains("--rounds must", "--idle must", "10, 2", "[31]", "no peers", "etcd");
    }

    @Test
    void settingsOfTheLockBenchmarkAreCheckedBeforeTheStart() {
        assertThat(run("locks", "--rounds", "0")).isEqualTo(2);
        assertThat(run("locks", "--seconds", "0")).isEqualTo(2);
        assertThat(run("locks", "--warmup", "-1")).isEqualTo(2);
        assertThat(run("locks", "--waiters", "10,0")).isEqualTo(2);
        assertThat(run("locks", "--waiters", "4097")).isEqualTo(2);
        assertThat(run("locks", "--peers", "etcd")).isEqualTo(2);
        assertThat(err.toString()).contains("--rounds", "--seconds", "--warmup", "10, 0", "4097", "etcd");
    }

    @Test
    void settingsOfTheEmbeddingBenchmarkAreCheckedBeforeTheStart() {
        assertThat(run("embedding", "--rounds", "0")).isEqualTo(2);
        assertThat(run("embedding", "--idle", "0")).isEqualTo(2);
        assertThat(run("embedding", "--warmup", "-1")).isEqualTo(2);
        assertThat(run("embedding", "--peers", "etcd")).isEqualTo(2);
        assertThat(err.toString()).contains("--rounds", "--idle", "--warmup", "etcd");
    }
}
