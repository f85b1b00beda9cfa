package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener.Outcome;
import io.murmuration.consensus.znode.ZnodeListener.Result;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodePaths;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the answer to a request that goes through the log depends on, beside its outcome.
 *
 * @param parts the types of the parts of a {@code multi}
 * @param path of a {@code sync}
 */
record WriteRequest(int xid, int type, List<Integer> parts, String path) {

    private static final int SEQUENTIAL = 2;
    private static final int CONTAINER = 4;
    private static final int TTL = 5;
    private static final int SEQUENTIAL_TTL = 6;

    /**
     * Reads a request. What is wrong with it becomes an operation, too, so that the error has its
     * place among the answers.
     *
     * @param ops gets its operations
     */
    static WriteRequest read(int xid, int type, JuteReader in, List<Identity> shown, List<ZnodeOp> ops) {
        try {
            if (type == Types.SYNC) {
                return new WriteRequest(xid, type, List.of(), in.text());
            } else if (type != Types.MULTI) {
                ops.add(op(type, in, shown));
                return new WriteRequest(xid, type, List.of(), "");
            }
            List<Integer> parts = new ArrayList<>();
            for (Integer part = in.part(); part != null; part = in.part()) {
                ZnodeOp op = op(part == Types.SET_ACL ? Types.ERROR : part, in, shown);
                boolean isContainer = op instanceof ZnodeOp.Create create && create.kind() == ZnodeOp.Kind.CONTAINER;
                parts.add(isContainer || part == Types.CREATE_CONTAINER ? Types.CREATE2 : part);
                ops.add(op);
            }
            return new WriteRequest(xid, type, parts, "");
        } catch (ZnodeError.Thrown malformed) {
            ops.clear();
            ops.add(new ZnodeOp.Invalid(malformed.error()));
            return new WriteRequest(xid, Types.ERROR, List.of(), "");
        }
    }

    private static ZnodeOp op(int type, JuteReader in, List<Identity> shown) {
        String path = in.text();
        ZnodeOp op = switch (type) {
            case Types.CREATE, Types.CREATE2, Types.CREATE_CONTAINER, Types.CREATE_TTL -> create(type, path, in, shown);
            case Types.DELETE -> new ZnodeOp.Delete(path, in.i4());
            case Types.SET_DATA -> new ZnodeOp.SetData(path, in.buffer(), in.i4());
            case Types.CHECK -> new ZnodeOp.Check(path, in.i4());
            case Types.SET_ACL -> {
                AccessList acl = acl(in, shown);
                int version = in.i4();
                yield acl != null
                        ? new ZnodeOp.SetAcl(path, acl, version)
                        : new ZnodeOp.Invalid(
                                ZnodePaths.isValid(path) ? ZnodeError.INVALID_ACL : ZnodeError.BAD_ARGUMENTS);
            }
            default -> throw ZnodeError.MARSHALLING.exception();
        };
        return ZnodePaths.isTooLong(path) ? new ZnodeOp.Invalid(ZnodeError.BAD_ARGUMENTS) : op;
    }

    private static ZnodeOp create(int type, String path, JuteReader in, List<Identity> shown) {
        Bytes data = in.buffer();
        AccessList acl = acl(in, shown);
        int flags = in.i4();
        if (type == Types.CREATE_TTL) {
            in.i8();
        }
        if (flags == TTL || flags == SEQUENTIAL_TTL) {
            return new ZnodeOp.Invalid(ZnodeError.UNIMPLEMENTED);
        } else if (flags < 0 || flags > CONTAINER || type == Types.CREATE_TTL || !ZnodePaths.hasParent(path)) {
            return new ZnodeOp.Invalid(ZnodeError.BAD_ARGUMENTS);
        } else if (acl == null) {
            return new ZnodeOp.Invalid(ZnodeError.INVALID_ACL);
        }
        ZnodeOp.Kind kind = flags == CONTAINER || type == Types.CREATE_CONTAINER
                ? ZnodeOp.Kind.CONTAINER
                : flags % 2 == 1 ? ZnodeOp.Kind.EPHEMERAL : ZnodeOp.Kind.PERSISTENT;
        return new ZnodeOp.Create(path, data, acl, kind, (flags & SEQUENTIAL) != 0);
    }

    /**
     * Reads an access list, in which the scheme {@code auth} stands for all passwords that the
     * client has shown. Returns null if it is invalid.
     */
    private static @Nullable AccessList acl(JuteReader in, List<Identity> shown) {
        Set<AccessList.Entry> entries = new LinkedHashSet<>();
        boolean isValid = true;
        for (int left = in.i4(); left > 0; left--) {
            int rights = in.i4();
            Identity named = new Identity(in.textOrEmpty(), in.textOrEmpty());
            List<Identity> meant = named.scheme().equals("auth")
                    ? shown.stream()
                            .filter(each -> each.scheme().equals(Identity.DIGEST))
                            .toList()
                    : List.of(named);
            isValid &= !meant.isEmpty();
            for (Identity identity : meant) {
                isValid = isValid && identity.isValid() && entries.size() <= AccessList.MAX_ENTRIES;
                if (isValid) {
                    entries.add(new AccessList.Entry(rights, identity));
                }
            }
        }
        return isValid && !entries.isEmpty() && entries.size() <= AccessList.MAX_ENTRIES
                ? new AccessList(List.copyOf(entries))
                : null;
    }

    /** Writes the answer. That of a {@code multi} has its errors in its parts. */
    void answer(Outcome outcome, JuteWriter out) {
        ZnodeError error = outcome.error();
        List<Result> results = outcome.results();
        out.begin(xid, outcome.zxid(), type == Types.MULTI ? null : error);
        if (type == Types.MULTI) {
            // The lack of room is found behind the last part, and concerns all.
            int failed = results.size() < parts.size() ? results.size() : 0;
            for (int i = 0; i < parts.size(); i++) {
                if (error == null) {
                    body(parts.get(i), results.get(i), out.part(parts.get(i)));
                } else {
                    int behind = ZnodeError.RUNTIME_INCONSISTENCY.code();
                    out.failedPart(i < failed ? 0 : i == failed ? error.code() : behind);
                }
            }
            out.endOfParts();
        } else if (error == null && type == Types.SYNC) {
            out.text(path);
        } else if (error == null) {
            body(type, results.get(0), out);
        }
        out.end();
    }

    private static void body(int type, Result result, JuteWriter out) {
        switch (type) {
            case Types.CREATE -> out.text(result.path());
            case Types.CREATE2, Types.CREATE_CONTAINER ->
                out.text(result.path()).stat(result.znode());
            case Types.SET_DATA, Types.SET_ACL -> out.stat(result.znode());
            default -> {
                // A deletion and a check have none.
            }
        }
    }
}
