package io.murmuration.consul.internal.check;

import io.murmuration.services.api.Health;
import io.murmuration.services.internal.ServerNames;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.AsciiString;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * One connection of a check. Its output says how that has ended, and has nothing of the answer but
 * the status. For the port's thread.
 */
public final class ProbeRun {

    private static final int TOO_MANY_REQUESTS = 429;

    private final CompletableFuture<CheckOutcome> outcome;
    private final EventLoopGroup loop;
    private final Probe probe;

    private ProbeRun(EventLoopGroup loop, Probe probe, CompletableFuture<CheckOutcome> outcome) {
        this.loop = loop;
        this.probe = probe;
        this.outcome = outcome;
    }

    /** Returns what runs checks on this loop, whose only thread is that of the port. */
    public static Prober.Connector on(EventLoopGroup loop) {
        return (probe, addresses, outcome) -> new ProbeRun(loop, probe, outcome).connect(addresses);
    }

    private void fail(String why) {
        end(Health.CRITICAL, why);
    }

    private void end(Health health, String what) {
        outcome.complete(new CheckOutcome(health, what));
    }

    /** Connects to the first of these addresses that accepts. */
    private void connect(List<InetAddress> addresses) {
        if (outcome.isDone()) {
            return;
        }
        // An address that is silent must leave time for the others.
        int patience = addresses.size() == 1 ? 0 : (int) (probe.timeout().toMillis() / addresses.size()) + 1;
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, patience)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(addresses.get(0), probe.port());
        var _ = outcome.thenRun(() -> {
            // A reader that has the status closes the connection itself.
            Reader reader = connecting.channel().pipeline().get(Reader.class);
            if (reader == null || !reader.isDraining) {
                var unusedClosing = connecting.channel().close();
            }
        });
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                connected(connecting.channel());
            } else if (addresses.size() > 1) {
                connect(addresses.subList(1, addresses.size()));
            } else {
                fail(String.valueOf(done.cause().getMessage()));
            }
        });
    }

    private void connected(Channel channel) {
        Probe.Http http = probe.http();
        if (http == null) {
            end(Health.PASSING, "Success");
            return;
        }
        channel.pipeline().addLast(new HttpRequestEncoder(), new Reader());
        if (!http.hasTls()) {
            ask(channel, http);
            return;
        }
        try {
            SslHandler tls = new SslHandler(engine(http));
            tls.setHandshakeTimeoutMillis(0);
            channel.pipeline().addFirst(tls);
            tls.handshakeFuture().addListener(shaken -> {
                if (shaken.isSuccess()) {
                    ask(channel, http);
                }
            });
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void ask(Channel channel, Probe.Http http) {
        try {
            if (http.hasTls() && !http.skipsVerify()) {
                ServerNames.verify(
                        channel.pipeline().get(SslHandler.class).engine().getSession(), serverName(http));
            }
            var _ = channel.writeAndFlush(request(http));
        } catch (SSLException | IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private String serverName(Probe.Http http) {
        return http.serverName().isEmpty() ? probe.host() : http.serverName();
    }

    private SSLEngine engine(Probe.Http http) throws GeneralSecurityException {
        SSLContext context = http.skipsVerify() ? SSLContext.getInstance("TLS") : SSLContext.getDefault();
        if (http.skipsVerify()) {
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        }
        SSLEngine engine = context.createSSLEngine(serverName(http), probe.port());
        engine.setUseClientMode(true);
        engine.setSSLParameters(ServerNames.naming(engine.getSSLParameters(), serverName(http), !http.skipsVerify()));
        return engine;
    }

    private static FullHttpRequest request(Probe.Http http) {
        byte[] body = http.body().getBytes(StandardCharsets.UTF_8);
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(http.method()),
                http.pathAndQuery(),
                Unpooled.wrappedBuffer(body));
        HttpHeaders headers = request.headers()
                .set("Host", http.authority())
                .set("User-Agent", "Consul Health Check")
                .set("Accept", "text/plain, text/*, */*");
        byte[] credentials = http.credentials().getBytes(StandardCharsets.ISO_8859_1);
        if (credentials.length > 0) {
            headers.set("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        http.headers().forEach((name, values) -> {
            // As in Consul, an empty value does not replace the usual one.
            if (!headers.contains(name) || values.stream().anyMatch(value -> !value.isEmpty())) {
                headers.set(
                        name,
                        values.stream()
                                .map(value -> new AsciiString(value.getBytes(StandardCharsets.UTF_8)))
                                .toList());
            }
        });
        headers.set("Connection", "close").remove("Transfer-Encoding").remove("Content-Length");
        if (body.length > 0 || !http.method().equals("GET")) {
            headers.setInt("Content-Length", body.length);
        }
        return request;
    }

    /** Reads a short answer to its end, or its server would log that the client has left. */
    private final class Reader extends ChannelInboundHandlerAdapter {

        private static final int MOST_BYTES = 1 << 16;
        private static final long REST_MILLIS = 200;

        private final AnswerHead head = new AnswerHead();
        private int bytes;
        private volatile boolean isDraining;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf part = (ByteBuf) message;
            if (head.status() != 0) {
                bytes += part.readableBytes();
            } else if (part.forEachByte(head::take) >= 0) {
                isDraining = true;
                Runnable close = () -> {
                    var _ = context.close();
                };
                var _ = context.executor().schedule(close, REST_MILLIS, TimeUnit.MILLISECONDS);
                finish(head.problem());
            }
            part.release();
            if (bytes > MOST_BYTES || !head.problem().isEmpty()) {
                finish(head.problem());
                var _ = context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            finish("the connection was closed without an answer");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            finish(
                    cause instanceof NotSslRecordException
                            ? "the answer is no TLS"
                            : String.valueOf(cause.getMessage()));
        }

        /** @param problem counts if no status has come */
        private void finish(String problem) {
            int status = head.status();
            if (status == 0) {
                fail(problem);
            } else if (!head.location().isEmpty()) {
                outcome.complete(new CheckOutcome(
                        Health.CRITICAL,
                        HttpResponseStatus.valueOf(status).toString(),
                        new Redirect(status, head.location())));
            } else {
                end(
                        status / 100 == 2
                                ? Health.PASSING
                                : status == TOO_MANY_REQUESTS ? Health.WARNING : Health.CRITICAL,
                        HttpResponseStatus.valueOf(status) + (Redirect.isStatus(status) ? " without a Location" : ""));
            }
        }
    }
}
