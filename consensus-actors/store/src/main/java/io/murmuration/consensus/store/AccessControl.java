package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.machine.Access;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Audit;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.rights.Area;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.consensus.rights.RightsTable;
import io.murmuration.consensus.znode.ZnodeCommand;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides what users may do with the store. All requests of users come through here. */
final class AccessControl implements Access {

    /** Stands for compaction and the limits of the store. */
    static final KeyRange STORE = KeyRange.single(Bytes.of("/_admin/store"));

    static final KeyRange REPLICAS = KeyRange.single(Bytes.of("/_admin/raft"));
    private static final KeyRange SESSIONS = KeyRange.single(Bytes.of("/_admin/sessions"));

    /** Ranges that the audit log names of one command. */
    private static final int SHOWN = 20;

    private final Store store;
    private final RightsTable rights;

    AccessControl(Store store, RightsTable rights) {
        this.store = store;
        this.rights = rights;
    }

    void changed() {
        rights.changed();
    }

    /**
     * Refuses a command that the caller may not send.
     *
     * @throws CoordinationException with {@link Reason#PERMISSION_DENIED}
     */
    void check(Caller caller, StoreCommand command, int level) {
        if (rights.mayAll(caller)) {
            return;
        }
        String refusal = command instanceof ZnodeCommand
                ? refusalOfTree(caller, "change")
                : refusalOf(caller, command.needs(), true, range -> refusalInCommand(caller, range, level));
        if (refusal != null) {
            throw CoordinationException.refused(Reason.PERMISSION_DENIED, refusal);
        }
    }

    /** A command is not refused for the tree, as replicas of older releases would apply it. */
    private @Nullable String refusalInCommand(Caller caller, KeyRange range, int level) {
        return level < FeatureLevel.RESERVED_READS
                ? rights.formerRefusalOfRead(caller, range)
                : refusalOfKeys(caller, range);
    }

    /**
     * Says whether a caller sees the keys of ZooKeeper's tree. For all others they do not exist,
     * since a right to keys would pass by the access lists of the znodes.
     */
    private boolean showsTree(Caller caller) {
        return rights.mayAll(caller);
    }

    private Sight sightOf(Caller caller) {
        return showsTree(caller) ? Sight.ALL : new Sight(false, rights.rightsOf(caller));
    }

    /** Returns what the sender of a command sees. */
    Sight sightOf(Applied at) {
        Caller caller = at.caller();
        if (caller == null || showsTree(caller)) {
            return Sight.ALL;
        }
        return at.level() < FeatureLevel.RESERVED_READS ? Sight.WITHOUT_TREE : sightOf(caller);
    }

    /** Says whether a watch of this caller leaves a key out. */
    boolean hides(Bytes key, Caller caller) {
        if (!TxnValidation.RESERVED.contains(key) || rights.mayAll(caller)) {
            return false;
        }
        return ZnodeKeys.isOurs(key) || refusalOfKeys(caller, KeyRange.single(key)) != null;
    }

    private static String refusalOfTree(Caller caller, String what) {
        return caller + " may not " + what + " ZooKeeper's tree as keys: that needs the role root";
    }

    @Nullable
    String refusalOfZooKeeper(Caller caller) {
        return rights.refusalOfZooKeeper(caller);
    }

    private @Nullable String refusalOf(
            Caller caller, RequiredRights needs, boolean isCommand, Function<KeyRange, @Nullable String> ofRead) {
        for (KeyRange range : needs.writes()) {
            String refusal = isFreeInEtcd(caller, range) ? null : rights.refusalOfWrite(caller, range);
            if (refusal != null) {
                return refusal;
            }
        }
        for (KeyRange range : needs.reads()) {
            String refusal = ofRead.apply(range);
            if (refusal != null) {
                return refusal;
            }
        }
        for (long session : needs.sessions()) {
            String refusal = rights.refusalOfSession(caller, session, isCommand);
            if (refusal != null) {
                return refusal;
            }
        }
        return rights.refusalOfLogin(caller);
    }

    /** Every user of etcd may compact. With keys that needs a right, at all ports. */
    private static boolean isFreeInEtcd(Caller caller, KeyRange range) {
        return EtcdCallers.isWithoutKeys(caller) && EtcdCallers.hasLoggedIn(caller) && range.equals(STORE);
    }

    @Override
    public long version() {
        return rights.version();
    }

