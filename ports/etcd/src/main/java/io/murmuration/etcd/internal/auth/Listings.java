package io.murmuration.etcd.internal.auth;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.rights.AccountChange.Refusal;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RightsMessages.Page;
import io.murmuration.consensus.rights.RoleCodec;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.AuthRoleGetRequest;
import io.murmuration.etcd.internal.proto.AuthRoleGetResponse;
import io.murmuration.etcd.internal.proto.AuthRoleListRequest;
import io.murmuration.etcd.internal.proto.AuthRoleListResponse;
import io.murmuration.etcd.internal.proto.AuthStatusRequest;
import io.murmuration.etcd.internal.proto.AuthStatusResponse;
import io.murmuration.etcd.internal.proto.AuthUserGetRequest;
import io.murmuration.etcd.internal.proto.AuthUserGetResponse;
import io.murmuration.etcd.internal.proto.AuthUserListRequest;
import io.murmuration.etcd.internal.proto.AuthUserListResponse;
import io.murmuration.etcd.internal.proto.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The methods of the Auth service that read. A user may read itself and its roles. */
final class Listings {

    /** As a first key the least of all, as an end none. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final UserAdmin ofNode;
    private final Headers headers;
    private final boolean hasKeys;

    Listings(UserAdmin ofNode, Headers headers, boolean hasKeys) {
        this.ofNode = ofNode;
        this.headers = headers;
        this.hasKeys = hasKeys;
    }

    void addTo(Methods methods) {
        String name = AuthService.NAME;
        methods.unary(
                name + "AuthStatus", "auth/status", AuthStatusRequest.getDefaultInstance(), (call, r) -> status());
        methods.unary(
                name + "UserList", "auth/user/list", AuthUserListRequest.getDefaultInstance(), (call, r) -> users());
        methods.unary(name + "UserGet", "auth/user/get", AuthUserGetRequest.getDefaultInstance(), this::user);
        methods.unary(
                name + "RoleList", "auth/role/list", AuthRoleListRequest.getDefaultInstance(), (call, r) -> roles());
        methods.unary(name + "RoleGet", "auth/role/get", AuthRoleGetRequest.getDefaultInstance(), this::role);
    }

    private CompletionStage<Page> stored(Bytes key) {
        return ofNode.stored(KeyRange.single(key));
    }

    /** Returns a name, or one that nobody has if it is not possible. */
    private static String possible(String name) {
        return RightsKeys.isEtcdName(name) ? name : "";
    }

    private static Stream<String> names(Page page) {
        return page.entries().stream().map(each -> RightsKeys.nameOf(each.key()));
    }

    private static List<String> rolesIn(Page user) {
        return user.entries().isEmpty()
                ? List.of()
                : RoleCodec.decodeNames(user.entries().get(0).value());
    }

    private static String senderOf(EtcdCall call) {
        return call.coordination().caller().map(Caller::name).orElse("");
    }

    private CompletionStage<AuthStatusResponse> status() {
        return stored(RightsKeys.ENABLED)
                .thenCombine(
                        stored(RightsKeys.REVISION),
                        (enabled, last) -> AuthStatusResponse.newBuilder()
                                .setHeader(headers.of(last.revision()))
                                .setEnabled(hasKeys || !enabled.entries().isEmpty())
                                .setAuthRevision(1
                                        + last.entries().stream()
                                                .mapToLong(KeyValue::modRevision)
                                                .sum())
                                .build());
    }

    private CompletionStage<AuthUserListResponse> users() {
        return ofNode.stored(RightsKeys.users())
                .thenCombine(
                        ofNode.stored(RightsKeys.passwords()),
                        (users, passwords) -> AuthUserListResponse.newBuilder()
                                .setHeader(headers.of(users.revision()))
                                .addAllUsers(Stream.concat(names(users), names(passwords))
                                        .distinct()
                                        .sorted()
                                        .toList())
                                .build());
    }

    private CompletionStage<AuthRoleListResponse> roles() {
        return ofNode.stored(RightsKeys.roles())
                .thenApply(roles -> AuthRoleListResponse.newBuilder()
                        .setHeader(headers.of(roles.revision()))
                        .addAllRoles(names(roles).toList())
                        .build());
    }

    private CompletionStage<AuthUserGetResponse> user(EtcdCall call, AuthUserGetRequest request) {
        String name = possible(request.getName());
        return CallAuthenticator.require(call.coordination(), name.isEmpty() || !name.equals(senderOf(call)))
                .thenCompose(allowed -> stored(RightsKeys.user(name))
                        .thenCombine(stored(RightsKeys.password(name)), (user, password) -> {
                            if (user.entries().isEmpty() && password.entries().isEmpty()) {
                                throw AuthService.refused(Refusal.NO_USER);
                            }
                            return AuthUserGetResponse.newBuilder()
                                    .setHeader(headers.of(user.revision()))
                                    .addAllRoles(rolesIn(user))
                                    .build();
                        }));
    }

    private CompletionStage<AuthRoleGetResponse> role(EtcdCall call, AuthRoleGetRequest request) {
        String name = possible(request.getRole());
        return stored(RightsKeys.user(senderOf(call)))
                .thenCompose(sender -> CallAuthenticator.require(
                        call.coordination(), !rolesIn(sender).contains(name)))
                .thenCompose(allowed -> stored(RightsKeys.role(name)))
                .thenApply(role -> {
                    if (role.entries().isEmpty()) {
                        throw AuthService.refused(Refusal.NO_ROLE);
                    }
                    return AuthRoleGetResponse.newBuilder()
                            .setHeader(headers.of(role.revision()))
                            .addAllPerm(RoleCodec.decode(role.entries().get(0).value()).stream()
                                    .filter(each -> each.read() || each.write())
                                    .sorted(Comparator.comparing(
                                            each -> each.range().from()))
                                    .map(each -> permission(each.range(), each.read(), each.write()))
                                    .toList())
                            .build();
                });
    }

    private static Permission permission(KeyRange range, boolean read, boolean write) {
        Bytes to = range.to();
        return Permission.newBuilder()
                .setPermType(!write ? Permission.Type.READ : read ? Permission.Type.READWRITE : Permission.Type.WRITE)
                .setKey(range.from().isEmpty() ? ZERO : Keys.proto(range.from()))
                .setRangeEnd(range.isSingle() ? ByteString.EMPTY : to == null ? ZERO : Keys.proto(to))
                .build();
    }
}
