package io.murmuration.consul.internal.check;

import io.murmuration.services.api.Health;
import io.netty.bootstrap.Bootstrap;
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
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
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
import javax.net.ssl.SSLParameters;

/**
 * One run of a check. Its output has nothing of the answer but the status. For the port's thread.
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
        outcome.complete(new CheckOutcome(health, probe.shown() + ": " + what));
    }

    /** Connects to the first of these addresses that accepts. */
    private void connect(List<InetAddress> addresses) {
        if (outcome.isDone()) {
            return;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(addresses.get(0), probe.port());
        var unused = outcome.thenRun(() -> {
            var unusedClosing = connecting.channel().close();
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
        try {
            if (http.hasTls()) {
                SslHandler tls = new SslHandler(engine(http));
                tls.setHandshakeTimeoutMillis(0);
                channel.pipeline().addLast(tls);
            }
            channel.pipeline().addLast(new HttpClientCodec(), new Reader());
            var unused = channel.writeAndFlush(request(http));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private SSLEngine engine(Probe.Http http) throws GeneralSecurityException {
        SSLContext context = http.skipsVerify() ? SSLContext.getInstance("TLS") : SSLContext.getDefault();
        if (http.skipsVerify()) {
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        }
        SSLEngine engine =
                context.createSSLEngine(http.serverName().isEmpty() ? probe.host() : http.serverName(), probe.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(http.skipsVerify() ? null : "HTTPS");
        engine.setSSLParameters(parameters);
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
        String user = http.url().getUserInfo();
        if (user != null) {
            headers.set(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        http.headers().forEach(headers::set);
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

        /** The HTTP status of the answer; 0 until it arrives. */
        private int status;

        private int bytes;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpObject part && part.decoderResult().isFailure()) {
                finish("the answer is no HTTP");
            } else if (message instanceof HttpResponse response
                    && response.status().code() >= 200) {
                status = response.status().code();
                var unused = context.executor()
                        .schedule(
                                () -> finish(""),
                                Math.min(REST_MILLIS, probe.timeout().toMillis() / 10),
                                TimeUnit.MILLISECONDS);
            } else if (message instanceof HttpContent content && status != 0) {
                bytes += content.content().readableBytes();
                if (content instanceof LastHttpContent || bytes > MOST_BYTES) {
                    finish("");
                }
            }
            ReferenceCountUtil.release(message);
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
            if (status == 0) {
                fail(problem);
            } else {
                end(
                        status / 100 == 2
                                ? Health.PASSING
                                : status == TOO_MANY_REQUESTS ? Health.WARNING : Health.CRITICAL,
                        HttpResponseStatus.valueOf(status)
                                + (status / 100 == 3 ? ", and checks follow no redirect" : ""));
            }
        }
    }
}
