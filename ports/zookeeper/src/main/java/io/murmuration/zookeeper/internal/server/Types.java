package io.murmuration.zookeeper.internal.server;

/** The types of requests, and the numbers that stand in the place of a request's number. */
public final class Types {

    static final int CREATE = 1;
    static final int DELETE = 2;
    static final int EXISTS = 3;
    public static final int GET_DATA = 4;
    static final int SET_DATA = 5;
    public static final int GET_ACL = 6;
    static final int SET_ACL = 7;
    public static final int GET_CHILDREN = 8;
    public static final int SYNC = 9;
    static final int PING = 11;
    static final int GET_CHILDREN2 = 12;
    static final int CHECK = 13;
    static final int MULTI = 14;
    static final int CREATE2 = 15;
    static final int RECONFIG = 16;
    static final int CHECK_WATCHES = 17;
    static final int REMOVE_WATCHES = 18;
    static final int CREATE_CONTAINER = 19;
    static final int CREATE_TTL = 21;
    static final int MULTI_READ = 22;
    public static final int AUTH = 100;
    static final int SET_WATCHES = 101;
    static final int SASL = 102;
    static final int GET_EPHEMERALS = 103;
    static final int GET_ALL_CHILDREN_NUMBER = 104;
    static final int SET_WATCHES2 = 105;
    static final int ADD_WATCH = 106;
    static final int WHO_AM_I = 107;
    public static final int CLOSE_SESSION = -11;

    /** Of a part of a transaction that has failed, and of the end of the parts. */
    static final int ERROR = -1;

    static final int EVENT_XID = -1;
    static final int PING_XID = -2;

    private Types() {}

    /** Returns whether a request of this type goes through the log. */
    static boolean isLogged(int type) {
        return switch (type) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, SET_ACL, MULTI, SYNC -> true;
            default -> false;
        };
    }

    static boolean setsWatches(int type) {
        return type == SET_WATCHES || type == SET_WATCHES2;
    }
}
