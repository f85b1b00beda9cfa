package io.murmuration.consensus.rights;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Who may do what, as the keys of the store say at this moment. */
public final class RightsTable {

    private static final KeyRange ZOOKEEPER = Area.ZOOKEEPER.ranges("").get(0);

    private final Accounts keys;

    /** The rights of users that have asked since the last change. */
    private final Map<String, Rights> known = new TreeMap<>();

    /** The same for users who have logged in at etcd's port. */
    private final Map<String, LoggedIn> loggedIn = new TreeMap<>();

    private long version;
    private boolean isEnabled;

    /** @param stamp what {@link Login#stampOf} returns */
    private record LoggedIn(long stamp, Rights rights) {}

    /** @param version the first one; must be another than that of a former table */
    public RightsTable(Accounts keys, long version) {
        this.keys = keys;
        this.version = version;
        isEnabled = keys.get(RightsKeys.ENABLED) != null;
    }

    /** Users, roles or tokens have changed. */
    public void changed() {
        known.clear();
        loggedIn.clear();
        isEnabled = keys.get(RightsKeys.ENABLED) != null;
        version++;
    }

    /** Returns a number that is another one after each change. */
    public long version() {
        return version;
    }

    /** Says whether the caller may do everything. */
    public boolean mayAll(Caller caller) {
        return rightsOf(caller) == Rights.ALL;
    }

    /** Returns why the caller may not connect to ZooKeeper's port; null if it may. */
    public @Nullable String refusalOfZooKeeper(Caller caller) {
        Rights rights = rightsOf(caller);
        return rights.spans(ZOOKEEPER) && rights.mayWrite(ZOOKEEPER)
                ? null
                : caller + " has no role with the right zookeeper: see murmuration role grant ROLE zookeeper";
    }

    /** Returns why the caller is not who its token has said; null if it is, or has shown none. */
    public @Nullable String refusalOfLogin(Caller caller) {
        return EtcdCallers.hasLoggedIn(caller) && !mayAll(caller) && !hasToken(caller) ? refusalOfToken(caller) : null;
    }

    /** Returns why the caller may not read these keys; null if it may. */
    public @Nullable String refusalOfRead(Caller caller, KeyRange range) {
        return rightsOf(caller).mayRead(range) ? null : refusal(caller, "read", range);
    }

    /** Does the same by the rule for commands below {@link FeatureLevel#RESERVED_READS}. */
    public @Nullable String formerRefusalOfRead(Caller caller, KeyRange range) {
        return rightsOf(caller).spans(range) ? null : refusal(caller, "read", range);
    }

    /** Returns why the caller may not set or delete these keys; null if it may. */
    public @Nullable String refusalOfWrite(Caller caller, KeyRange range) {
        return rightsOf(caller).mayWrite(range) ? null : refusal(caller, "write", range);
    }

    private String refusal(Caller caller, String what, KeyRange range) {
        return !hasToken(caller) ? refusalOfToken(caller) : caller + " may not " + what + " " + Area.describe(range);
    }

    private static String refusalOfToken(Caller caller) {
        if (EtcdCallers.isOfEtcd(caller)) {
            return EtcdCallers.hasLoggedIn(caller) ? EtcdCallers.INVALID_TOKEN : EtcdCallers.NO_TOKEN;
        }
        return "the token of " + caller + " is not valid: it was revoked or has expired";
    }

    /** Returns a range for messages and the audit log. */
    public static String shown(KeyRange range) {
        Bytes to = range.to();
        if (range.isSingle()) {
            return "key " + shown(range.from());
        }
        if (range.equals(KeyRange.prefix(range.from()))) {
            return range.from().isEmpty() ? "all keys" : "keys that start with " + shown(range.from());
        }
        return "keys from " + shown(range.from()) + (to == null ? "" : " to " + shown(to));
    }

    private static String shown(Bytes key) {
        String text = key.utf8();
        return text.length() <= 80 ? text : text.substring(0, 80) + "...";
    }

    public Rights rightsOf(Caller caller) {
        if (caller.isTrusted() || (!isEnabled && EtcdCallers.isWithoutKeys(caller))) {
            return Rights.ALL;
        }
        if (!hasToken(caller)) {
            return Rights.NONE;
        }
        if (EtcdCallers.hasLoggedIn(caller)) {
            return loggedIn(caller.name()).rights(); // here the name admin gives no right
        }
        return caller.name().equals(Caller.ADMIN) ? Rights.ALL : known.computeIfAbsent(caller.name(), this::read);
    }

