package io.murmuration.lab.faults;

import io.murmuration.security.ClientAccess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;

/** Requests as any program sends them. */
record PlainHttps(String base, ClientAccess access) {

    PlainHttps(String base, Path keys) {
        this(base, ClientAccess.read(keys));
    }

    /**
     * An answer, whatever its status.
     *
     * @param challenge how to authenticate; empty if the answer does not say
     */
    record Answer(int status, String body, String challenge) {}

    String get(String path) throws IOException {
        return ask("GET", path, Map.of()).body();
    }

    Answer ask(String method, String path, Map<String, String> headers) throws IOException {
        return send(method, path, headers, "");
    }

    Answer send(String method, String path, Map<String, String> headers, String text) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection) URI.create(base + path).toURL().openConnection();
        connection.setSSLSocketFactory(access.context().getSocketFactory());
        connection.setHostnameVerifier((host, session) -> true);
        connection.setRequestMethod(method);
        connection.setConnectTimeout(10_000);
        connection.setReadTimeout(120_000); // a node hashes passwords slowly on a busy machine
        headers.forEach(connection::setRequestProperty);
        if (!text.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        }
        int status = connection.getResponseCode();
        String challenge = Objects.requireNonNullElse(connection.getHeaderField("WWW-Authenticate"), "");
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String read = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
            return new Answer(status, read, challenge);
        }
    }
}
