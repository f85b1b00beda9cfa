package io.murmuration.services.internal;

import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs checks that need a connection or a program. Each takes no longer than its timeout and reads
 * a bounded amount. HTTP and TCP checks connect to the address of the instance and to nothing else.
 */
public final class Probes implements CheckRunner {

    private static final int STATUS_BYTES = 1_024;
    private static final int READ_BYTES = 1 << 16;

    private static final String STATUS = "HTTP/1\\.[01] \\d{3}( .*)?";
    private static final String INTERIM = "HTTP/1\\.1 1(?!01)\\d\\d( .*)?";
    private static final char TLS_ALERT = 0x15;
    private static final String SPEAKS_HTTPS = ": speaks HTTPS? Then check it with https";

    /**
     * The share of its timeout for which a check waits for the rest of a response, or tries HTTPS:
     * 1 s of 5 s.
     */
    private static final int REST = 5;

    private final ScriptRunner scripts;
    private final Executor executor;
    private final ProbeConnection connection;

    /** @param executor for work that blocks */
    public Probes(Map<String, List<String>> scripts, Executor executor) {
        this(scripts, executor, InetAddress::getAllByName);
    }

    Probes(Map<String, List<String>> scripts, Executor executor, ProbeConnection.Lookup lookup) {
        this.scripts = new ScriptRunner(scripts);
        this.executor = executor;
        connection = new ProbeConnection(lookup);
    }

    @Override
    public CompletionStage<Result> run(Check check, ServiceInstance instance) {
        try {
            return CompletableFuture.supplyAsync(() -> attempt(check, instance), executor);
        } catch (RejectedExecutionException shutDown) {
            return CompletableFuture.failedStage(shutDown);
        }
    }