    private LoggedIn loggedIn(String user) {
        return loggedIn.computeIfAbsent(user, name -> new LoggedIn(Login.stampOf(name, keys), read(name)));
    }

    private boolean hasToken(Caller caller) {
        if (caller.token().isEmpty()) {
            return true;
        }
        if (EtcdCallers.hasLoggedIn(caller)) {
            long stamp = EtcdCallers.stampOf(caller);
            return stamp != 0 && stamp == loggedIn(caller.name()).stamp();
        }
        if (EtcdCallers.isOfEtcd(caller)) {
            return !EtcdCallers.isWithoutKeys(caller); // a certificate, or nothing
        }
        KeyValue token = keys.get(RightsKeys.token(caller.token()));
        return token != null && TokenRecord.decode(token.value()).user().equals(caller.name());
    }

    private Rights read(String user) {
        List<Permission> permissions = new ArrayList<>();
        KeyValue roles = keys.get(RightsKeys.user(user));
        for (String role : roles == null ? List.<String>of() : RoleCodec.decodeNames(roles.value())) {
            if (role.equals(RoleCodec.ROOT)) {
                return Rights.ALL;
            }
            KeyValue allowed = keys.get(RightsKeys.role(role));
            if (allowed != null) {
                permissions.addAll(RoleCodec.decode(allowed.value()));
            }
        }
        return Rights.of(permissions);
    }

    /** Returns why the caller may not open a session; null if it may. */
    public @Nullable String refusalOfOpening(Caller caller) {
        if (EtcdCallers.isWithoutKeys(caller)) {
            return refusalOfLogin(caller); // etcd grants a lease to anybody
        }
        if (!hasToken(caller)) {
            return refusalOfToken(caller);
        }
        return rightsOf(caller).isNothing() ? caller + " may not open sessions, as it has no role" : null;
    }

    /**
     * Notes who has opened a session: nobody else may use or close it. Without keys, the leases of
     * etcd's users belong to nobody.
     */
    public void opened(Caller caller, long session) {
        if (!EtcdCallers.isOfEtcd(caller)) {
            keys.bind(RightsKeys.session(session), Bytes.of(caller.name()), session);
        } else if (!EtcdCallers.isWithoutKeys(caller)) {
            keys.note(RightsKeys.session(session), Bytes.of(caller.name()));
        }
    }

    /**
     * Returns why the caller may not use or close a session; null if it may, or there is none.
     *
     * @param writes false if it only asks for the keys of the session
     */
    public @Nullable String refusalOfSession(Caller caller, long session, boolean writes) {
        if (session == 0 || mayAll(caller) || !keys.isLive(session)) {
            return null;
        }
        if (EtcdCallers.isWithoutKeys(caller)) {
            return keys.boundTo(session).contains(ZnodeKeys.session(session))
                    ? caller + " may not use session " + Long.toHexString(session) + " of a ZooKeeper client"
                    : refusalOfBound(caller, session, writes);
        }
        if (!hasToken(caller)) {
            return refusalOfToken(caller);
        }
        KeyValue owner = keys.get(RightsKeys.session(session));
        if (owner == null || !owner.value().equals(Bytes.of(caller.name()))) {
            return caller + " may not use session " + Long.toHexString(session) + ", which others have opened";
        }
        return EtcdCallers.isOfEtcd(caller) ? refusalOfBound(caller, session, writes) : null;
    }

    /** etcd's rule: who uses a lease needs the right to all of its keys. */
    private @Nullable String refusalOfBound(Caller caller, long session, boolean writes) {
        SortedSet<Bytes> bound = keys.boundTo(session);
        if (bound.isEmpty()) {
            return null;
        }
        Rights rights = rightsOf(caller);
        Predicate<KeyRange> may = writes ? rights::mayWrite : rights::spans;
        KeyRange span =
                new KeyRange(bound.first(), KeyRange.single(bound.last()).to());
        if (!Rights.touchesOwnKeys(span) && may.test(span)) {
            return null;
        }
        for (Bytes key : bound) {
            if (!key.equals(RightsKeys.session(session)) && !may.test(KeyRange.single(key))) {
                return refusal(caller, writes ? "write" : "read", KeyRange.single(key));
            }
        }
        return null;
    }
}
