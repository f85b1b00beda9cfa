package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.znode.ZnodeListener.Result;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the operations of one request, and makes their changes in a draft. The checks are in
 * ZooKeeper's order, since the first that fails decides the error.
 */
final class ZnodeWrite {

    static final int DIGITS = 10;

    private final ZnodeDraft draft;
    private final long millis;
    private final boolean takesLongPaths;
    private final long session;
    private final DeletedContainers deleted;
    private final List<Identity> shown;

    /** By the paths of znodes: a long access list is gone through once. */
    private final Map<String, Integer> rights = new LinkedHashMap<>();

    private int ephemerals;

    /** @param ephemerals how many the session has */
    ZnodeWrite(ZnodeDraft draft, Applied at, ZnodeRequest.Write request, int ephemerals, DeletedContainers deleted) {
        this.deleted = deleted;
        this.draft = draft;
        millis = at.wallMillis();
        takesLongPaths = at.level() >= FeatureLevel.TREE_LIMITS;
        session = request.session();
        shown = request.shown();
        this.ephemerals = ephemerals;
    }

    /** @throws ZnodeError.Thrown if it fails; the draft must then be dropped */
    Result apply(ZnodeOp op) {
        return switch (op) {
            case ZnodeOp.Create create -> create(create);
            case ZnodeOp.Delete delete -> delete(delete);
            case ZnodeOp.SetData set -> {
                Znode before = existing(set.path(), AccessList.WRITE);
                int version = next(before.data().version(), set.version());
                Znode after = before.with(new Znode.Data(draft.zxid(), millis, version, Znode.lengthOf(set.data())));
                draft.setData(set.path(), after, set.data());
                yield new Result(set.path(), after);
            }
            case ZnodeOp.SetAcl set -> {
                Znode before = existing(set.path(), AccessList.ADMIN);
                next(before.aversion(), set.version());
                Znode after = before.with(set.acl());
                draft.put(set.path(), after);
                rights.remove(set.path());
                yield new Result(set.path(), after);
            }
            case ZnodeOp.Check check -> {
                Znode znode = existing(check.path(), AccessList.READ);
                next(znode.data().version(), check.version());
                yield new Result(check.path(), znode);
            }
            case ZnodeOp.Invalid invalid -> throw invalid.error().exception();
        };
    }

    private Result create(ZnodeOp.Create create) {
        check(ZnodePaths.hasParent(create.path()), ZnodeError.BAD_ARGUMENTS);

        String above = ZnodePaths.parentOf(create.path());
        if (create.kind() == ZnodeOp.Kind.CONTAINER) {
            bringBack(above);
        }
        Znode parent = allowed(above, AccessList.CREATE);
        String path =
                create.isSequential() ? create.path() + digits(parent.children().created()) : create.path();
        boolean fits = takesLongPaths ? !ZnodePaths.isTooLong(path) : !ZnodePaths.isLong(path);
        check(ZnodePaths.isValid(path) && fits, ZnodeError.BAD_ARGUMENTS);
        check(draft.find(path) == null, ZnodeError.NODE_EXISTS);
        check(parent.owner() == 0, ZnodeError.NO_CHILDREN_FOR_EPHEMERALS);
        if (create.kind() == ZnodeOp.Kind.EPHEMERAL) {
            check(ephemerals++ < ZnodeTable.MAX_EPHEMERALS, ZnodeError.NO_ROOM);
        }
        Znode znode = Znode.created(draft.zxid(), millis, create, session);
        draft.create(path, znode, create.data());
        rights.remove(path);
        return new Result(path, znode);
    }

    /** Creates a container again that has just gone, with those above it, if it is missing. */
    private void bringBack(String path) {
        ArrayDeque<ZnodeOp.Create> missing = new ArrayDeque<>();
        for (String each = path; draft.find(each) == null; each = ZnodePaths.parentOf(each)) {
            AccessList acl = deleted.find(each);
            if (acl == null) {
                return;
            }
            missing.push(new ZnodeOp.Create(each, Bytes.EMPTY, acl, ZnodeOp.Kind.CONTAINER, false));
        }
        // The client needs the rights that it would need to create them itself.
        missing.forEach(this::create);
    }

    /** As in ZooKeeper, the number becomes negative after 2^31 children. */
    private static String digits(int number) {
        String sign = number < 0 ? "-" : "";
        String digits = Long.toString(Math.abs((long) number));
        return sign + "0".repeat(Math.max(0, DIGITS - sign.length() - digits.length())) + digits;
    }

    private Result delete(ZnodeOp.Delete delete) {
        String path = delete.path();
        check(ZnodePaths.hasParent(path) && !ZnodePaths.FIXED.contains(path), ZnodeError.BAD_ARGUMENTS);
        allowed(ZnodePaths.parentOf(path), AccessList.DELETE);
        Znode znode = draft.get(path);
        next(znode.data().version(), delete.version());
        check(znode.children().count() == 0, ZnodeError.NOT_EMPTY);
        draft.delete(path);
        return new Result(path, znode);
    }

    private Znode existing(String path, int right) {
        check(ZnodePaths.isValid(path), ZnodeError.BAD_ARGUMENTS);
        return allowed(path, right);
    }

    private Znode allowed(String path, int right) {
        Znode znode = draft.get(path);
        check((rights.computeIfAbsent(path, first -> znode.acl().rightsOf(shown)) & right) != 0, ZnodeError.NO_AUTH);
        return znode;
    }

    /** Returns the version after a change, if the present one is the expected one. */
    private static int next(int version, int expected) {
        check(expected == -1 || expected == version, ZnodeError.BAD_VERSION);
        return version + 1;
    }

    private static void check(boolean holds, ZnodeError otherwise) {
        if (!holds) {
            throw otherwise.exception();
        }
    }
}
