package io.murmuration.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.murmuration.agent.cli.Murmuration;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.lab.build.Programs;
import io.murmuration.lab.faults.WholeMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * What Kubernetes does to the pods of {@code deploy/kubernetes}, on one machine. Network namespaces
 * are the pods.
 */
@Tag("rollouts")
@Tag("process")
@ExtendWith(WholeMachine.class)
class KubernetesTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String SERVICE_RECORD = "_gossip._udp.murmuration.default.svc.cluster.local";

    private static final String KEYS = "/run/secrets/murmuration/node.keys";

    @TempDir
    private Path folder;

    private Manifests manifests() throws IOException {
        return Manifests.read(Programs.top().resolve("deploy/kubernetes/murmuration.yaml"));
    }

    /** Makes the secret of the manifest, as its page says. */
    private void makeKeys() throws IOException {
        Path keys = Files.createDirectories(folder.resolve("keys"));
        List<String> command = new ArrayList<>(List.of("keys", "shop", "--out", keys.toString()));
        for (int i = 0; i < 5; i++) {
            command.add("murmuration-" + i + "=murmuration-" + i + ".murmuration");
        }
        run(command.toArray(String[]::new));
    }

    private static void run(String... command) {
        assertThat(Murmuration.commandLine().execute(command))
                .as(String.join(" ", command))
                .isZero();
    }

    private MurmurationClient client(Pods pods) throws InterruptedException {
        return MurmurationClient.connect(
                pods.endpoints(),
                Map.of(
                        "murmuration.security.keys",
                        folder.resolve("keys/admin.keys").toString()));
    }

    /** Returns the manifest's pod with another text in its arguments or environment. */
    private PodSpec with(String text, String other) throws IOException {
        PodSpec spec = manifests().set().getSpec().getTemplate().getSpec();
        Container container = spec.getContainers().get(0);
        container.setArgs(container.getArgs().stream()
                .map(each -> each.replace(text, other))
                .toList());
        container.getEnv().forEach(each -> {
            if (each.getValue() != null) {
                each.setValue(each.getValue().replace(text, other));
            }
        });
        return spec;
    }

    private static void awaitVoters(MurmurationClient client, String... nodes) {
        Awaitility.await("voters " + List.of(nodes))
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(client.admin()
                                .status()
                                .toCompletableFuture()
                                .join()
                                .replicas())
                        .filteredOn(replica -> !replica.role().equals("learner"))
                        .extracting(replica -> replica.address().node())
                        .containsExactlyInAnyOrder(nodes));
    }

    @Test
    @Timeout(900)
    void noWriteFailsWhatKubernetesDoes(TestReporter reporter) throws Exception {
        String missing = PodNetwork.missing();
        assumeTrue(missing.isEmpty(), missing);
        makeKeys();
        try (PodNetwork network = new PodNetwork();
                Pods pods = new Pods(manifests(), network, folder)) {
            try {
                live(pods, reporter);
            } catch (Exception | AssertionError e) {
                throw new AssertionError(e.getMessage() + pods.logs(), e);
            }
        }
    }

    @Test
    @Timeout(900)
    void theStoreOfTheDeploymentOutlivesItsPods() throws Exception {
        String missing = PodNetwork.missing();
        assumeTrue(missing.isEmpty(), missing);
        run(
                "keys",
                "shop",
                "--shared",
                "--out",
                Files.createDirectories(folder.resolve("keys")).toString());
        Manifests manifests = Manifests.read(Programs.top().resolve("deploy/kubernetes/deployment.yaml"));
        try (PodNetwork network = new PodNetwork();
                Pods pods = new Pods(manifests, network, folder)) {
            try {
                deploy(
                        pods,
                        manifests.the(Deployment.class).getSpec().getTemplate().getSpec());
            } catch (Exception | AssertionError e) {
                throw new AssertionError(e.getMessage() + pods.logs(), e);
            }
        }
    }

    /** One step of a rolling update, a scale to zero and back. No pod has the number of another. */
    private void deploy(Pods pods, PodSpec spec) throws Exception {
        for (int i = 0; i < 3; i++) {
            pods.start(i, spec);
        }
        pods.awaitReady();
        pods.start(3, spec);
        pods.awaitReady();
        assertThat(pods.stop(0)).isEqualTo(143);
        try (MurmurationClient client = client(pods)) {
            awaitVoters(client, "shop-1", "shop-2", "shop-3");
            client.kv().put(Writer.KEY, "1").toCompletableFuture().join();
        }
        for (int i = 1; i <= 3; i++) {
            assertThat(pods.stop(i)).isEqualTo(143);
        }
        for (int i = 4; i < 7; i++) {
            pods.start(i, spec);
        }
        pods.awaitReady();
        assertThat(pods.get(4).isLive()).isTrue();
        assertThat(pods.get(4).exec("raft", "status")).contains("shop-6");
        try (MurmurationClient client = client(pods)) {
            assertLastWrite(client, 1);
        }
    }

    private void live(Pods pods, TestReporter reporter) throws Exception {
        PodSpec five = with("autopilot.voters=3", "autopilot.voters=5");
        for (int i = 0; i < 5; i++) {
            pods.start(i, five);
        }
        pods.awaitReady();
        Writer writer;
        try (MurmurationClient client = client(pods)) {
            awaitVoters(client, "murmuration-0", "murmuration-1", "murmuration-2", "murmuration-3", "murmuration-4");
            reach(pods);
            writer = new Writer(client);
            try {
                scaleDown(pods, client);
                replace(pods, with("", ""));
            } finally {
                writer.end();
            }
        }
        reporter.publishEntry("writes", writer.acknowledged() + ", the slowest took " + writer.longestMillis() + " ms");
        assertThat(writer.failures).isEmpty();
        startAllElsewhere(pods, writer.acknowledged());
        pods.start(3, with("", "")); // with the volume of before
        pods.awaitReady();
        assertThat(pods.get(1).exec("raft", "decommission", "murmuration-3")).contains("it can be stopped");
        recover(pods, writer.acknowledged());
    }

    /** From inside a pod, where port-forward ends, too, and from another one by the name. */
    private static void reach(Pods pods) throws Exception {
        Pod pod = pods.get(0);
        assertThat(pod.exec("members")).contains("murmuration-4");
        assertThat(pod.exec("backup", "save", "/run/murmuration/1.backup")).contains("whole");
        String own = "https://" + pod.place.address() + ":7180";
        assertThat(pod.exec("backup", "save", "/run/murmuration/2.backup", "--http", own, "--keys", KEYS))
                .contains("whole");
        String byName = "https://murmuration-0.murmuration:7180";
        assertThat(pods.get(1).exec("members", "--http", byName, "--keys", KEYS))
                .contains("murmuration-4");
    }

    /** A lost majority, as the page describes it: one volume is left. */
    private void recover(Pods pods, long acknowledged) throws Exception {
        for (int i = 3; i >= 0; i--) {
            pods.stop(i);
        }
        run("raft", "recover", "--data", data(1));
        run("raft", "reset", "--force", "--data", data(0));
        run("raft", "reset", "--force", "--data", data(2));
        for (int i = 0; i < 3; i++) {
            pods.start(i, with("", ""));
        }
        pods.awaitReady();
        try (MurmurationClient client = client(pods)) {
            assertLastWrite(client, acknowledged);
            awaitVoters(client, "murmuration-0", "murmuration-1", "murmuration-2");
        }
    }

    private String data(int ordinal) {
        return folder.resolve("murmuration-" + ordinal + "-data/data").toString();
    }

    private static void assertLastWrite(MurmurationClient client, long acknowledged) {
        assertThat(client.kv().get(Writer.KEY).toCompletableFuture().join())
                .hasValueSatisfying(entry -> assertThat(entry.value().utf8()).isEqualTo("" + acknowledged));
    }

    private static void scaleDown(Pods pods, MurmurationClient client) throws Exception {
        for (int i = 4; i >= 3; i--) {
            assertThat(pods.get(0).exec("raft", "decommission", "murmuration-" + i))
                    .contains("murmuration-" + i + " is decommissioned: it can be stopped");
            assertThat(pods.stop(i)).isEqualTo(143);
        }
        awaitVoters(client, "murmuration-0", "murmuration-1", "murmuration-2");

        pods.get(2).kill();
        client.kv().put("after", "a kill").toCompletableFuture().join();
        Awaitility.await().atMost(PATIENCE).until(() -> !pods.get(2).isAlive());
    }

    /**
     * Replaces the killed pod, then another one by an update, which begins with the last, and the
     * third because its machine is drained. Each comes back at a new address.
     */
    private static void replace(Pods pods, PodSpec three) throws Exception {
        for (int i = 2; i >= 0; i--) {
            if (i < 2) {
                assertThat(pods.mayEvict()).isTrue();
            }
            pods.stop(i);
            pods.start(i, three);
            assertThat(pods.mayEvict()).as("while a pod starts").isFalse();
            pods.awaitReady();
            assertThat(pods.get(i).isLive()).isTrue();
        }
    }

    /** Every node has a new address, and the seed is a service record. */
    private void startAllElsewhere(Pods pods, long acknowledged) throws Exception {
        int count = pods.count();
        for (int i = 0; i < count; i++) {
            pods.stop(i);
        }
        PodSpec spec = with("--seed=murmuration:7100", "--seed=" + SERVICE_RECORD);
        pods.start(0, spec);
        Awaitility.await().atMost(PATIENCE).until(() -> pods.get(0).isLive());
        assertThat(pods.get(0).isReady()).as("without a majority").isFalse();
        for (int i = 1; i < count; i++) {
            pods.start(i, spec);
        }
        pods.awaitReady();
        try (MurmurationClient client = client(pods)) {
            assertLastWrite(client, acknowledged);
        }
    }
}
