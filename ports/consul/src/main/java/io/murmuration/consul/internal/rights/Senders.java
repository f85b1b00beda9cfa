package io.murmuration.consul.internal.rights;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.internal.caller.Callers;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.security.AuditLog;
import io.murmuration.security.ClientCertificates;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.Token;
import io.murmuration.security.internal.BoundedMap;
import io.murmuration.security.key.Subject;
import io.netty.util.NetUtil;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out who sends a request: by a token, or else by a certificate. For the port's thread. */
public final class Senders implements AutoCloseable {
    /** So many tokens are remembered. */
    private static final int MOST = 1_000;

    private static final String BEARER = "bearer ";

    private final Coordination node;
    private final PortThread thread;
    private final @Nullable ClientCertificates certificates;
    private final Sender anybody;

    /** By the id and hash of a token. The store checks with each request that it is still valid. */
    private final Map<String, String> users = BoundedMap.leastRecentlyUsed(MOST);

    private final Callers<Sender> callers;

    /** @param keys null = everybody may do everything */
    public Senders(Coordination node, PortThread thread, @Nullable LiveKeys keys) {
        this.node = node;
        this.thread = thread;
        certificates = keys == null ? null : new ClientCertificates(keys);
        anybody = new Sender(thread, null);
        // The port's connections bound the senders that have requests open.
        callers = new Callers<>(node, thread::nowNanos, Integer.MAX_VALUE, sender -> sender.requests > 0);
    }

    /** Runs the work of a request for its sender. Fails if the request shows nothing valid. */
    public <T> CompletionStage<T> serve(Request request, Function<Sender, CompletionStage<T>> work) {
        if (certificates == null) {
            refuseWebPages(request);
            return work.apply(anybody);
        }
        return callerOf(request, certificates).thenCompose(caller -> {
            Sender sender = callers.of(caller, user -> new Sender(thread, user)).orElseThrow();
            sender.requests++;
            return PortThread.done()
                    .thenCompose(now -> work.apply(sender))
                    .whenComplete((result, failure) -> sender.requests--);
        });
    }

    private CompletionStage<Caller> callerOf(Request request, ClientCertificates known) {
        String host = request.client().getHostAddress();
        String shown = tokenOf(request);
        if (shown.isEmpty()) {
            Subject subject = certified(request, known);
            return CompletableFuture.completedStage(
                    subject.kind() == Subject.Kind.USER
                            ? Caller.user(subject.name(), host)
                            : Caller.node(subject.name(), host));
        }
        Token token = Token.parse(shown)
                .orElseThrow(() -> refused(request, "ACL not found: this is no token of Murmuration"));
        return userOf(token).thenApply(found -> {
            String user = found.orElseThrow(
                    () -> refused(request, "ACL not found: the token is unknown, revoked or expired"));
            if (known.isRevoked(user)) {
                throw refused(request, "Permission denied: " + user + " was revoked");
            }
            return new Caller(user, token.id(), host);
        });
    }

    /**
     * A page from the web could use the browser of somebody on this machine, also under a name of
     * its own.
     */
    private static void refuseWebPages(Request request) {
        boolean writes = !request.method().equals("GET");
        String agent = request.header("User-Agent");
        boolean isBrowser = agent.startsWith("Mozilla/") && !agent.contains("PowerShell");
        if (writes ? isBrowser || !request.header("Origin").isEmpty() : isBrowser && hasHostName(request)) {
            throw new Refusal(
                    403, "Permission denied: without keys a browser may only read, at localhost or an IP address");
        }
    }

    private static boolean hasHostName(Request request) {
        String host = request.header("Host").replaceFirst(":\\d+$", "");
        return !host.equals("localhost") && !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host);
    }

    private static String tokenOf(Request request) {
        String authorization = request.header("Authorization");
        boolean isBearer = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
        return Stream.of(
                        request.text("token"),
                        request.header("X-Consul-Token"),
                        isBearer ? authorization.substring(BEARER.length()) : "")
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    private CompletionStage<Optional<String>> userOf(Token token) {
        String known = token.id() + " " + token.hash();
        if (users.containsKey(known)) {
            return CompletableFuture.completedStage(Optional.ofNullable(users.get(known)));
        }
        return thread.take(node.users().userOf(token)).thenApply(found -> {
            found.ifPresent(user -> users.put(known, user));
            return found;
        });
    }

    private static Subject certified(Request request, ClientCertificates known) {
        List<X509Certificate> chain = PeerCheck.chainOf(Objects.requireNonNull(request.tls()));
        if (chain.isEmpty()) {
            throw refused(request, "Permission denied: the cluster has keys, so send a token as X-Consul-Token");
        }
        try {
            return known.subjectOf(chain);
        } catch (PeerCheck.RefusedException e) {
            throw refused(request, "Permission denied: " + e.getMessage());
        }
    }

    private static Refusal refused(Request request, String why) {
        AuditLog.write(
                new AuditLog.Who("", "", request.client().getHostAddress()),
                new AuditLog.Deed(
                        request.method(), Refusal.quoted(request.path().utf8()), why, 0));
        return new Refusal(403, why);
    }

    @Override
    public void close() {
        callers.forgetAll();
    }
}
