package io.murmuration.lab.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.murmuration.agent.AgentMain;
import io.murmuration.lab.faults.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A pod: one process in a network namespace, with the arguments, environment, volumes and probes of
 * its manifest. Users, limits and the read-only file system are left out.
 */
final class Pod {

    private static final Program PROGRAM = Program.ofThisProcess("today");

    final String name;
    final PodNetwork.Place place;
    private final PodSpec spec;
    private final Container container;
    private final Map<String, String> environment = new TreeMap<>();
    private final Path log;
    private final List<String> mounts = new ArrayList<>();
    private @Nullable Process process;

    /** @param folder has a folder for each volume */
    Pod(String name, PodSpec spec, PodNetwork network, PodNetwork.Place place, Path folder) throws IOException {
        this.name = name;
        this.place = place;
        this.spec = spec;
        container = spec.getContainers().get(0);
        log = folder.resolve(name + ".log");
        for (EnvVar each : container.getEnv()) {
            environment.put(each.getName(), each.getValue() != null ? each.getValue() : ofPod(each));
        }
        for (VolumeMount mount : container.getVolumeMounts()) {
            // This checkout may lie below /tmp.
            if (!mount.getMountPath().equals("/tmp")) {
                Path source = folder.resolve(isOfOne(mount.getName()) ? name + "-" + mount.getName() : mount.getName());
                Files.createDirectories(source);
                if (mount.getSubPathExpr() == null) {
                    network.mountPoint(Path.of(mount.getMountPath()));
                } else {
                    source = source.resolve(expanded(mount.getSubPathExpr()));
                    network.mountPointOfFile(Path.of(mount.getMountPath()));
                }
                mounts.add("mount --bind '" + source + "' '" + mount.getMountPath() + "' && ");
            }
        }
    }

    private String ofPod(EnvVar variable) {
        String path = variable.getValueFrom().getFieldRef().getFieldPath();
        return switch (path) {
            case "metadata.name" -> name;
            case "status.podIP" -> place.address();
            case "metadata.labels['topology.kubernetes.io/zone']" -> ""; // as before Kubernetes 1.35
            default -> throw new IllegalArgumentException("no such field of a pod: " + path);
        };
    }

    /** A secret and a claim with a name are the same for all pods. */
    private boolean isOfOne(String volume) {
        return spec.getVolumes().stream()
                .filter(each -> each.getName().equals(volume))
                .noneMatch(each -> each.getSecret() != null || each.getPersistentVolumeClaim() != null);
    }

    private String expanded(String argument) {
        String result = argument;
        for (Map.Entry<String, String> each : environment.entrySet()) {
            result = result.replace("$(" + each.getKey() + ")", each.getValue());
        }
        return result;
    }

    private List<String> java(List<String> options, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(PROGRAM.options());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(options);
        command.addAll(List.of("-cp", PROGRAM.classPath(), AgentMain.class.getName()));
        command.addAll(arguments);
        return command;
    }

    /** Starts the container, or starts it again after its end. */
    void start() throws IOException {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", place.namespace(), "bash", "-c"));
        command.add(String.join("", mounts) + "exec \"$@\"");
        command.add(name);
        String options = environment.getOrDefault("MURMURATION_JAVA_OPTS", "");
        command.addAll(java(
                options.isEmpty() ? List.of() : List.of(options.split(" ", -1)),
                container.getArgs().stream().map(this::expanded).toList()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        builder.environment().put("MURMURATION_RUN", "/run/murmuration"); // as in the image
        process = builder.start();
    }

    /** Runs a command in the container, as {@code kubectl exec} does. */
    String exec(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("nsenter", "-n", "-m", "-t", Long.toString(running().pid())));
        command.addAll(List.of("env", "MURMURATION_RUN=/run/murmuration"));
        command.addAll(java(List.of(), List.of(arguments)));
        return PodNetwork.run(command.toArray(String[]::new));
    }

    private Process running() {
        Process known = process;
        if (known == null) {
            throw new IllegalStateException(name + " was not started");
        }
        return known;
    }

    boolean isAlive() {
        Process known = process;
        return known != null && known.isAlive();
    }

    void kill() {
        running().destroyForcibly();
    }

    /** Ends the pod as Kubernetes does, and returns its exit code. */
    int terminate() throws InterruptedException, IOException {
        running().destroy();
        if (!running().waitFor(spec.getTerminationGracePeriodSeconds(), TimeUnit.SECONDS)) {
            kill();
            throw new IOException(name + " did not end within its grace period: " + log());
        }
        return running().exitValue();
    }

    boolean isReady() {
        return isAlive() && isSuccess(container.getReadinessProbe());
    }

    boolean isLive() {
        return isAlive() && isSuccess(container.getLivenessProbe());
    }

    private boolean isSuccess(Probe probe) {
        HTTPGetAction get = probe.getHttpGet();
        int port = container.getPorts().stream()
                .filter(each -> each.getName().equals(get.getPort().getStrVal()))
                .map(ContainerPort::getContainerPort)
                .findFirst()
                .orElseThrow();
        try {
            HttpsURLConnection connection =
                    (HttpsURLConnection) URI.create("https://" + place.address() + ":" + port + get.getPath())
                            .toURL()
                            .openConnection();
            connection.setSSLSocketFactory(unchecked().getSocketFactory());
            connection.setHostnameVerifier((host, session) -> true);
            int most = probe.getTimeoutSeconds() == null ? 1_000 : 1_000 * probe.getTimeoutSeconds();
            connection.setConnectTimeout(most);
            connection.setReadTimeout(most);
            return connection.getResponseCode() < 400;
        } catch (IOException e) {
            return false;
        }
    }

    /** Kubernetes does not check certificates. */
    private static SSLContext unchecked() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustsAll()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    String log() throws IOException {
        return Files.exists(log) ? Files.readString(log, StandardCharsets.UTF_8) : "";
    }
}
