package io.murmuration.management.internal.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.management.internal.http.RequestThreads.Place;
import io.murmuration.membership.member.Address;
import io.murmuration.security.AuditLog;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.Tls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one node's management endpoint from {@link #start} to {@link #close}. At most {@link
 * Settings#streams} event streams and {@value #MAX_REQUESTS} other requests are answered at once;
 * further ones get 503. Health probes have places of their own.
 */
public final class ManagementApi implements AutoCloseable {

    static final int MAX_REQUESTS = 48;

    private static final int BACKLOG = 64;
    private static final String NO_DELAY = "sun.net.httpserver.nodelay";

    private static final Logger LOG = LoggerFactory.getLogger(ManagementApi.class);

    private final HttpServer server;
    private final RequestThreads threads;

    /**
     * Settings of the endpoint.
     *
     * @param bind address to listen at; port 0 picks a free one
     * @param orAnyPort whether to use any free port if that of {@code bind} is taken
     * @param hosts further host names of this endpoint, for the check of the Host header
     * @param streams maximum number of open event streams
     * @param heartbeat interval of writes to an idle stream, which detect a lost client
     * @param console what the web console may do
     */
    public record Settings(
            InetSocketAddress bind,
            boolean orAnyPort,
            List<String> hosts,
            int streams,
            Duration heartbeat,
            ConsoleMode console) {

        public Settings {
            hosts = List.copyOf(hosts);
            if (streams < 1 || heartbeat.toMillis() < 1) {
                throw new IllegalArgumentException(
                        "streams and heartbeat must be above zero: " + streams + ", " + heartbeat);
            }
        }

        /** Settings with a console that changes nothing. */
        public Settings(
                InetSocketAddress bind, boolean orAnyPort, List<String> hosts, int streams, Duration heartbeat) {
            this(bind, orAnyPort, hosts, streams, heartbeat, ConsoleMode.READ);
        }

        /**
         * Returns settings with 32 streams and a heartbeat of a second. A stream whose client is
         * gone counts for about two of them.
         */
        public static Settings at(InetSocketAddress bind, boolean orAnyPort, List<String> hosts) {
            return new Settings(bind, orAnyPort, hosts, 32, Duration.ofSeconds(1));
        }

        /** Returns a copy with another mode of the console. */
        public Settings with(ConsoleMode mode) {
            return new Settings(bind, orAnyPort, hosts, streams, heartbeat, mode);
        }
    }

    private ManagementApi(HttpServer server, RequestThreads threads) {
        this.server = server;
        this.threads = threads;
    }

    /**
     * Binds the address and starts the server.
     *
     * @throws IOException with the address, if it cannot be bound
     */
    public static ManagementApi start(ManagedNode node, Settings settings) throws IOException {
        return start(node, settings, null);
    }

    /**
     * Does the same with TLS.
     *
     * @param keys null for none
     * @throws IOException with the address, if it cannot be bound
     */
    public static ManagementApi start(ManagedNode node, Settings settings, @Nullable LiveKeys keys) throws IOException {
        // For all servers of this process, and harmless: responses are sent without delay. The
        // JDK's limit for the time of a request would cut off uploads to other servers.
        if (System.getProperty(NO_DELAY) == null) {
            System.setProperty(NO_DELAY, "true");
        }
        HttpServer server = bind(settings, keys);
        RequestThreads threads = new RequestThreads(MAX_REQUESTS, settings.streams(), System::nanoTime);
        RequestDispatcher dispatcher = new RequestDispatcher(node, settings, threads);
        RequestGuard guard =
                new RequestGuard(hosts(settings, keys), server.getAddress().getPort(), keys == null ? "http" : "https");
        ClientCheck check = keys == null ? null : new ClientCheck(keys, dispatcher.logins());
        if (check != null) {
            dispatcher.checkStreams(check::isStillKnown);
        }
        server.setExecutor(threads);
        server.createContext("/", exchange -> serve(exchange, guard, check, dispatcher, threads));
        server.start();
        return new ManagementApi(server, threads);
    }

