package io.murmuration.consensus.znode;

import io.murmuration.consensus.znode.ZnodeListener.Result;
import java.util.List;

/**
 * Checks the operations of one request, and makes their changes in a draft. The checks are in
 * ZooKeeper's order, since the first that fails decides the error.
 */
final class ZnodeWrite {

    private static final int DIGITS = 10;

    private final ZnodeDraft draft;
    private final long millis;
    private final long session;
    private final List<Identity> shown;
    private int ephemerals;

    /** @param ephemerals how many the session has */
    ZnodeWrite(ZnodeDraft draft, long millis, ZnodeRequest.Write request, int ephemerals) {
        this.draft = draft;
        this.millis = millis;
        session = request.session();
        shown = request.shown();
        this.ephemerals = ephemerals;
    }

    /** @throws ZnodeError.Thrown if it fails; the draft must then be dropped */
    Result apply(ZnodeOp op) {
        if (op instanceof ZnodeOp.Create create) {
            return create(create);
        } else if (op instanceof ZnodeOp.Delete delete) {
            return delete(delete);
        } else if (op instanceof ZnodeOp.SetData set) {
            Znode before = existing(set.path(), AccessList.WRITE);
            int version = next(before.data().version(), set.version());
            Znode after = before.with(new Znode.Data(draft.zxid(), millis, version, Znode.lengthOf(set.data())));
            draft.setData(set.path(), after, set.data());
            return new Result(set.path(), after);
        } else if (op instanceof ZnodeOp.SetAcl set) {
            Znode before = existing(set.path(), AccessList.ADMIN);
            next(before.aversion(), set.version());
            Znode after = before.with(set.acl());
            draft.put(set.path(), after);
            return new Result(set.path(), after);
        } else if (op instanceof ZnodeOp.Check check) {
            Znode znode = existing(check.path(), AccessList.READ);
            next(znode.data().version(), check.version());
            return new Result(check.path(), znode);
        }
        throw ((ZnodeOp.Invalid) op).error().exception();
    }

    private Result create(ZnodeOp.Create create) {
        check(ZnodePaths.hasParent(create.path()), ZnodeError.BAD_ARGUMENTS);

        Znode parent = draft.get(ZnodePaths.parentOf(create.path()));
        parent.acl().check(AccessList.CREATE, shown);
        String path =
                create.isSequential() ? create.path() + digits(parent.children().created()) : create.path();
        check(ZnodePaths.isValid(path) && !ZnodePaths.isTooLong(path), ZnodeError.BAD_ARGUMENTS);
        check(draft.find(path) == null, ZnodeError.NODE_EXISTS);
        check(parent.owner() == 0, ZnodeError.NO_CHILDREN_FOR_EPHEMERALS);
        if (create.kind() == ZnodeOp.Kind.EPHEMERAL) {
            check(ephemerals++ < ZnodeTable.MAX_EPHEMERALS, ZnodeError.QUOTA_EXCEEDED);
        }
        Znode znode = Znode.created(draft.zxid(), millis, create, session);
        draft.create(path, znode, create.data());
        return new Result(path, znode);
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
        draft.get(ZnodePaths.parentOf(path)).acl().check(AccessList.DELETE, shown);
        Znode znode = draft.get(path);
        next(znode.data().version(), delete.version());
        check(znode.children().count() == 0, ZnodeError.NOT_EMPTY);
        draft.delete(path);
        return new Result(path, znode);
    }

    private Znode existing(String path, int right) {
        check(ZnodePaths.isValid(path), ZnodeError.BAD_ARGUMENTS);
        Znode znode = draft.get(path);
        znode.acl().check(right, shown);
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
