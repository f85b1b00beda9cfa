package io.murmuration.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.murmuration.lab.build.Programs;
import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ManifestsTest {

    private static final Path FILE = Programs.top().resolve("deploy/kubernetes/murmuration.yaml");
    private static final Path VOLUME = FILE.resolveSibling("volume.yaml");
    private static final Path DEPLOYMENT = FILE.resolveSibling("deployment.yaml");

    @Test
    void theObjectsBelongTogether() throws IOException {
        Manifests manifests = Manifests.read(FILE);
        StatefulSetSpec set = manifests.set().getSpec();
        Map<String, String> labels = set.getTemplate().getMetadata().getLabels();

        assertThat(set.getServiceName())
                .isEqualTo(manifests.service().getMetadata().getName());
        assertThat(manifests.service().getSpec().getSelector()).isEqualTo(labels);
        assertThat(set.getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(manifests.budget().getSpec().getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(set.getTemplate().getSpec().getContainers().get(0).getArgs())
                .filteredOn(argument -> argument.startsWith("--initial-member="))
                .hasSize(set.getReplicas());
    }

    @Test
    void theObjectsOfTheDeploymentBelongTogether() throws IOException {
        Manifests manifests = Manifests.read(DEPLOYMENT);
        DeploymentSpec deployment = manifests.the(Deployment.class).getSpec();
        Map<String, String> labels = deployment.getTemplate().getMetadata().getLabels();
        PodSpec pod = deployment.getTemplate().getSpec();
        PersistentVolumeClaim claim = manifests.the(PersistentVolumeClaim.class);

        assertThat(manifests.service().getSpec().getSelector()).isEqualTo(labels);
        assertThat(deployment.getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(manifests.budget().getSpec().getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(pod.getContainers().get(0).getArgs())
                .contains(
                        "--seed=" + manifests.service().getMetadata().getName() + ":7100",
                        "--expect=" + deployment.getReplicas());
        assertThat(volumeOf(pod, "--data=").getEmptyDir()).isNotNull();
        assertThat(volumeOf(pod, "--keys=").getSecret()).isNotNull();
        assertThat(volumeOf(pod, "--backup-dir=").getPersistentVolumeClaim().getClaimName())
                .isEqualTo(claim.getMetadata().getName());
        assertThat(claim.getSpec().getAccessModes()).containsExactly("ReadWriteMany");
    }

    /** Returns the volume with the path that an option names. */
    private static Volume volumeOf(PodSpec pod, String option) {
        Container container = pod.getContainers().get(0);
        VolumeMount mount = container.getVolumeMounts().stream()
                .filter(each -> container.getArgs().stream()
                        .anyMatch(argument -> argument.startsWith(option + each.getMountPath())))
                .findFirst()
                .orElseThrow();
        return pod.getVolumes().stream()
                .filter(each -> each.getName().equals(mount.getName()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theDeploymentStopsAPodOnlyWhenAnotherHasCaughtUpAndLetsItHandOver() throws IOException {
        Manifests manifests = Manifests.read(DEPLOYMENT);
        DeploymentSpec deployment = manifests.the(Deployment.class).getSpec();
        PodSpec pod = deployment.getTemplate().getSpec();
        Duration shutdown = ConfigFactory.defaultReference().getDuration("murmuration.consensus.shutdown.timeout");

        assertThat(manifests.service().getSpec().getClusterIP()).isEqualTo("None");
        assertThat(manifests.service().getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(deployment
                        .getStrategy()
                        .getRollingUpdate()
                        .getMaxUnavailable()
                        .getIntVal())
                .isZero();
        assertThat(pod.getContainers().get(0).getReadinessProbe().getHttpGet().getPath())
                .endsWith("?agreement");
        assertThat(pod.getTerminationGracePeriodSeconds()).isGreaterThan(shutdown.toSeconds());
    }

    /** Commands that change the directory of a node run as the node does. */
    @Test
    void thePodForAVolumeIsLikeThatOfItsNode() throws IOException {
        Manifests manifests = Manifests.read(FILE);
        PodSpec node = manifests.set().getSpec().getTemplate().getSpec();
        Container ofNode = node.getContainers().get(0);
        String ordinal = "2";
        Pod pod = Manifests.pod(Files.readString(VOLUME).replace("ORDINAL", ordinal));
        Container container = pod.getSpec().getContainers().get(0);

        assertThat(container.getImage()).isEqualTo(ofNode.getImage());
        assertThat(container.getSecurityContext()).isEqualTo(ofNode.getSecurityContext());
        assertThat(container.getResources()).isEqualTo(ofNode.getResources());
        assertThat(ofNode.getVolumeMounts()).containsAll(container.getVolumeMounts());
        assertThat(pod.getSpec().getSecurityContext()).isEqualTo(node.getSecurityContext());
        String volume = manifests
                .set()
                .getSpec()
                .getVolumeClaimTemplates()
                .get(0)
                .getMetadata()
                .getName();
        assertThat(pod.getSpec().getVolumes().get(0).getPersistentVolumeClaim().getClaimName())
                .isEqualTo(volume + "-" + manifests.set().getMetadata().getName() + "-" + ordinal);
        assertThat(pod.getMetadata().getLabels().entrySet())
                .as("neither a service nor a budget counts it")
                .doesNotContainAnyElementsOf(
                        manifests.service().getSpec().getSelector().entrySet());
    }

    @Test
    void aPodHasAnAddressOfEitherKind() throws IOException {
        List<String> arguments =
                Manifests.read(FILE).set().getSpec().getTemplate().getSpec().getContainers().get(0).getArgs().stream()
                        .filter(each -> each.contains("$(POD_IP)"))
                        .toList();
        assertThat(arguments).hasSize(2);
        for (String address : List.of("10.0.0.7", "fd00::7")) {
            assertThat(arguments)
                    .extracting(each -> each.substring(each.indexOf('=') + 1).replace("$(POD_IP)", address))
                    .allSatisfy(each -> assertThat(Address.parse(each).host()).isEqualTo(address));
        }
    }

    @Test
    void anUnknownFieldIsRefused() throws IOException {
        String wrong = Files.readString(FILE).replace("podManagementPolicy", "podManagmentPolicy");

        assertThatThrownBy(() -> Manifests.parse(wrong)).hasMessageContaining("podManagmentPolicy");
    }
}
