package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.http.internal.Exchange;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Passes each HTTP request to gRPC, the gateway or a page. For the port's thread. */
final class Router implements Consumer<Exchange> {

    /** The limit for the headers of a request, and so for the metadata of a call. */
    static final int HEADER_BYTES = 32 << 10;

    private static final List<String> GATEWAYS = List.of("/v3/", "/v3beta/");

    private final HttpLink.Port port;
    private final @Nullable LiveKeys keys;

    /** @param keys null without TLS */
    Router(HttpLink.Port port, @Nullable LiveKeys keys) {
        this.port = port;
        this.keys = keys;
    }

    private static String pathOf(Exchange http) {
        String path = http.uri.indexOf('?') < 0 ? http.uri : http.uri.substring(0, http.uri.indexOf('?'));
        // A proxy may send a whole URL.
        return path.startsWith("/") ? path : "/" + path.replaceFirst("^\\w+://[^/]*/?", "");
    }

    @Override
    public void accept(Exchange http) {
        String type = http.header("content-type");
        String path = pathOf(http);
        if (type != null && type.startsWith("application/grpc")) {
            if (http instanceof Http2Server.OfStream stream && !type.startsWith("application/grpc-web")) {
                GrpcLink.open(port, stream, port.methods().named(path.substring(1)));
            } else {
                http.answer(415, "Unsupported Media Type: gRPC needs HTTP/2\n");
            }
        } else if (http.header("origin") != null) {
            // Any web page could otherwise write to a port on its reader's machine.
            http.answer(403, "Forbidden: this port takes no requests of web pages\n");
        } else {
            route(http, path);
        }
    }

    private void route(Exchange http, String path) {
        var page = port.methods().pageAt(path);
        Method method = null;
        for (String gateway : GATEWAYS) {
            if (path.startsWith(gateway)) {
                method = port.methods().at(path.substring(gateway.length()));
            }
        }
        if (page == null && method == null) {
            http.answer(404, "Not Found\n");
        } else if (method != null && http.method.equals("POST")) {
            new GatewayLink(port, http, method).open();
        } else if (page != null && List.of("GET", "HEAD").contains(http.method)) {
            try {
                if (keys != null && path.equals("/metrics")) { // as at the HTTP endpoint
                    SSLSession tls = Objects.requireNonNull(http.connection.tls());
                    PeerCheck.check(keys.current().keys(), tls, Instant.now());
                }
                show(http, page);
            } catch (PeerCheck.RefusedException e) {
                http.answer(401, "Unauthorized: " + e.getMessage() + "\n");
            }
        } else {
            http.answer(405, "Method Not Allowed\n");
        }
    }

    private void show(Exchange http, Function<Map<String, String>, CompletionStage<Methods.Page>> page) {
        http.connection.served();
        Map<String, String> query = new HashMap<>();
        try {
            new QueryStringDecoder(http.uri)
                    .parameters()
                    .forEach((name, all) -> query.put(name, String.join(",", all)));
        } catch (IllegalArgumentException e) {
            http.answer(400, "Bad Request\n");
            return;
        }
        var _ = page.apply(query)
                .whenCompleteAsync(
                        (shown, failure) -> {
                            if (failure == null) {
                                http.answer(shown.status(), Map.of("Content-Type", shown.contentType()), shown.body());
                            } else {
                                http.answer(503, EtcdException.of(failure).getMessage() + "\n");
                            }
                        },
                        port.thread());
    }
}
