package io.murmuration.lab.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import org.awaitility.Awaitility;

/** A new cluster of processes with {@code --consul}. */
final class ConsulNodes extends PortNodes {

    private static final int ANSWER_MILLIS = 5_000;

    ConsulNodes(int count, Path folder) throws IOException {
        super("--consul", count, folder);
    }

    /** Waits until each node has all of them in its catalogue. */
    @Override
    void awaitAll() {
        for (String endpoint : endpoints()) {
            Awaitility.await(endpoint + " lists all nodes")
                    .atMost(START)
                    .until(() -> get("http://" + endpoint + "/v1/catalog/nodes").size()
                            == endpoints().size());
        }
    }

    @Override
    boolean leads(String endpoint) {
        try {
            JsonNode group = get(run(endpoints().indexOf(endpoint)).http() + "/raft");
            return group.has("leader") && group.get("leader").equals(group.get("asked"));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the JSON at an address; a missing node if there is no answer, or a refusal. */
    static JsonNode get(String url) {
        try {
            URLConnection connection = URI.create(url).toURL().openConnection();
            connection.setReadTimeout(ANSWER_MILLIS);
            try (InputStream in = connection.getInputStream()) {
                return new ObjectMapper().readTree(in);
            }
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}
