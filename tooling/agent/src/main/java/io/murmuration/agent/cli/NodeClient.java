package io.murmuration.agent.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.management.internal.node.JsonTree;
import io.murmuration.security.ClientAccess;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.key.KeyText;
import io.murmuration.security.key.Subject;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Writer;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** HTTP client of one node's management endpoint. */
final class NodeClient {

    private static final int CONNECT_MILLIS = 2_000;
    private static final int READ_MILLIS = 10_000;

    /** Longer than the endpoint's own deadline, as its error names the cause. */
    private static final int STORE_MILLIS = 20_000;

    /** Two heartbeat intervals of the endpoint and a margin. */
    private static final int STREAM_MILLIS = 40_000;

    private static final int MAX_ERROR_BYTES = 8_192;
    private static final byte[] NOTHING = {};
    private static final String EMPTY = "it has no body";

    private final URI base;
    private final @Nullable ClientAccess access;
    private final int mostMillis;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Request(String method, byte[] body, int readMillis) {}

    NodeClient(URI base) {
        this(base, (ClientAccess) null);
    }

    /** Asks with the keys of a node or user. */
    NodeClient(URI base, LiveKeys keys) {
        this(base, ClientAccess.of(keys));
    }

    /** @param access null for a node without keys */
    NodeClient(URI base, @Nullable ClientAccess access) {
        this(base, access, Integer.MAX_VALUE);
    }

    private NodeClient(URI base, @Nullable ClientAccess access, int mostMillis) {
        this.base = base;
        this.access = access;
        this.mostMillis = mostMillis;
    }

    /** Returns a client that waits for {@code most} at the longest until the node answers. */
    NodeClient within(Duration most) {
        return new NodeClient(base, access, (int) Math.min(Integer.MAX_VALUE, most.toMillis()));
    }

    /** Returns the lines that a file for a token needs beside it. */
    List<String> trustLines() {
        if (access == null) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add("cluster: " + access.trust().cluster());
        access.trust()
                .authorities()
                .forEach(authority -> KeyText.write(authority).lines().forEach(lines::add));
        return List.copyOf(lines);
    }

    /** Lets a program that is started with this environment reach the same node. */
    void tell(Map<String, String> environment) {
        environment.put(NodeAddress.VARIABLE, base.toString());
        if (access != null) {
            environment.put(NodeAddress.KEYS_VARIABLE, access.where());
        }
    }

    /** Returns the URL of the management endpoint. */
    URI address() {
        return base;
    }

    /** Returns the JSON at {@code path}. */
    JsonNode get(String path) {
        return read(path, new Request("GET", NOTHING, READ_MILLIS));
    }

    /** Sends a request without a body, and returns the response. */
    JsonNode ask(String method, String path) {
        return read(path, new Request(method, NOTHING, STORE_MILLIS));
    }

    /** Does the same for work that takes as long as the node makes progress. */
    JsonNode askPatiently(String method, String path) {
        return read(path, new Request(method, NOTHING, Integer.MAX_VALUE));
    }

    /** Sends a request with {@code body}, and returns the response. */
    JsonNode send(String method, String path, byte[] body) {
        return read(path, new Request(method, body, STORE_MILLIS));
    }