    /** Returns the hosts of the settings, and the one that the keys name. */
    private static List<String> hosts(Settings settings, @Nullable LiveKeys keys) {
        List<String> hosts = new ArrayList<>(settings.hosts());
        String address = keys == null ? "" : keys.current().keys().address();
        if (!address.isEmpty()) {
            hosts.add(Address.parse(address).host());
        }
        return hosts;
    }

    private static HttpServer bind(Settings settings, @Nullable LiveKeys keys) throws IOException {
        InetSocketAddress wanted = settings.bind();
        try {
            return create(wanted, keys);
        } catch (BindException e) {
            if (!settings.orAnyPort()) {
                throw unbound(wanted, e, "port to a free port, or to 0 for any");
            }
        }
        try {
            return create(new InetSocketAddress(wanted.getAddress(), 0), keys);
        } catch (BindException e) {
            throw unbound(wanted, e, "host to an address that this machine has");
        }
    }

    private static HttpServer create(InetSocketAddress at, @Nullable LiveKeys keys) throws IOException {
        if (keys == null) {
            return HttpServer.create(at, BACKLOG);
        }
        HttpsServer server = HttpsServer.create(at, BACKLOG);
        server.setHttpsConfigurator(new HttpsConfigurator(keys.renewedContext()) {
            @Override
            public void configure(HttpsParameters parameters) {
                parameters.setSSLParameters(Tls.parameters(Tls.ClientCertificate.OPTIONAL));
            }
        });
        return server;
    }

    private static BindException unbound(InetSocketAddress wanted, BindException cause, String advice) {
        return new BindException("cannot serve http on " + wanted.getHostString() + ":" + wanted.getPort() + ": "
                + cause.getMessage() + "; set murmuration.management.bind." + advice);
    }

    /** Returns the address at which this endpoint listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Ends all requests and streams, and closes the port. */
    @Override
    public void close() {
        threads.close();
        server.stop(0);
    }

    private static void serve(
            HttpExchange exchange,
            RequestGuard guard,
            @Nullable ClientCheck check,
            RequestDispatcher dispatcher,
            RequestThreads threads)
            throws IOException {
        try (exchange) {
            threads.receive(exchange);
            var headers = exchange.getRequestHeaders();
            var refusal = guard.refuse(headers.getFirst("Host"), headers.getFirst("Origin"));
            if (refusal.isPresent()) {
                dispatcher.send(exchange, Answer.error(403, refusal.get()));
                return;
            }
            boolean isProbe = exchange.getRequestURI().getPath().startsWith("/health/");
            if (!threads.enter(isProbe ? Place.PROBE : Place.REQUEST)) {
                exchange.getResponseHeaders().set("Retry-After", "1");
                dispatcher.send(exchange, Answer.error(503, "too many requests at once: try again later"));
                return;
            }
            Caller caller;
            try {
                caller = check == null || dispatcher.isOpen(exchange) ? null : check.callerOf(exchange);
            } catch (ClientCheck.UnknownException e) {
                dispatcher.send(exchange, unknown(exchange, e));
                return;
            } catch (CoordinationException e) {
                dispatcher.send(exchange, Answer.failed(e, ""));
                return;
            }
            dispatcher.serve(exchange, caller);
        } catch (IOException e) {
            LOG.debug(
                    "request ended early: path={} reason={}",
                    exchange.getRequestURI().getPath(),
                    e.toString());
            // The JDK's server forgets a broken connection only if its handler throws.
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the request was cut off", e);
        }
    }

    /** Returns the response to a sender who is not known, and notes the request. */
    private static Answer unknown(HttpExchange exchange, ClientCheck.UnknownException why) {
        AuditLog.write(
                new AuditLog.Who(
                        "",
                        why.token(),
                        exchange.getRemoteAddress().getAddress().getHostAddress()),
                new AuditLog.Deed(
                        exchange.getRequestMethod() + " "
                                + exchange.getRequestURI().getPath(),
                        "",
                        String.valueOf(why.getMessage()),
                        0));
        if (!exchange.getRequestHeaders().containsKey("Authorization")) {
            return Answer.error(403, String.valueOf(why.getMessage()));
        }
        exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer error=\"invalid_token\"");
        return Answer.error(401, String.valueOf(why.getMessage()));
    }
}
