package io.murmuration.etcd.internal.auth;

import akka.actor.typed.ActorSystem;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.rights.AccountChange;
import io.murmuration.consensus.rights.AccountChange.Kind;
import io.murmuration.consensus.rights.AccountChange.Refusal;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RightsMessages.Page;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.AuthDisableRequest;
import io.murmuration.etcd.internal.proto.AuthEnableRequest;
import io.murmuration.etcd.internal.proto.AuthResponse;
import io.murmuration.etcd.internal.proto.AuthRoleAddRequest;
import io.murmuration.etcd.internal.proto.AuthRoleDeleteRequest;
import io.murmuration.etcd.internal.proto.AuthRoleGrantPermissionRequest;
import io.murmuration.etcd.internal.proto.AuthRoleRevokePermissionRequest;
import io.murmuration.etcd.internal.proto.AuthUserAddRequest;
import io.murmuration.etcd.internal.proto.AuthUserChangePasswordRequest;
import io.murmuration.etcd.internal.proto.AuthUserDeleteRequest;
import io.murmuration.etcd.internal.proto.AuthUserGrantRoleRequest;
import io.murmuration.etcd.internal.proto.AuthUserRevokeRoleRequest;
import io.murmuration.etcd.internal.proto.AuthenticateRequest;
import io.murmuration.etcd.internal.proto.AuthenticateResponse;
import io.murmuration.etcd.internal.proto.Permission;
import io.murmuration.membership.Surroundings;
import io.murmuration.security.AuditLog;
import io.murmuration.security.Token;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * etcd's Auth service. The {@link CallAuthenticator} has checked who is root; the store has the
 * rules.
 */
public final class AuthService {

    static final String NAME = "etcdserverpb.Auth/";
    static final String AUTHENTICATE = NAME + "Authenticate";

    private final CallAuthenticator gate;
    private final Headers headers;
    private final UserAdmin ofNode;
    private final PasswordChecks passwords;
    private final Listings listings;

    public AuthService(ActorSystem<?> system, CallAuthenticator gate, Headers headers) {
        this.gate = gate;
        this.headers = headers;
        ofNode = Coordination.get(system).users();
        passwords = new PasswordChecks(
                system.dispatchers().lookup(Aside.WORK), Surroundings.of(system).nanoClock(), gate.hasKeys());
        listings = new Listings(ofNode, headers, gate.hasKeys());
    }