    @Override
    public @Nullable String refusalOfRead(Caller caller, KeyRange range) {
        String refusal = refusalOfKeys(caller, range);
        return refusal == null && isInTree(range) && !showsTree(caller) ? refusalOfTree(caller, "read") : refusal;
    }

    private @Nullable String refusalOfKeys(Caller caller, KeyRange range) {
        String refusal = rights.refusalOfRead(caller, range);
        return refusal == null || mayReadOfSite(caller, range) ? null : refusal;
    }

    /**
     * Who may read keys here may read their copies from linked sites, and who has a role may see
     * how old the copies are.
     */
    private boolean mayReadOfSite(Caller caller, KeyRange range) {
        if (SiteCommand.isOfStates(range)) {
            // Without keys, etcd's port lets everybody open sessions.
            return !EtcdCallers.isWithoutKeys(caller) && rights.refusalOfOpening(caller) == null;
        }
        KeyRange original = SiteCommand.original(range);
        return original != null && !original.isEmpty() && rights.refusalOfRead(caller, original) == null;
    }

    private static boolean isInTree(KeyRange range) {
        Bytes to = range.to();
        return ZnodeKeys.isOurs(range.from())
                && to != null
                && (ZnodeKeys.isOurs(to) || Objects.equals(to, ZnodeKeys.ALL.to()));
    }

    @Override
    public @Nullable String refusalOf(Caller caller, Administration what) {
        return switch (what) {
            case LIST_SESSIONS -> EtcdCallers.isWithoutKeys(caller) ? null : rights.refusalOfRead(caller, SESSIONS);
            case CHANGE_REPLICAS -> rights.refusalOfWrite(caller, REPLICAS);
        };
    }

    @Override
    public @Nullable String refusalOfSession(Caller caller, long session) {
        return rights.refusalOfSession(caller, session, true);
    }

    @Override
    public @Nullable String refusalOfQuery(Caller caller, ByteBuffer question) {
        if (EtcdCallers.isWithoutKeys(caller) && rights.mayAll(caller)) {
            return null; // all reads at etcd's port come this way: they are not read twice
        }
        try {
            RequiredRights needs = store.readQuery(question, Sight.ALL).needs().get();
            return refusalOf(caller, needs, false, range -> refusalOfRead(caller, range));
        } catch (CoordinationException unreadable) {
            return unreadable.getMessage();
        }
    }

    @Override
    public byte[] query(Caller caller, ByteBuffer question) {
        return store.query(question, sightOf(caller));
    }

    @Override
    public @Nullable String refusalOfOpening(Caller caller) {
        return rights.refusalOfOpening(caller);
    }

    @Override
    public void opened(Caller caller, long session) {
        if (!caller.isTrusted()) {
            rights.opened(caller, session);
            store.keys().finish();
        }
    }

    @Override
    public Audit describe(ByteBuffer command, byte[] answer) {
        StoreCommand known;
        try {
            known = store.read(command);
        } catch (CoordinationException unreadable) {
            return new Audit("unreadable command", "", String.valueOf(unreadable.getMessage()), 0);
        }
        RequiredRights needs = known.needs();
        String what = needs.what().isEmpty() ? shown(needs.writes(), needs.reads()) : needs.what();
        try {
            return new Audit(needs.action(), what, "", StoreFormat.revisionOf(answer, known instanceof TxnCommand));
        } catch (CoordinationException refused) {
            return new Audit(needs.action(), what, String.valueOf(refused.getMessage()), 0);
        }
    }

    @Override
    public Audit describeQuery(ByteBuffer question, String refusal) {
        try {
            RequiredRights needs = store.readQuery(question, Sight.ALL).needs().get();
            return new Audit(needs.action(), shown(needs.reads(), needs.writes()), refusal, 0);
        } catch (CoordinationException unreadable) {
            return new Audit("unreadable query", "", refusal, 0);
        }
    }

    /** Names the first ranges of a list that is not empty, and how many others there are. */
    private static String shown(List<KeyRange> first, List<KeyRange> second) {
        List<KeyRange> ranges = first.isEmpty() ? second : first;
        String named = ranges.stream().limit(SHOWN).map(Area::describe).collect(Collectors.joining(", "));
        return ranges.size() <= SHOWN ? named : named + " and " + (ranges.size() - SHOWN) + " more";
    }
}
