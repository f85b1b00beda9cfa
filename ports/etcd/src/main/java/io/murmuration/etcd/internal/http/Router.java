package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.call.Methods;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Passes each HTTP request to gRPC, the gateway or a page. For the port's thread. */
final class Router implements Consumer<Exchange> {

    /** The limit for the headers of a request, and so for the metadata of a call. */
    static final int HEADER_BYTES = 32 << 10;

    private static final List<String> GATEWAYS = List.of("/v3/", "/v3beta/");

    private final HttpLink.Port port;

    Router(HttpLink.Port port) {
        this.port = port;
    }

    static String pathOf(Exchange http) {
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
                http.answer(plain(415, "Unsupported Media Type: gRPC needs HTTP/2"));
            }
        } else if (http.header("origin") != null) {
            // Any web page could otherwise write to a port on its reader's machine.
            http.answer(plain(403, "Forbidden: this port takes no requests of web pages"));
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
            http.answer(plain(404, "Not Found"));
        } else if (method != null && http.method.equals("POST")) {
            new GatewayLink(port, http, method).open();
        } else if (page != null && List.of("GET", "HEAD").contains(http.method)) {
            show(http, page);
        } else {
            http.answer(plain(405, "Method Not Allowed"));
        }
    }

    private void show(Exchange http, Function<Map<String, String>, CompletionStage<Methods.Page>> page) {
        port.connections().served(http.connection);
        Map<String, String> query = new HashMap<>();
        try {
            new QueryStringDecoder(http.uri)
                    .parameters()
                    .forEach((name, all) -> query.put(name, String.join(",", all)));
        } catch (IllegalArgumentException e) {
            http.answer(plain(400, "Bad Request"));
            return;
        }
        var unused = page.apply(query)
                .whenCompleteAsync(
                        (shown, failure) -> http.answer(
                                failure == null
                                        ? shown
                                        : plain(503, EtcdException.of(failure).getMessage())),
                        port.thread());
    }

    static Methods.Page plain(int status, String text) {
        return new Methods.Page(status, "text/plain; charset=utf-8", text + "\n");
    }
}