    public void addTo(Methods methods) {
        methods.unary(AUTHENTICATE, "auth/authenticate", AuthenticateRequest.getDefaultInstance(), this::authenticate);
        add(
                methods,
                "AuthEnable",
                "enable",
                AuthEnableRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.ENABLE, "", ""));
        add(
                methods,
                "AuthDisable",
                "disable",
                AuthDisableRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.DISABLE, "", ""));
        methods.unary(NAME + "UserAdd", "auth/user/add", AuthUserAddRequest.getDefaultInstance(), this::addUser);
        methods.unary(
                NAME + "UserChangePassword",
                "auth/user/changepw",
                AuthUserChangePasswordRequest.getDefaultInstance(),
                (call, r) -> setPassword(call, Kind.SET_PASSWORD, r.getName(), r.getPassword(), r.getHashedPassword()));
        add(
                methods,
                "UserDelete",
                "user/delete",
                AuthUserDeleteRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.DELETE_USER, r.getName(), ""));
        add(
                methods,
                "UserGrantRole",
                "user/grant",
                AuthUserGrantRoleRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.GRANT_ROLE, r.getUser(), r.getRole()));
        add(
                methods,
                "UserRevokeRole",
                "user/revoke",
                AuthUserRevokeRoleRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.REVOKE_ROLE, r.getName(), r.getRole()));
        addRolesTo(methods);
        listings.addTo(methods);
    }

    private void addRolesTo(Methods methods) {
        add(methods, "RoleAdd", "role/add", AuthRoleAddRequest.getDefaultInstance(), AuthService::addRole);
        add(
                methods,
                "RoleDelete",
                "role/delete",
                AuthRoleDeleteRequest.getDefaultInstance(),
                r -> AccountChange.of(Kind.DELETE_ROLE, "", r.getRole()));
        add(
                methods,
                "RoleGrantPermission",
                "role/grant",
                AuthRoleGrantPermissionRequest.getDefaultInstance(),
                AuthService::grant);
        add(
                methods,
                "RoleRevokePermission",
                "role/revoke",
                AuthRoleRevokePermissionRequest.getDefaultInstance(),
                r -> permission(
                        Kind.REVOKE_PERMISSION,
                        r.getRole(),
                        range(r.getKey(), r.getRangeEnd()),
                        Permission.Type.READWRITE));
    }

    private <Q extends Message> void add(
            Methods methods, String name, String path, Q prototype, Function<Q, AccountChange> change) {
        methods.unary(NAME + name, "auth/" + path, prototype, (call, request) -> apply(call, change.apply(request)));
    }

    private CompletionStage<AuthResponse> apply(EtcdCall call, AccountChange change) {
        return call.coordination().users().apply(change).handle((revision, failure) -> {
            if (failure != null) {
                throw refusal(failure);
            }
            return AuthResponse.newBuilder().setHeader(headers.of(revision)).build();
        });
    }

    private static EtcdException refusal(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        Refusal refusal = cause instanceof CoordinationException refused ? Refusal.of(refused) : null;
        return refusal == null ? EtcdException.of(failure) : refused(refusal);
    }

    static EtcdException refused(Refusal refusal) {
        return EtcdException.server(
                refusal == Refusal.ROOT_NEEDED ? Code.INVALID_ARGUMENT : Code.FAILED_PRECONDITION, refusal.text());
    }

    private CompletionStage<AuthResponse> addUser(EtcdCall call, AuthUserAddRequest request) {
        if (request.getName().isEmpty()) {
            throw EtcdException.noUser();
        }
        return request.getOptions().getNoPassword()
                ? apply(call, AccountChange.ofPassword(Kind.ADD_USER, request.getName(), ""))
                : setPassword(
                        call, Kind.ADD_USER, request.getName(), request.getPassword(), request.getHashedPassword());
    }

    private CompletionStage<AuthResponse> setPassword(
            EtcdCall call, Kind kind, String user, String password, String hashed) {
        if (password.isEmpty() && !hashed.isEmpty()) {
            throw new EtcdException(
                    Code.INVALID_ARGUMENT, "murmuration: hashedPassword is not supported: send password");
        }
        if (gate.hasKeys() && user.equals(Caller.ADMIN)) {
            throw new EtcdException(
                    Code.INVALID_ARGUMENT,
                    "murmuration: user admin may do everything at the HTTP endpoint: choose another name");
        }
        return passwords
                .hash(call, password)
                .thenCompose(kept -> apply(call, AccountChange.ofPassword(kind, user, kept)));
    }

    private static AccountChange addRole(AuthRoleAddRequest request) {
        if (request.getName().isEmpty()) {
            throw EtcdException.server(Code.INVALID_ARGUMENT, "role name is empty");
        }
        return AccountChange.of(Kind.ADD_ROLE, "", request.getName());
    }

    private static AccountChange grant(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw EtcdException.server(Code.INVALID_ARGUMENT, "permission not given");
        }
        Permission perm = request.getPerm();
        KeyRange range = range(perm.getKey(), perm.getRangeEnd());
        if (range.isEmpty()
                || (perm.getKey().isEmpty() && range.to() != null)
                || perm.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw refused(Refusal.ROOT_NEEDED);
        }
        return permission(Kind.GRANT_PERMISSION, request.getName(), range, perm.getPermType());
    }

    /** No key is empty, so a range from the key {@code \0} on is what has no first key here. */
    private static KeyRange range(ByteString key, ByteString end) {
        if (Math.max(key.size(), end.size()) > Limits.KEY_BYTES) {
            throw EtcdException.server(Code.INVALID_ARGUMENT, "request is too large");
        }
        KeyRange range = Keys.range(key, end);
        return !end.isEmpty() && key.equals(Listings.ZERO) ? new KeyRange(Bytes.EMPTY, range.to()) : range;
    }

    private static AccountChange permission(Kind kind, String role, KeyRange range, Permission.Type type) {
        return AccountChange.ofPermission(
                kind,
                role,
                new io.murmuration.consensus.api.Permission(
                        range, type != Permission.Type.WRITE, type != Permission.Type.READ));
    }

    /** With keys, passwords count whether authentication is enabled or not. */
    private CompletionStage<AuthenticateResponse> authenticate(EtcdCall call, AuthenticateRequest request) {
        String user = RightsKeys.isEtcdName(request.getName()) ? request.getName() : "";
        AuditLog.Who who = new AuditLog.Who(user, "", call.link().host());
        CompletionStage<Page> enabled = ofNode.stored(KeyRange.single(RightsKeys.ENABLED));
        return ofNode.stored(KeyRange.single(RightsKeys.password(user)))
                .thenCombine(enabled, (password, on) -> {
                    if (on.entries().isEmpty() && !gate.hasKeys()) {
                        throw EtcdException.server(Code.FAILED_PRECONDITION, "authentication is not enabled");
                    }
                    return password.entries().stream().findFirst();
                })
                .thenComposeAsync(
                        kept -> logIn(call, who, request.getPassword(), kept),
                        call.link().executor());
    }

    private CompletionStage<AuthenticateResponse> logIn(
            EtcdCall call, AuditLog.Who who, String password, Optional<KeyValue> kept) {
        if (!gate.hasKeys() && kept.isPresent() && kept.get().value().isEmpty()) {
            throw new EtcdException(
                    Code.UNKNOWN, "auth: authentication failed, password was given for no password user");
        }
        Token token = Token.create();
        return passwords
                .fits(
                        call,
                        who.user(),
                        password,
                        kept.map(each -> each.value().utf8()).orElse(""))
                .thenCompose(fits -> fits && !gate.isRevoked(who.user())
                        ? gate.tokens()
                                .begin(token, who.user(), kept.orElseThrow().modRevision())
                        : CompletableFuture.completedFuture(Tokens.INVALID))
                .thenApply(login -> {
                    String refusal = login.stamp() == 0 ? "authentication failed, invalid user ID or password" : "";
                    AuditLog.write(who, new AuditLog.Deed("log in", "", refusal, 0));
                    if (!refusal.isEmpty()) {
                        throw EtcdException.server(Code.INVALID_ARGUMENT, refusal);
                    }
                    return AuthenticateResponse.newBuilder()
                            .setHeader(headers.of(login.revision()))
                            .setToken(token.text())
                            .build();
                });
    }
}