    private JsonNode read(String path, Request request) {
        try (InputStream in = open(path, request)) {
            return tree(in);
        } catch (JsonProcessingException e) {
            throw noNode(path, e);
        } catch (EOFException e) {
            throw endedEarly(path, e);
        } catch (ReadTimeout e) {
            boolean changes = !request.method().equals("GET");
            throw new CommandFailure(
                    ExitCode.UNDETERMINED,
                    base + " did not answer within " + TimeSpan.show(Math.min(mostMillis, request.readMillis()))
                            + (changes ? "; the request may have taken effect" : ""),
                    e);
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    /**
     * Passes each element of a list in the response to {@code reader}. The response, which can be
     * large, is never in memory as a whole.
     */
    void each(String path, String list, Consumer<JsonNode> reader) {
        parse(path, json -> {
            for (JsonToken next = json.currentToken(); next != null; next = json.nextToken()) {
                if (json.currentToken() == JsonToken.START_ARRAY && list.equals(json.currentName())) {
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        reader.accept(JsonTree.current(json));
                    }
                } else if (json.currentToken() != JsonToken.START_OBJECT) {
                    json.skipChildren();
                }
            }
        });
    }

    /** Writes the response in one line, as {@link #each} does without having it in memory. */
    void copy(String path, Writer out) {
        parse(path, json -> {
            JsonGenerator written =
                    JsonTree.FACTORY.createGenerator(out).disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
            for (JsonToken next = json.currentToken(); next != null; next = json.nextToken()) {
                written.copyCurrentEvent(json);
            }
            written.flush();
            out.write(System.lineSeparator());
        });
    }

    /** Reads the tokens of a response. */
    @FunctionalInterface
    private interface Parsing {

        void run(JsonParser json) throws IOException;
    }

    private void parse(String path, Parsing parsing) {
        InputStream in;
        try {
            in = open(path, new Request("GET", NOTHING, STORE_MILLIS));
        } catch (IOException e) {
            throw unreachable(e);
        }
        try (in;
                JsonParser json = JsonTree.FACTORY.createParser(in)) {
            if (json.nextToken() == null) {
                throw new EOFException(EMPTY);
            }
            parsing.run(json);
        } catch (JsonProcessingException e) {
            throw e instanceof JsonEOFException ? endedEarly(path, e) : noNode(path, e);
        } catch (IOException e) {
            throw endedEarly(path, e);
        }
    }

    private CommandFailure endedEarly(String path, IOException e) {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "the response of " + base + path + " ended early: " + e.getMessage() + "; try again",
                e);
    }

    private JsonNode tree(InputStream in) throws IOException {
        try {
            JsonNode answer = JsonTree.read(JsonTree.FACTORY.createParser(in));
            if (answer.isMissingNode()) {
                throw new EOFException(EMPTY);
            }
            return answer;
        } catch (SocketTimeoutException e) {
            throw new ReadTimeout(e);
        }
    }

    /** The connection is open, but no response came in time. */
    private static final class ReadTimeout extends IOException {

        private static final long serialVersionUID = 1;

        ReadTimeout(SocketTimeoutException cause) {
            super(cause);
        }
    }

    /**
     * Passes name and data of each server-sent event at {@code path} to {@code reader}, until the
     * stream ends.
     */
    void follow(String path, BiConsumer<String, JsonNode> reader) {
        followUntil(path, (event, data) -> {
            reader.accept(event, data);
            return false;
        });
    }

    /** Does the same, until {@code last} returns true. Returns whether it did. */
    boolean followUntil(String path, BiPredicate<String, JsonNode> last) {
        return followUntil("GET", path, last);
    }

    /** Does the same with the events that a request of another method returns. */
    boolean followUntil(String method, String path, BiPredicate<String, JsonNode> last) {
        return followUntil(method, path, NOTHING, last);
    }

