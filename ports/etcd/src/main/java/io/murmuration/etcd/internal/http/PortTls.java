package io.murmuration.etcd.internal.http;

import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.Tls;
import io.netty.handler.ssl.SslHandler;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * TLS with the newest keys of the node. The handshake accepts any certificate or none: each call is
 * checked.
 */
final class PortTls {

    private static final String HTTP_1 = "http/1.1";
    private static final String HTTP_2 = "h2";

    private final LiveKeys keys;
    private final SSLContext context;

    PortTls(LiveKeys keys) {
        this.keys = keys;
        context = keys.renewedContext();
    }

    /** @param isReady whether HTTP/2 is answered; until then a client that can gets HTTP/1 */
    SslHandler handler(BooleanSupplier isReady) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setWantClientAuth(true);
        // The clients of etcd 3.4 and early 3.5 speak no newer TLS than 1.2.
        Tls.allowOlder(engine);
        engine.setHandshakeApplicationProtocolSelector((shaking, offered) -> {
            if (offered.contains(HTTP_2) && (isReady.getAsBoolean() || !offered.contains(HTTP_1))) {
                return HTTP_2;
            }
            return offered.contains(HTTP_1) ? HTTP_1 : "";
        });
        return new SslHandler(engine);
    }

    /** Returns a router that shows metrics only to nodes and users, as the HTTP endpoint does. */
    Consumer<Exchange> guarding(Consumer<Exchange> router) {
        return http -> {
            try {
                if (Router.pathOf(http).equals("/metrics")) {
                    PeerCheck.check(
                            keys.current().keys(), Objects.requireNonNull(http.connection.tls()), Instant.now());
                }
                router.accept(http);
            } catch (PeerCheck.RefusedException e) {
                http.answer(Router.plain(401, "Unauthorized: " + e.getMessage()));
            }
        };
    }
}
