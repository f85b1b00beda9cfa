package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/** Applies a {@link ZnodeRequest}. */
public final class ZnodeCommand implements StoreCommand {

    /** More than a key of the tree has beside its path, and than the value of a session has. */
    private static final int NAME_BYTES = 48;

    private final ZnodeRequest request;
    private final ZnodeTable table;

    public ZnodeCommand(Input in, ZnodeTable table) {
        request = ZnodeCodec.read(in);
        this.table = table;
    }

    /** Returns the session that this command opens or moves; 0 = none. */
    public long attachedSession() {
        return request instanceof ZnodeRequest.Attach attach ? attach.session() : 0;
    }

    @Override
    public int level() {
        boolean isNewer = request instanceof ZnodeRequest.Allow;
        if (request instanceof ZnodeRequest.Write write) {
            for (ZnodeOp op : write.ops()) {
                isNewer |= ZnodePaths.isLong(op.path());
            }
        } else if (request instanceof ZnodeRequest.Import each && each.step() instanceof ImportStep.Put put) {
            isNewer = put.znodes().stream().anyMatch(copy -> ZnodePaths.isLong(copy.path()));
        }
        return isNewer ? FeatureLevel.TREE_LIMITS : FeatureLevel.TREE;
    }

    @Override
    public RequiredRights needs() {
        return new RequiredRights("change ZooKeeper's tree").write(ZnodeKeys.ALL);
    }

    @Override
    public Growth growth(boolean overfull) {
        if (request instanceof ZnodeRequest.Import each) {
            return growth(each.step());
        }
        if (!(request instanceof ZnodeRequest.Write write)) {
            boolean isNew = request instanceof ZnodeRequest.Attach attach && attach.isNew();
            return isNew ? Growth.of(Growth.ofKey(NAME_BYTES, NAME_BYTES, true), Reserve.TREE_SESSIONS) : Growth.NONE;
        }
        long bytes = 0;
        Reserve reserve = Reserve.LEASED_KEYS;
        Map<String, Integer> lengths = new LinkedHashMap<>();
        for (ZnodeOp op : write.ops()) {
            if (op instanceof ZnodeOp.Invalid) {
                return Growth.NONE;
            }
            // An earlier part may delete what a later one replaces, but then it frees as much.
            long more = op instanceof ZnodeOp.SetAcl set
                    ? Math.max(0, set.acl().sizeBytes() - (overfull ? 0 : storedListBytes(set.path())))
                    : growth(op, path -> overfull ? 0 : lengths.computeIfAbsent(path, this::storedLength));
            bytes += more;
            Reserve own = more == 0 ? Reserve.LEASED_KEYS : reserveOf(op);
            reserve = reserve == Reserve.NONE || own == Reserve.LEASED_KEYS ? reserve : own;
        }
        return Growth.of(bytes, reserve == Reserve.NONE && frees(write.ops(), bytes) ? Reserve.EXCHANGE : reserve);
    }

    /** Returns whether the znodes that a transaction deletes take so many bytes, or more. */
    private boolean frees(List<ZnodeOp> ops, long bytes) {
        // The growth by new data has already allowed for those that they replace.
        Set<String> counted = new TreeSet<>();
        for (ZnodeOp op : ops) {
            if (op instanceof ZnodeOp.SetData set) {
                counted.add(set.path());
            }
        }
        long missing = bytes;
        for (ZnodeOp op : ops) {
            if (missing > 0 && op instanceof ZnodeOp.Delete delete && counted.add(delete.path())) {
                Znode znode = table.stored(delete.path());
                missing -= znode == null
                        ? 0
                        : heapBytes(delete.path(), znode.acl(), znode.dataLength(), znode.owner() != 0);
            }
        }
        return missing <= 0;
    }

    private static long heapBytes(String path, AccessList acl, int dataLength, boolean isEphemeral) {
        long key =
                NAME_BYTES + (long) Bytes.of(LongPaths.asLongAsShortened(path)).size();
        long ofPath = ZnodePaths.isLong(path)
                ? Growth.ofKey(NAME_BYTES, Bytes.of(path).size(), false)
                : 0;
        return ofPath
                + Growth.ofKey(key, Znode.FIXED_BYTES + acl.sizeBytes(), isEphemeral)
                + Growth.ofKey(key, Math.max(0, dataLength), isEphemeral);
    }

    /** The other steps set a few small keys, and must be able to empty a full store. */
    private static Growth growth(ImportStep step) {
        return step instanceof ImportStep.Put put
                ? Growth.of(put.znodes().stream()
                        .mapToLong(copy -> copy.sizeBytes() + 2 * Growth.KEY_BYTES)
                        .sum())
                : Growth.NONE;
    }

    private int storedListBytes(String path) {
        Znode znode = table.stored(path);
        return znode == null ? 0 : znode.acl().sizeBytes();
    }

    private int storedLength(String path) {
        Znode znode = table.stored(path);
        return znode == null ? 0 : znode.dataLength();
    }

    private static long growth(ZnodeOp op, ToIntFunction<String> storedLength) {
        if (op instanceof ZnodeOp.Create create) {
            boolean isEphemeral = create.kind() == ZnodeOp.Kind.EPHEMERAL;
            return heapBytes(pathOf(create), create.acl(), Znode.lengthOf(create.data()), isEphemeral);
        } else if (op instanceof ZnodeOp.SetData set) {
            return Math.max(0, Znode.lengthOf(set.data()) - storedLength.applyAsInt(set.path()));
        }
        return 0;
    }

    /** Returns the path that was sent, with digits if these make it a long one. */
    private static String pathOf(ZnodeOp.Create create) {
        String full = create.isSequential() ? create.path() + "0".repeat(ZnodeWrite.DIGITS) : create.path();
        return ZnodePaths.isLong(full) ? full : create.path();
    }

    /** Locks and elections go on in a full store. Their containers have no room of their own. */
    private static Reserve reserveOf(ZnodeOp op) {
        if (op instanceof ZnodeOp.Create create
                && create.kind() != ZnodeOp.Kind.PERSISTENT
                && !ZnodePaths.isLong(pathOf(create))
                && Znode.lengthOf(create.data()) <= Reserve.LEASED_VALUE_BYTES
                && Znode.FIXED_BYTES + create.acl().sizeBytes() <= Reserve.LEASED_VALUE_BYTES) {
            return create.kind() == ZnodeOp.Kind.EPHEMERAL ? Reserve.LEASED_KEYS : Reserve.WORK;
        }
        return Reserve.NONE;
    }

    @Override
    public void apply(Applied at, Output answer) {
        switch (request) {
            case ZnodeRequest.Write write -> table.write(at, write);
            case ZnodeRequest.Import each -> answer.flag(table.imports().apply(each.connection(), each.step()));
            case ZnodeRequest.Allow allow -> table.allow(allow.timeoutMillis());
            case ZnodeRequest.Attach attach -> table.attach(attach);
        }
    }
}
