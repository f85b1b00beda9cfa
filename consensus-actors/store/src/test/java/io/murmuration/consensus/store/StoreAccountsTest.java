package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.AccountChange;
import io.murmuration.consensus.rights.AccountChange.Kind;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.consensus.rights.Login;
import io.murmuration.consensus.rights.LoginCommand;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.rights.RightsMessages;
import io.murmuration.consensus.rights.TokenRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class StoreAccountsTest {

    private static final KeyRange TEAM = KeyRange.prefix(Bytes.of("team/"));

    private final Store store = Stores.fresh();

    private static void change(Store store, AccountChange change) {
        StoreFormat.decode(Stores.apply(store, change.encode()), Input::i8);
    }

    private void enable() {
        change(store, AccountChange.ofPassword(Kind.ADD_USER, "root", "r"));
        change(store, AccountChange.of(Kind.GRANT_ROLE, "root", "root"));
        change(store, AccountChange.ofPassword(Kind.ADD_USER, "ann", "a"));
        change(store, AccountChange.of(Kind.ADD_ROLE, "", "team"));
        change(store, AccountChange.ofPermission(Kind.GRANT_PERMISSION, "team", new Permission(TEAM, true, true)));
        change(store, AccountChange.of(Kind.GRANT_ROLE, "ann", "team"));
        change(store, AccountChange.of(Kind.ENABLE, "", ""));
    }

    private static List<KeyValue> stored(Store store, KeyRange range) {
        return RightsMessages.decode(store.query(ByteBuffer.wrap(RightsMessages.encode(range))))
                .entries();
    }

    private TxnResult rights(int level, List<Compare> guards, Op op) {
        byte[] command = StoreCodec.encodeRights(new Txn(guards, List.of(op), List.of()));
        return StoreCodec.decodeTxnResult(store.apply(new Applied(1, 0, 0, 0, level), ByteBuffer.wrap(command)));
    }

    private long apply(Login login, Duration at) {
        return Login.decodeResult(store.apply(new Applied(1, at.toNanos(), 0, 0), ByteBuffer.wrap(login.encode())))
                .stamp();
    }

    private Login login(String id, String user) {
        KeyValue password = Objects.requireNonNull(store.accountKeys().get(RightsKeys.password(user)));
        return new Login(id, "hash", user, password.modRevision());
    }

    private Caller loggedIn(String user, boolean hasKeys) {
        return EtcdCallers.loggedIn(user, apply(login(user, user), Duration.ZERO), hasKeys, "");
    }

    @Test
    void changesTakeNoRevisionAndAreInTheSnapshotAndTheHash() {
        long empty = store.hash();
        enable();
        Caller ann = loggedIn("ann", false);
        assertThat(store.revision()).isZero();
        assertThat(store.hash()).isNotEqualTo(empty);

        Store other = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
        assertThat(other.access().refusalOfRead(EtcdCallers.NOBODY, TEAM)).isEqualTo(EtcdCallers.NO_TOKEN);
        assertThat(other.access().refusalOfRead(ann, TEAM)).isNull();
        for (Store each : List.of(store, other)) {
            change(each, AccountChange.of(Kind.DELETE_ROLE, "", "team"));
        }
        assertThat(stored(other, RightsKeys.ALL)).isEqualTo(stored(store, RightsKeys.ALL));
        assertThat(Stores.status(other)).isEqualTo(Stores.status(store));
    }

    @Test
    void usersOfAnEarlierLevelAreChangedAndDeletedWithoutARevision() {
        Bytes ann = RightsKeys.user("ann");
        Stores.put(store, "a", "1");
        long before = rights(FeatureLevel.NUMBERS, List.of(), new Op.Put(ann, Bytes.of("root"), 0, false))
                .revision();
        assertThat(before).isEqualTo(2);

        List<Compare> unchanged = List.of(Compare.unchangedSince(ann, before));
        Op put = new Op.Put(ann, Bytes.of("other"), 0, false);
        assertThat(rights(FeatureLevel.ETCD, unchanged, put).succeeded()).isTrue();
        assertThat(rights(FeatureLevel.ETCD, unchanged, put).succeeded()).isFalse();
        change(store, AccountChange.of(Kind.DELETE_USER, "ann", ""));

        assertThat(store.revision()).isEqualTo(before);
        Store other = Stores.restored(Stores.drain(store.freeze()), Bounds.INITIAL);
        assertThat(stored(other, RightsKeys.users())).isEmpty();
        assertThat(other.access().refusalOfRead(Caller.user("ann", ""), TEAM)).isNotNull();
    }

    @Test
    void aNewPasswordEndsLoginsOfTheHttpEndpointAndTheirLeaseLeavesNothing() {
        enable();
        long bytes = store.storedBytes();
        Bytes token = new TokenRecord("ann", "hash", 1).encode();
        rights(FeatureLevel.ETCD, List.of(), new Op.Put(RightsKeys.token("01"), token, 3, false));
        Caller ann = new Caller("ann", "01", "");
        assertThat(store.access().refusalOfRead(ann, TEAM)).isNull();

        change(store, AccountChange.ofPassword(Kind.SET_PASSWORD, "ann", "b"));
        assertThat(store.access().refusalOfRead(ann, TEAM)).contains("not valid");
        store.sessionsEnded(Stores.AT, new long[] {3});
        assertThat(store.storedBytes()).isEqualTo(bytes);
    }

    @Test
    void aLoginEndsWhenItIsNotRenewedOrItsPasswordHasChanged() {
        enable();
        Login renewal = Login.renewal("1", "hash");
        Login checkedEarlier = login("2", "ann");
        long stamp = apply(login("1", "ann"), Duration.ZERO);
        assertThat(apply(Login.renewal("1", "other"), Duration.ZERO)).isZero();
        assertThat(apply(renewal, Duration.ofMinutes(9))).isEqualTo(stamp).isPositive();
        assertThat(apply(renewal, Duration.ofMinutes(18))).isEqualTo(stamp);
        assertThat(apply(renewal, Duration.ofMinutes(28))).isZero();

        Caller ann = loggedIn("ann", false);
        change(store, AccountChange.ofPassword(Kind.SET_PASSWORD, "ann", "b"));
        assertThat(store.access().refusalOfRead(ann, TEAM)).isEqualTo(EtcdCallers.INVALID_TOKEN);
        assertThat(apply(Login.renewal("ann", "hash"), Duration.ZERO)).isZero();
        assertThat(apply(checkedEarlier, Duration.ZERO)).isZero();
    }

    @Test
    void aUserWithTooManyLoginsLosesItsOldestAndNoneOfOthers() {
        enable();
        apply(login("root", "root"), Duration.ZERO);
        for (int i = 0; i <= LoginCommand.MOST_OF_USER; i++) {
            apply(login("ann" + i, "ann"), Duration.ofMillis(1 + i));
        }
        Duration later = Duration.ofMinutes(1);
        assertThat(apply(Login.renewal("ann0", "hash"), later)).isZero();
        assertThat(apply(Login.renewal("ann1", "hash"), later)).isPositive();
        assertThat(apply(Login.renewal("root", "hash"), later)).isPositive();

        apply(login("last", "ann"), Duration.ofHours(1));
        assertThat(stored(store, KeyRange.prefix(RightsKeys.login("")))).hasSize(1);
    }

    @Test
    void aRestoredBackupHasTheUsersButNoLogins() {
        enable();
        Caller ann = loggedIn("ann", false);
        Store other = Stores.following(store, new RevisionContinuation(Stores.NOON, false));
        assertThat(stored(other, RightsKeys.users())).hasSize(2);
        assertThat(other.access().refusalOfRead(ann, TEAM)).isEqualTo(EtcdCallers.INVALID_TOKEN);
        assertThat(other.access().refusalOfRead(EtcdCallers.NOBODY, TEAM)).isEqualTo(EtcdCallers.NO_TOKEN);
    }

    @Test
    void withKeysRightsCountWhileAuthenticationIsDisabledAndTheNameAdminGivesNone() {
        change(store, AccountChange.ofPassword(Kind.ADD_USER, "admin", "a"));
        assertThat(store.access().refusalOfRead(loggedIn("admin", false), TEAM)).isNull();
        assertThat(store.access().refusalOfRead(loggedIn("admin", true), TEAM)).contains("may not read");
        assertThat(store.access().refusalOfRead(EtcdCallers.certified("ann", ""), TEAM))
                .contains("may not read");
        assertThat(Stores.refused(() -> change(store, AccountChange.ofPassword(Kind.ADD_USER, "node:alpha", "a"))))
                .hasMessageContaining("does not start with 'node:'");
    }

    @Test
    void aLeaseIsUsedByWhoMayWriteAllItsKeysAndWithKeysOnlyByItsOwner() {
        enable();
        Caller open = loggedIn("ann", false);
        Caller keyed = loggedIn("ann", true);
        store.access().opened(keyed, 2);
        assertThat(store.revision()).isZero();
        for (long lease = 1; lease <= 2; lease++) {
            Stores.apply(store, new Op.Put(Bytes.of("team/" + lease), Bytes.EMPTY, lease, false));
        }
        assertThat(store.access().refusalOfSession(open, 1)).isNull();
        assertThat(store.access().refusalOfSession(EtcdCallers.NOBODY, 1)).isEqualTo(EtcdCallers.NO_TOKEN);
        assertThat(store.access().refusalOfSession(keyed, 1)).contains("others have opened");
        assertThat(store.access().refusalOfSession(keyed, 2)).isNull();

        Stores.apply(store, new Op.Put(Bytes.of("x"), Bytes.EMPTY, 2, false));
        assertThat(store.access().refusalOfSession(open, 2)).contains("may not write key x");
        assertThat(store.access().refusalOfSession(keyed, 2)).contains("may not write key x");
    }

    @Test
    void commandsAndNamesThatOlderReplicasRefuseNeedTheLevel() {
        byte[] add = AccountChange.ofPassword(Kind.ADD_USER, "a", "p").encode();
        byte[] login = new Login("i", "h", "a", 7).encode();
        assertThat(HexFormat.of().formatHex(add)).isEqualTo("18010200016100000001700200000000");
        assertThat(HexFormat.of().formatHex(login)).isEqualTo("19010001690001680001610000000000000007");
        byte[] wide = StoreCodec.encodeRights(Txn.of(new Op.Put(RightsKeys.user("a"), Bytes.of("r_1"), 0, false)));
        byte[] plain = StoreCodec.encodeRights(Txn.of(new Op.Put(RightsKeys.user("a"), Bytes.of("r-1"), 0, false)));
        assertThat(List.of(add, login, wide, plain).stream().map(each -> store.levelOf(ByteBuffer.wrap(each))))
                .containsExactly(FeatureLevel.ETCD, FeatureLevel.ETCD, FeatureLevel.ETCD, FeatureLevel.RIGHTS);
    }
}
