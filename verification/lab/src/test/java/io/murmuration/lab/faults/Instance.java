package io.murmuration.lab.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * One node of a {@link Deployment}.
 *
 * @param folder has its log, and is its folder of temporary files
 */
record Instance(String name, String host, int httpPort, Path folder, JavaProcess process) {

    static final ObjectMapper JSON = new ObjectMapper();

    JsonNode ask(String method, String path) throws IOException {
        return ask(method, path, "");
    }

    /**
     * Sends a request once.
     *
     * @throws IOException unless the status is 200
     */
    JsonNode ask(String method, String path, String body) throws IOException {
        try (InputStream answer = open(method, path, body)) {
            return JSON.readTree(answer);
        }
    }

    InputStream open(String method, String path, String body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + host + ":" + httpPort + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setConnectTimeout((int) Deployment.PATIENCE.toMillis());
        connection.setReadTimeout((int) Deployment.PATIENCE.toMillis());
        if (method.equals("PUT") || method.equals("POST")) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(bytes.length);
            connection.getOutputStream().write(bytes);
        }
        int status = connection.getResponseCode();
        if (status == 200) {
            return connection.getInputStream();
        }
        try (InputStream error = connection.getErrorStream()) {
            String text = error == null ? "" : new String(error.readAllBytes(), StandardCharsets.UTF_8);
            throw new IOException(method + " " + path + " at " + name + ": " + status + " " + text.strip());
        }
    }

    long pid() throws IOException {
        return new RunDirectory(folder.resolve("run")).running().get(0).pid();
    }

    @Override
    public String toString() {
        return name;
    }
}
