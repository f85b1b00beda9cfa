package io.murmuration.consensus.rights;

import io.murmuration.consensus.api.Caller;

/**
 * The callers of etcd's port. Their {@link Caller#token} says how they are known, so the store
 * decides with each request, and no node needs to know whether authentication is enabled. They may
 * be used from feature level 10 on.
 *
 * <pre>
 *   open     nobody, in a cluster without keys
 *   open:N   a password, in such a cluster; N is the stamp of the {@link Login}, 0 = not valid
 *   etcd     a certificate
 *   etcd:N   a password, in a cluster with keys
 * </pre>
 */
public final class EtcdCallers {

    /** The store's refusal of {@link #NOBODY}. */
    public static final String NO_TOKEN = "authentication is enabled, and the request has no token";

    /** The store's refusal of a login that has ended. */
    public static final String INVALID_TOKEN = "the token is not valid: log in again";

    private static final String OPEN = "open";
    private static final String KEYS = "etcd";
    private static final int MARK = 4;

    /** Who shows nothing, in a cluster without keys. */
    public static final Caller NOBODY = new Caller("", OPEN, "");

    /** Who shows a token that is not valid there. That counts while authentication is enabled. */
    public static final Caller STRANGER = new Caller("", OPEN + ":0", "");

    private EtcdCallers() {}

    /** Returns a user with a certificate. */
    public static Caller certified(String user, String host) {
        return user.equals(Caller.ADMIN) ? Caller.user(user, host) : named(user, KEYS, host);
    }

    /** Returns a user who has logged in. */
    public static Caller loggedIn(String user, long stamp, boolean hasKeys, String host) {
        return named(user, (hasKeys ? KEYS : OPEN) + ":" + stamp, host);
    }

    private static Caller named(String user, String token, String host) {
        if (!RightsKeys.isEtcdName(user)) {
            throw new IllegalArgumentException("no user can have the name '" + user + "'");
        }
        return new Caller(user, token, host);
    }

    public static boolean isOfEtcd(Caller caller) {
        return isWithoutKeys(caller) || caller.token().startsWith(KEYS);
    }

    /** Says whether it comes from etcd's port of a cluster without keys. */
    public static boolean isWithoutKeys(Caller caller) {
        return caller.token().startsWith(OPEN);
    }

    /** Says whether it has shown a token at etcd's port. */
    public static boolean hasLoggedIn(Caller caller) {
        return caller.token().length() > MARK && isOfEtcd(caller);
    }

    /** Returns the stamp of one who has logged in; 0 if it has none. */
    static long stampOf(Caller caller) {
        try {
            return Long.parseLong(caller.token(), MARK + 1, caller.token().length(), 10);
        } catch (NumberFormatException none) {
            return 0;
        }
    }
}