    /** Does the same for a request with a body. */
    boolean followUntil(String method, String path, byte[] body, BiPredicate<String, JsonNode> last) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(stream(method, path, body), StandardCharsets.UTF_8))) {
            String event = "";
            @Nullable String line;
            while ((line = in.readLine()) != null) {
                if (line.startsWith("event: ")) {
                    event = line.substring("event: ".length());
                } else if (line.startsWith("data: ")
                        && last.test(
                                event,
                                JsonTree.read(JsonTree.FACTORY.createParser(line.substring("data: ".length()))))) {
                    return true;
                }
            }
            return false;
        } catch (JsonProcessingException e) {
            throw noNode(path, e);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE, "the connection to " + base + " was lost: " + e.getMessage(), e);
        }
    }

    /** Returns the body of the response to a GET of {@code path}. */
    InputStream stream(String path) {
        return stream("GET", path, NOTHING);
    }

    private InputStream stream(String method, String path, byte[] body) {
        try {
            return open(path, new Request(method, body, STREAM_MILLIS));
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    private InputStream open(String path, Request request) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(base + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(Math.min(mostMillis, CONNECT_MILLIS));
        connection.setReadTimeout(Math.min(mostMillis, request.readMillis()));
        connection.setRequestMethod(request.method());
        boolean sends = !request.method().equals("GET");
        if (sends) {
            connection.setDoOutput(true);
        }
        if (connection instanceof HttpsURLConnection encrypted && access != null) {
            connect(encrypted, access);
        } else if (sends) {
            // So the request is sent once. The JDK's client drops the body of a 401 then, which
            // only a node with keys answers.
            connection.setFixedLengthStreamingMode(request.body().length);
        }
        if (sends) {
            try (OutputStream out = connection.getOutputStream()) {
                out.write(request.body());
            }
        }
        int status = status(connection);
        if (status == 200) {
            return connection.getInputStream();
        }
        @Nullable InputStream body = connection.getErrorStream();
        String text = body == null ? "" : new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8).strip();
        throw failure(path, status, text, !request.method().equals("GET"));
    }

    /** Connects, and checks that the other side is a node of the cluster, whatever its address. */
    private static void connect(HttpsURLConnection connection, ClientAccess own) throws IOException {
        if (!own.token().isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + own.token());
        }
        connection.setSSLSocketFactory(new SingleConnection(own.context().getSocketFactory()));
        connection.setHostnameVerifier((host, session) -> true); // checked below, by the cluster's names
        connection.connect();
        try {
            Subject node =
                    PeerCheck.check(own.trust(), connection.getSSLSession().orElseThrow(), Instant.now());
            if (node.kind() == Subject.Kind.USER) {
                throw new IOException("its certificate names " + node + ", not a node");
            }
        } catch (PeerCheck.RefusedException e) {
            String message = String.valueOf(e.getMessage());
            boolean otherAuthority = message.contains("was not issued by a CA of");
            throw new IOException(new CertificateException(
                    otherAuthority
                            ? "the certificate of the node was not issued by the CA of " + own.where() + ": " + message
                            : message,
                    e));
        }
    }

    private static int status(HttpURLConnection connection) throws IOException {
        connection.connect(); // separate, so that its time-out does not count as one of the response
        try {
            return connection.getResponseCode();
        } catch (SocketTimeoutException e) {
            throw new ReadTimeout(e);
        }
    }

    /** Returns the store's own error message, or for other errors the response with its URL. */
    private CommandFailure failure(String path, int status, String text, boolean changes) {
        String response = base + path + " answered " + status + ": " + text;
        int code = ExitCode.ofStatus(status);
        try {
            JsonNode json = JsonTree.read(JsonTree.FACTORY.createParser(text));
            if (json.path("error").isTextual() && json.path("outcome").isTextual()) {
                String effect = switch (json.path("outcome").asText()) {
                    case "unknown" -> changes ? "; the request may have taken effect" : "";
                    case "done" -> "; the request took effect";
                    default -> changes && code == ExitCode.UNDETERMINED ? "; nothing was changed" : "";
                };
                return new CommandFailure(
                        code, RightText.advised(json.path("error").asText()) + effect, json);
            }
            if (json.path("error").isTextual() && (status == 401 || status == 403)) {
                return new CommandFailure(code, json.path("error").asText());
            }
        } catch (IOException e) {
            return new CommandFailure(code, response, e);
        }
        return new CommandFailure(code, response);
    }

    private CommandFailure noNode(String path, JsonProcessingException e) {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                base + path + " did not return JSON: is it the management endpoint of a node? ("
                        + e.getOriginalMessage() + ")",
                e);
    }

    private CommandFailure unreachable(IOException e) {
        if (base.getScheme().equals("http") && e instanceof SocketException && !(e instanceof ConnectException)) {
            String https = "type " + base.toString().replaceFirst("http", "https");
            String advice = access == null ? "give your keys with --keys FILE, and " + https : https;
            return new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "the node at " + base + " ended the connection: if it speaks HTTPS, " + advice
                            + "; if this is another port than that of its management endpoint, use --node NAME",
                    e);
        }
        if (base.getScheme().equals("https") && (e instanceof SSLException || e instanceof SocketTimeoutException)) {
            return new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "no encrypted connection to " + base + " (" + e.getMessage()
                            + "): if the node has no keys, leave out --keys",
                    e);
        }
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new CommandFailure(
                        ExitCode.UNREACHABLE, "no connection to " + base + ": " + cause.getMessage(), e);
            }
        }
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "cannot reach a node at " + base + " (" + e.getMessage() + "): is it running? `murmuration node` "
                        + "prints the address of its management endpoint. " + NodeAddress.OF_APPLICATIONS,
                e);
    }
}
