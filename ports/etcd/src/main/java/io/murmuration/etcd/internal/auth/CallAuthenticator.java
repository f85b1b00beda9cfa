package io.murmuration.etcd.internal.auth;

import akka.actor.typed.ActorSystem;
import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.consensus.rights.Login;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.etcd.internal.call.Authenticator;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.AlarmRequest;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.security.AuditLog;
import io.murmuration.security.ClientCertificates;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.key.Subject;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends a call: by a token, which counts first, or by a certificate. It does not know
 * whether authentication is enabled: each request goes to the store with its sender, see {@link
 * EtcdCallers}. For the port's thread.
 */
public final class CallAuthenticator implements Authenticator {

    /** Who may call a method. */
    private enum Need {
        NOTHING,
        /** With keys, any user or node; without, nothing. */
        A_NAME,
        /** The store decides with each request. */
        RIGHTS,
        ROOT,
        /** Root, as far as the nearest replica knows: it needs no majority. */
        ROOT_HERE
    }

    /** A new cluster reaches its feature level a moment after it has a leader. */
    private static final int LEVEL_ATTEMPTS = 20;

    private static final Duration LEVEL_PAUSE = Duration.ofMillis(100);

    private final ActorSystem<?> system;
    private final Coordination node;
    private final CompletionStage<Coordination> ofNode;
    private final CompletionStage<Coordination> ofNobody;
    private final @Nullable ClientCertificates certificates;
    private final Tokens tokens;
    private final Senders senders;
    private @Nullable CompletableFuture<Void> level;

    public CallAuthenticator(ActorSystem<?> system) {
        this.system = system;
        node = Coordination.get(system);
        ofNode = CompletableFuture.completedFuture(node);
        ofNobody = CompletableFuture.completedFuture(node.as(EtcdCallers.NOBODY));
        LiveKeys keys = SecuritySettings.from(system.settings().config()).keys();
        certificates = keys == null ? null : new ClientCertificates(keys);
        tokens = new Tokens(node.users(), Surroundings.of(system).nanoClock());
        senders = new Senders(system, this::isRevoked);
    }

    boolean hasKeys() {
        return certificates != null;
    }

    boolean isRevoked(String name) {
        return certificates != null && certificates.isRevoked(name);
    }

    Tokens tokens() {
        return tokens;
    }

    /** A method that is not named here is for root. */
    private static Need needOf(String method, Message request) {
        return switch (method) {
            case "etcdserverpb.Cluster/MemberList", "etcdserverpb.Maintenance/Status" -> Need.A_NAME;
            case "etcdserverpb.Maintenance/Alarm" ->
                ((AlarmRequest) request).getActionValue() == 0 ? Need.A_NAME : Need.ROOT;
            case "etcdserverpb.Maintenance/Snapshot", "etcdserverpb.Maintenance/Defragment" -> Need.ROOT_HERE;
            case AuthService.NAME + "UserGet", AuthService.NAME + "RoleGet" -> Need.RIGHTS;
            default -> {
                if (method.startsWith("etcdserverpb.KV/")
                        || method.startsWith("etcdserverpb.Watch/")
                        || method.startsWith("etcdserverpb.Lease/")
                        || method.startsWith("v3lockpb.")
                        || method.startsWith("v3electionpb.")) {
                    yield Need.RIGHTS;
                }
                yield method.startsWith("grpc.health.") ? Need.NOTHING : Need.ROOT;
            }
        };
    }

    @Override
    public CompletionStage<Coordination> admit(EtcdCall call, Message request) {
        String method = call.method().name();
        if (method.equals(AuthService.AUTHENTICATE)) {
            return after(call, level(), reached -> ofNode);
        }
        Need need = needOf(method, request);
        if (need == Need.NOTHING || (need == Need.A_NAME && !hasKeys())) {
            return ofNode;
        }
        String token = call.link().metadata("token");
        String shown = token == null ? call.link().metadata("authorization") : token;
        if (shown == null && certificates != null) {
            Subject subject = subjectOf(call, certificates);
            return need == Need.A_NAME
                    ? ofNode
                    : check(need, after(call, level(), reached -> certified(call, subject)));
        }
        return check(
                need,
                after(
                        call,
                        level(),
                        reached -> shown == null
                                ? ofNobody
                                : after(call, tokens.loginOf(shown), login -> loggedIn(call, login))));
    }

