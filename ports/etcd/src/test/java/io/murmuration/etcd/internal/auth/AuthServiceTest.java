package io.murmuration.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.api.UserAccount;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.proto.AuthDisableRequest;
import io.murmuration.etcd.internal.proto.AuthEnableRequest;
import io.murmuration.etcd.internal.proto.AuthRoleAddRequest;
import io.murmuration.etcd.internal.proto.AuthRoleDeleteRequest;
import io.murmuration.etcd.internal.proto.AuthRoleGetRequest;
import io.murmuration.etcd.internal.proto.AuthRoleGetResponse;
import io.murmuration.etcd.internal.proto.AuthRoleGrantPermissionRequest;
import io.murmuration.etcd.internal.proto.AuthStatusRequest;
import io.murmuration.etcd.internal.proto.AuthStatusResponse;
import io.murmuration.etcd.internal.proto.AuthUserAddRequest;
import io.murmuration.etcd.internal.proto.AuthUserChangePasswordRequest;
import io.murmuration.etcd.internal.proto.AuthUserDeleteRequest;
import io.murmuration.etcd.internal.proto.AuthUserGetRequest;
import io.murmuration.etcd.internal.proto.AuthUserGrantRoleRequest;
import io.murmuration.etcd.internal.proto.AuthUserListRequest;
import io.murmuration.etcd.internal.proto.AuthUserListResponse;
import io.murmuration.etcd.internal.proto.AuthenticateRequest;
import io.murmuration.etcd.internal.proto.AuthenticateResponse;
import io.murmuration.etcd.internal.proto.DefragmentRequest;
import io.murmuration.etcd.internal.proto.HashKVRequest;
import io.murmuration.etcd.internal.proto.LeaseGrantRequest;
import io.murmuration.etcd.internal.proto.LeaseRevokeRequest;
import io.murmuration.etcd.internal.proto.LeaseTimeToLiveRequest;
import io.murmuration.etcd.internal.proto.MemberListRequest;
import io.murmuration.etcd.internal.proto.MemberRemoveRequest;
import io.murmuration.etcd.internal.proto.Permission;
import io.murmuration.etcd.internal.proto.PutRequest;
import io.murmuration.etcd.internal.proto.PutResponse;
import io.murmuration.etcd.internal.proto.SnapshotRequest;
import io.murmuration.etcd.internal.proto.UserAddOptions;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchRequest;
import io.murmuration.etcd.internal.proto.WatchResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes without keys. Most passwords are empty, which takes no slow hash. */
@Tag("real-time")
@Tag("slow")
class AuthServiceTest {

    private static final String AUTH = "etcdserverpb.Auth/";
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String NO_USER = "etcdserver: user name is empty";
    private static final String INVALID = "etcdserver: invalid auth token";
    private static final Map<String, String> NOBODY = Map.of();

    private Cluster cluster;
    private MemoryPort one;
    private MemoryPort other;

    @BeforeEach
    void start() {
        cluster = Cluster.start(ClusterSettings.of(3));
        one = new MemoryPort(cluster, cluster.leader());
        other = new MemoryPort(cluster, cluster.follower());
        for (List<String> each : List.of(List.of("root", "root"), List.of("ann", "team_1"))) {
            one.call(
                    AUTH + "UserAdd",
                    AuthUserAddRequest.newBuilder().setName(each.get(0)).build());
            one.call(
                    AUTH + "RoleAdd",
                    AuthRoleAddRequest.newBuilder().setName(each.get(1)).build());
            one.call(
                    AUTH + "UserGrantRole",
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(each.get(0))
                            .setRole(each.get(1))
                            .build());
        }
        grant(Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes("team/"))
                .setRangeEnd(bytes("team0")));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void grant(Permission.Builder permission) {
        one.call(
                AUTH + "RoleGrantPermission",
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("team_1")
                        .setPerm(permission)
                        .build());
    }

    private void enable() {
        one.call(AUTH + "AuthEnable", AuthEnableRequest.getDefaultInstance());
    }

    private Map<String, String> logIn(String user, String password) {
        AuthenticateResponse response = one.call(
                AUTH + "Authenticate",
                AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build());
        return Map.of("token", response.getToken());
    }

    private static PutRequest put(String key, long lease) {
        return PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build();
    }

    private void assertRefused(String method, Message request, Map<String, String> sender, String text) {
        assertThatThrownBy(() -> other.call(method, request, sender)).as(method).hasMessage(text);
    }

    private MemoryPort.Client<WatchResponse> watch(String key, Map<String, String> sender) {
        return other.<WatchResponse>open("etcdserverpb.Watch/Watch", sender)
                .request(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
                        .build());
    }

