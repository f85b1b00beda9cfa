package io.murmuration.lab.kubernetes;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.xbill.DNS.Record;

/**
 * The pods of a StatefulSet or a Deployment, treated as Kubernetes does. Each has a new address,
 * and the name and volumes of its number. The headless service is in the DNS.
 */
final class Pods implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String NAMESPACE = "default.svc.cluster.local";

    private final Manifests manifests;
    private final PodNetwork network;
    private final Path folder;
    private final Map<Integer, Pod> running = new TreeMap<>();

    Pods(Manifests manifests, PodNetwork network, Path folder) {
        this.manifests = manifests;
        this.network = network;
        this.folder = folder;
    }

    Pod get(int ordinal) {
        Pod pod = running.get(ordinal);
        if (pod == null) {
            throw new IllegalArgumentException("no pod " + ordinal);
        }
        return pod;
    }

    int count() {
        return running.size();
    }

    /** Starts a pod at a new address, and does not wait for it. */
    void start(int ordinal, PodSpec spec) throws IOException, InterruptedException {
        String name = manifests.name() + "-" + ordinal;
        String search = NAMESPACE + " svc.cluster.local cluster.local";
        Pod pod = new Pod(name, spec, network, network.make(search), folder);
        running.put(ordinal, pod);
        publish();
        pod.start();
        network.atEnd(pod::kill);
    }

    /** Ends a pod for good, or before its replacement. */
    int stop(int ordinal) throws IOException, InterruptedException {
        int code = get(ordinal).terminate();
        running.remove(ordinal);
        publish();
        return code;
    }

    void awaitReady() {
        Awaitility.await("pods are ready")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast(
                        "a container has ended", () -> running.values().stream().anyMatch(pod -> !pod.isAlive()))
                .until(() -> running.values().stream().allMatch(Pod::isReady));
    }

    /**
     * Returns whether the budget allows to evict a pod now. That a pod is ready or not is asked
     * anew.
     */
    boolean mayEvict() {
        int most = manifests.budget().getSpec().getMaxUnavailable().getIntVal();
        long unavailable =
                running.values().stream().filter(pod -> !pod.isReady()).count();
        return unavailable < most;
    }

    /** Puts the pods into the DNS; those that are not ready only if the service says so. */
    private void publish() {
        String service = manifests.service().getMetadata().getName() + "." + NAMESPACE;
        boolean all = Boolean.TRUE.equals(manifests.service().getSpec().getPublishNotReadyAddresses());
        List<Pod> published =
                running.values().stream().filter(pod -> all || pod.isReady()).toList();
        List<Record> addresses = new ArrayList<>();
        for (Pod pod : published) {
            String own = pod.name + "." + service;
            addresses.add(NameServer.address(service, pod.place.address()));
            network.names.set(own, List.of(NameServer.address(own, pod.place.address())));
        }
        network.names.set(service, addresses);
        for (ServicePort port : manifests.service().getSpec().getPorts()) {
            String protocol =
                    port.getProtocol() == null ? "tcp" : port.getProtocol().toLowerCase(Locale.ROOT);
            String name = "_" + port.getName() + "._" + protocol + "." + service;
            network.names.set(
                    name,
                    published.stream()
                            .map(pod -> NameServer.service(name, 0, port.getPort(), pod.name + "." + service))
                            .toList());
        }
    }

    /** Returns the addresses for clients. */
    String endpoints() {
        return String.join(
                ",",
                running.values().stream()
                        .map(pod -> pod.place.address() + ":7300")
                        .toList());
    }

    String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Pod pod : running.values()) {
            String log = pod.log();
            all.append("\n--- ")
                    .append(pod.name)
                    .append(" at ")
                    .append(pod.place.address())
                    .append('\n');
            all.append(log, Math.max(0, log.length() - 6_000), log.length());
        }
        return all.toString();
    }

    @Override
    public void close() {
        running.values().forEach(Pod::kill);
    }
}