    /** Goes on at once if the stage has its result, and else on the port's thread. */
    private static <T> CompletionStage<Coordination> after(
            EtcdCall call, CompletionStage<T> stage, Function<T, CompletionStage<Coordination>> next) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        return future.isDone() && !future.isCompletedExceptionally()
                ? next.apply(future.join())
                : future.thenComposeAsync(next, call.link().executor());
    }

    private static CompletionStage<Coordination> check(Need need, CompletionStage<Coordination> admitted) {
        if (need == Need.RIGHTS) {
            return admitted;
        }
        return admitted.thenCompose(sender -> (need == Need.ROOT_HERE
                        ? sender.users().require(Headers.NEAREST, false, List.of(RightsKeys.ALL))
                        : require(sender, need == Need.ROOT))
                .thenApply(allowed -> sender));
    }

    /** Asks the store whether the sender's login still counts, and whether it is root. */
    static CompletionStage<Void> require(Coordination sender, boolean root) {
        return sender.users().require(false, root ? List.of(RightsKeys.ALL) : List.of());
    }

    private static Subject subjectOf(EtcdCall call, ClientCertificates certificates) {
        List<X509Certificate> chain = call.link().certificates();
        if (chain.isEmpty()) {
            throw audited(call, EtcdException.noUser());
        }
        try {
            return certificates.subjectOf(chain);
        } catch (PeerCheck.RefusedException e) {
            throw audited(call, new EtcdException(Code.UNAUTHENTICATED, "murmuration: " + e.getMessage()));
        }
    }

    private static EtcdException audited(EtcdCall call, EtcdException refused) {
        AuditLog.write(
                new AuditLog.Who("", "", call.link().host()),
                new AuditLog.Deed(call.method().name(), "", refused.getMessage(), 0));
        return refused;
    }

    private CompletionStage<Coordination> certified(EtcdCall call, Subject subject) {
        String host = call.link().host();
        Caller caller = subject.kind() == Subject.Kind.USER
                ? EtcdCallers.certified(subject.name(), host)
                : Caller.node(subject.name(), host);
        return CompletableFuture.completedFuture(senders.enter(call, caller, subject.name()));
    }

    private CompletionStage<Coordination> loggedIn(EtcdCall call, Login.Result login) {
        if (login.stamp() == 0 && hasKeys()) {
            throw audited(call, EtcdException.invalidToken());
        }
        Caller caller = login.stamp() == 0
                ? EtcdCallers.STRANGER
                : EtcdCallers.loggedIn(
                        login.user(), login.stamp(), hasKeys(), call.link().host());
        return CompletableFuture.completedFuture(senders.enter(call, caller, caller.name()));
    }

    /** Completes once all replicas know the senders of this port. Older ones would refuse them. */
    private CompletionStage<Void> level() {
        if (level == null || level.isCompletedExceptionally()) {
            level = new CompletableFuture<>();
            askForLevel(level, LEVEL_ATTEMPTS);
        }
        return level;
    }

    /** A replica of this node knows it without a leader. */
    private CompletionStage<Integer> knownLevel() {
        return node.stats()
                .thenApply(stats -> stats.replicas().stream()
                        .anyMatch(own -> own.status().group().equals(Coordination.STORE)
                                && own.status().level() >= FeatureLevel.ETCD))
                .exceptionally(busy -> false)
                .thenCompose(reached -> reached
                        ? CompletableFuture.completedFuture(FeatureLevel.ETCD)
                        : node.admin().status().thenApply(GroupStatus::level));
    }

    private void askForLevel(CompletableFuture<Void> reached, int attempts) {
        var _ = knownLevel().whenComplete((known, failure) -> {
            if (failure != null) {
                reached.completeExceptionally(failure);
            } else if (known >= FeatureLevel.ETCD) {
                reached.complete(null);
            } else if (attempts > 1) {
                system.scheduler()
                        .scheduleOnce(LEVEL_PAUSE, () -> askForLevel(reached, attempts - 1), OwnDispatcher.of(system));
            } else {
                reached.completeExceptionally(new EtcdException(
                        Code.UNAVAILABLE,
                        "murmuration: etcd's API needs feature level " + FeatureLevel.ETCD + ", the store is at level "
                                + known + ": update the nodes below that level (raft status shows them)"));
            }
        });
    }
}