    @Test
    void theSwitchCountsAtOnceAtOtherNodesAndNothingTakesARevision() {
        assertThat(other.<PutResponse>call(PUT, put("a", 0)).getHeader().getRevision())
                .isEqualTo(2);
        enable();
        assertRefused(PUT, put("a", 0), NOBODY, NO_USER);
        assertRefused(PUT, put("a", 0), Map.of("token", "nonsense"), INVALID);
        Map<String, String> ann = logIn("ann", "");
        assertRefused(PUT, put("a", 0), ann, DENIED);
        assertThat(other.<PutResponse>call(PUT, put("team/a", 0), ann)
                        .getHeader()
                        .getRevision())
                .isEqualTo(3);
        Map<String, String> root = logIn("root", "");
        assertThat(other.<AuthStatusResponse>call(AUTH + "AuthStatus", AuthStatusRequest.getDefaultInstance(), root)
                        .getEnabled())
                .isTrue();

        one.call(AUTH + "AuthDisable", AuthDisableRequest.getDefaultInstance(), root);
        other.call(PUT, put("a", 0), Map.of("token", "nonsense"));
        other.call(PUT, put("a", 0), ann);
        enable();
        assertRefused(PUT, put("team/a", 0), ann, INVALID);
    }

    @Test
    void aTokenEndsWithItsPasswordAndWithItsUser() {
        enable();
        Map<String, String> root = logIn("root", "");
        Map<String, String> before = logIn("ann", "");
        other.call(PUT, put("team/a", 0), before);

        one.call(
                AUTH + "UserChangePassword",
                AuthUserChangePasswordRequest.newBuilder()
                        .setName("ann")
                        .setPassword("ä")
                        .build(),
                root);
        assertRefused(PUT, put("team/a", 0), before, INVALID);
        assertRefused(
                AUTH + "UserGet", AuthUserGetRequest.newBuilder().setName("ann").build(), before, INVALID);
        for (String wrong : List.of("", "ö")) {
            assertThatThrownBy(() -> logIn("ann", wrong)).hasMessageContaining("authentication failed");
        }
        Map<String, String> after = logIn("ann", "ä");
        other.call(PUT, put("team/a", 0), after);

        one.call(
                AUTH + "UserDelete",
                AuthUserDeleteRequest.newBuilder().setName("ann").build(),
                root);
        assertRefused(PUT, put("team/a", 0), after, INVALID);
    }

    @Test
    void aTokenInUseStaysValidAndAnIdleOneExpires() {
        enable();
        Map<String, String> idle = logIn("ann", "");
        Map<String, String> used = logIn("ann", "");
        other.call(PUT, put("team/a", 0), idle);
        for (int i = 0; i < 2; i++) {
            other.call(PUT, put("team/a", 0), used);
            cluster.time().advance(Duration.ofSeconds(310));
        }
        one.call(PUT, put("team/a", 0), used);
        assertRefused(PUT, put("team/a", 0), idle, INVALID);
    }

    @Test
    void membersMaintenanceAndOtherUsersAreForRoot() {
        enable();
        Map<String, String> ann = logIn("ann", "");
        Map<String, Message> calls = Map.of(
                "etcdserverpb.Cluster/MemberRemove",
                MemberRemoveRequest.getDefaultInstance(),
                "etcdserverpb.Maintenance/Defragment",
                DefragmentRequest.getDefaultInstance(),
                "etcdserverpb.Maintenance/Snapshot",
                SnapshotRequest.getDefaultInstance(),
                "etcdserverpb.Maintenance/HashKV",
                HashKVRequest.getDefaultInstance(),
                AUTH + "UserList",
                AuthUserListRequest.getDefaultInstance(),
                AUTH + "UserGet",
                AuthUserGetRequest.newBuilder().setName("root").build(),
                AUTH + "RoleGet",
                AuthRoleGetRequest.newBuilder().setRole("root").build());
        calls.forEach((method, request) -> {
            assertRefused(method, request, ann, DENIED);
            assertRefused(method, request, NOBODY, NO_USER);
        });
        other.call("etcdserverpb.Cluster/MemberList", MemberListRequest.getDefaultInstance());
        other.call("etcdserverpb.Maintenance/HashKV", HashKVRequest.getDefaultInstance(), logIn("root", ""));
        AuthRoleGetResponse own = other.call(
                AUTH + "RoleGet",
                AuthRoleGetRequest.newBuilder().setRole("team_1").build(),
                ann);
        assertThat(own.getPerm(0).getRangeEnd()).isEqualTo(bytes("team0"));
    }

    @Test
    void everyMethodRefusesWhoShowsNothingExceptTheseFew() {
        enable();
        List<String> admitted = new ArrayList<>();
        for (Method method : other.services().methods().all()) {
            String name = method.name();
            if (name.matches("etcdserverpb.(Cluster|Maintenance|Auth)/.*")) {
                var call = other.open(name, NOBODY).request(method.prototype());
                EtcdException failure = cluster.await(call.ended);
                if (failure == null || !failure.getMessage().equals(NO_USER)) {
                    admitted.add(name.substring(name.indexOf('/') + 1));
                }
            }
        }
        assertThat(admitted).containsExactlyInAnyOrder("MemberList", "Status", "Alarm", "Authenticate");
        String alarm = "etcdserverpb.Maintenance/Alarm";
        assertRefused(alarm, other.parse(alarm, "action: DEACTIVATE"), logIn("ann", ""), DENIED);
    }