    private Result attempt(Check check, ServiceInstance instance) {
        try {
            return switch (check.kind()) {
                case HTTP -> http(check, instance);
                case TCP -> tcp(check, instance);
                case SCRIPT -> scripts.run(check, instance);
                default -> throw new IllegalArgumentException("a check of kind " + check.kind() + " is not run");
            };
        } catch (SocketTimeoutException e) {
            return critical(what(check, instance) + ": no answer within "
                    + check.timeout().toMillis() + " ms");
        } catch (UnknownHostException e) {
            return critical(what(check, instance) + ": the host name " + instance.address() + " is unknown");
        } catch (SSLException e) {
            return critical(what(check, instance) + ": " + TlsProbe.explain(e));
        } catch (IOException e) {
            return critical(what(check, instance) + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return critical("the check was interrupted");
        }
    }

    private static String what(Check check, ServiceInstance instance) {
        return switch (check.kind()) {
            case HTTP -> "GET " + check.target();
            case SCRIPT -> "script " + check.target();
            default -> "connection to port " + instance.port();
        };
    }

    private static Result critical(String reason) {
        return new Result(Health.CRITICAL, reason);
    }

    private Result tcp(Check check, ServiceInstance instance) throws IOException, InterruptedException {
        try (Socket socket =
                connection.open(instance, System.nanoTime() + check.timeout().toNanos())) {
            return new Result(Health.PASSING, "port " + socket.getPort() + " accepts connections");
        }
    }

    /** The first line of the response is the result. */
    private Result http(Check check, ServiceInstance instance) throws IOException, InterruptedException {
        long end = System.nanoTime() + check.timeout().toNanos();
        try {
            String line = statusLine(check, instance, end);
            Result result = ofStatus(check, line);
            return mayBeHttps(line) && speaksHttps(check, instance, end)
                    ? critical(result.reason() + SPEAKS_HTTPS)
                    : result;
        } catch (ConnectException refused) {
            throw refused;
        } catch (SocketException | SSLException ended) {
            if (System.nanoTime() - end >= 0) {
                throw new SocketTimeoutException();
            } else if (speaksHttps(check, instance, end)) {
                throw new SocketException(ended.getMessage() + SPEAKS_HTTPS);
            }
            throw ended;
        }
    }

    /**
     * At a port for HTTPS, servers answer plain HTTP with status 400, a redirection, an alert of
     * TLS, or nothing.
     */
    private static boolean mayBeHttps(String line) {
        return line.isEmpty()
                || line.charAt(0) == TLS_ALERT
                || (line.matches(STATUS) && (line.startsWith("3", 9) || line.startsWith("400", 9)));
    }

    /** Tries whether the port speaks TLS. Other servers may wait for more, so this is short. */
    private boolean speaksHttps(Check check, ServiceInstance instance, long end) throws InterruptedException {
        long now = System.nanoTime();
        long most = Math.min(end - now, check.timeout().dividedBy(REST).toNanos());
        if (check.tls() != null || most <= 0) {
            return false;
        }
        try (Socket plain = connection.open(instance, now + most)) {
            CompletableFuture<Void> limit = closedAt(now + most, plain);
            boolean spoken = TlsProbe.isSpoken(plain, instance);
            limit.cancel(false);
            return spoken;
        } catch (IOException silent) {
            return false;
        }
    }

    /** Closes a connection when the time is over, whatever it does then. */
    private static CompletableFuture<Void> closedAt(long end, Socket socket) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        socket.close();
                    } catch (IOException closed) {
                        // nothing is left to do
                    }
                },
                CompletableFuture.delayedExecutor(end - System.nanoTime(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    private String statusLine(Check check, ServiceInstance instance, long end)
            throws IOException, InterruptedException {
        Check.@Nullable Tls tls = check.tls();
        try (Socket plain = connection.open(instance, end)) {
            if (tls == null) {
                return statusLine(check, instance.address(), instance.port(), plain, end);
            }
            CompletableFuture<Void> limit = closedAt(end, plain);
            try (Socket encrypted = TlsProbe.over(plain, tls, instance)) {
                String name = tls.name().isEmpty() ? instance.address() : tls.name();
                return statusLine(check, name, instance.port(), encrypted, end);
            } finally {
                limit.cancel(false);
            }
        }
    }

    private static String statusLine(Check check, String name, int port, Socket socket, long end) throws IOException {
        String host = name.indexOf(':') < 0 ? name : "[" + name + "]";
        String request = "GET " + check.target() + " HTTP/1.1\r\nHost: " + host + ":" + port
                + "\r\nUser-Agent: murmuration\r\nAccept: */*\r\nConnection: close\r\n\r\n";
        socket.setSoTimeout(ProbeConnection.millis(end - System.nanoTime()));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String line = line(socket, end);
        // Others may come before the response itself, such as 103 Early Hints.
        for (int left = READ_BYTES; line.matches(INTERIM) && left > 0; left -= line.length()) {
            for (String header = line; !header.isEmpty() && left > 0; header = line(socket, end)) {
                left -= header.length();
            }
            line = line(socket, end);
        }
        skip(socket, socket.getInputStream(), check.timeout().dividedBy(REST));
        return line;
    }

    /** Reads a line, as far as it comes. */
    private static String line(Socket socket, long end) throws IOException {
        StringBuilder line = new StringBuilder();
        InputStream in = socket.getInputStream();
        int next = 0;
        while (next != '\n' && line.length() < STATUS_BYTES) {
            socket.setSoTimeout(ProbeConnection.millis(end - System.nanoTime()));
            next = in.read();
            if (next < 0 || System.nanoTime() - end >= 0) {
                break;
            }
            line.append((char) next);
        }
        if (System.nanoTime() - end >= 0) {
            throw new SocketTimeoutException();
        }
        return line.toString().strip();
    }

    /**
     * Reads the rest of a response, up to a limit. If the connection were closed before, the server
     * could not write it.
     */
    private static void skip(Socket socket, InputStream in, Duration most) {
        long end = System.nanoTime() + most.toNanos();
        byte[] part = new byte[STATUS_BYTES];
        try {
            int count = 0;
            for (int left = READ_BYTES; count >= 0 && left > 0 && System.nanoTime() - end < 0; left -= count) {
                socket.setSoTimeout(ProbeConnection.millis(end - System.nanoTime()));
                count = in.read(part);
            }
        } catch (IOException unfinished) {
            // The status is known, and nothing else matters.
        }
    }

    private static Result ofStatus(Check check, String line) {
        if (!line.matches(STATUS)) {
            return critical("GET " + check.target() + ": no HTTP response: '" + line + "'");
        }
        int status = Integer.parseInt(line.substring(9, 12));
        Health health = status / 100 == 2 ? Health.PASSING : status == 429 ? Health.WARNING : Health.CRITICAL;
        return new Result(health, "GET " + check.target() + ": " + line);
    }
}