    @Test
    void everyPartOfATransactionNeedsItsRightsInBothBranchesAndAtAnyDepth() {
        grant(Permission.newBuilder().setPermType(Permission.Type.WRITE).setKey(bytes("w")));
        grant(Permission.newBuilder().setPermType(Permission.Type.READ).setKey(bytes("r")));
        String leaseGrant = "etcdserverpb.Lease/LeaseGrant";
        one.call(leaseGrant, one.parse(leaseGrant, "ID: 1 TTL: 600"));
        one.call(PUT, put("a", 1));
        enable();
        Map<String, String> ann = logIn("ann", "");
        String txn = "etcdserverpb.KV/Txn";
        List<String> places = List.of(
                "success { @ }",
                "failure { @ }",
                "success { request_txn { failure { @ } } }",
                "success { request_put { key: 'team/a' } } failure { request_txn { success { @ } } }");
        for (String place : places) {
            for (String allowed : List.of("request_put { key: 'w' }", "request_range { key: 'r' }")) {
                other.call(txn, other.parse(txn, place.replace("@", allowed)), ann);
            }
            for (String refused : List.of(
                    "request_range { key: 'w' count_only: true }",
                    "request_range { key: 'r' range_end: '\\0' }",
                    "request_txn { compare { key: 'w' } }",
                    "request_put { key: 'r' }",
                    "request_put { key: 'w' prev_kv: true }",
                    "request_put { key: 'w' lease: 1 }",
                    "request_delete_range { key: 'r' }",
                    "request_delete_range { key: 'w' prev_kv: true }")) {
                assertRefused(txn, other.parse(txn, place.replace("@", refused)), ann, DENIED);
            }
        }
    }

    @Test
    void aLeaseWithKeysOfOthersIsNeitherUsedNorRevoked() {
        for (long id = 1; id <= 2; id++) {
            one.call(
                    "etcdserverpb.Lease/LeaseGrant",
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
        }
        one.call(PUT, put("a", 1));
        enable();
        Map<String, String> ann = logIn("ann", "");
        String revoke = "etcdserverpb.Lease/LeaseRevoke";
        assertRefused(PUT, put("team/a", 1), ann, DENIED);
        assertRefused(revoke, LeaseRevokeRequest.newBuilder().setID(1).build(), ann, DENIED);
        assertRefused(
                "etcdserverpb.Lease/LeaseTimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(1).setKeys(true).build(),
                ann,
                DENIED);

        other.call(PUT, put("team/a", 2), ann);
        assertRefused(revoke, LeaseRevokeRequest.newBuilder().setID(2).build(), NOBODY, NO_USER);
        other.call(revoke, LeaseRevokeRequest.newBuilder().setID(2).build(), ann);
    }

    @Test
    void aWatchNeedsTheRightAndEndsWithIt() {
        MemoryPort.Client<WatchResponse> ofNobody = watch("team/a", NOBODY);
        assertThat(ofNobody.await(0).getCanceled()).isFalse();
        enable();
        assertThat(ofNobody.await(1).getCanceled()).isTrue();
        Map<String, String> root = logIn("root", "");
        Map<String, String> ann = logIn("ann", "");
        assertThat(watch("a", ann).await(0).getCancelReason()).endsWith(DENIED);
        assertThat(watch("a", NOBODY).await(0).getCancelReason()).endsWith(NO_USER);

        MemoryPort.Client<WatchResponse> allowed = watch("team/a", ann);
        allowed.await(0);
        one.call(PUT, put("team/a", 0), root);
        assertThat(allowed.await(1).getEventsCount()).isEqualTo(1);
        one.call(
                AUTH + "RoleDelete",
                AuthRoleDeleteRequest.newBuilder().setRole("team_1").build(),
                root);
        one.call(PUT, put("team/a", 0), root);
        assertThat(allowed.await(2).getCancelReason()).endsWith(DENIED);
        assertThat(allowed.responses).hasSize(3);
    }

    @Test
    void usersAreThoseOfUserAdminAndBadInputChangesNothing() {
        var users = cluster.leader().coordination().users();
        cluster.await(users.grant("bob", "root"));
        cluster.await(users.deleteRole("team_1"));
        AuthUserAddRequest.Builder add = AuthUserAddRequest.newBuilder();
        one.call(
                AUTH + "UserAdd",
                add.setName("eve@shop")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build());
        for (String name : List.of("node:alpha", "a/b", "a,b", "a\u001b", "a".repeat(64))) {
            assertThatThrownBy(
                            () -> one.call(AUTH + "UserAdd", add.setName(name).build()))
                    .hasMessageContaining("a name has 1 to 63");
        }
        assertThatThrownBy(
                        () -> grant(Permission.newBuilder().setKey(bytes("b")).setRangeEnd(bytes("a"))))
                .hasMessage("etcdserver: invalid auth management");

        assertThat(one.<AuthUserListResponse>call(AUTH + "UserList", AuthUserListRequest.getDefaultInstance())
                        .getUsersList())
                .containsExactly("ann", "bob", "eve@shop", "root");
        assertThat(cluster.await(users.users()))
                .contains(
                        new UserAccount("ann", List.of(), true, List.of()),
                        new UserAccount("eve@shop", List.of(), false, List.of()));
    }
}
