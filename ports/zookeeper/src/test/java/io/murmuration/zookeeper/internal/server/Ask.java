package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.zookeeper.internal.server.TestClient.Stat;
import java.util.ArrayList;
import java.util.List;

/**
 * A request of a {@link SimulatedClient}. Each read sets a watch.
 *
 * @param ops of a write; a {@code multi} if there are several
 */
record Ask(int type, String path, List<ZnodeOp> ops) {
    /** It always exists, and its data keep their size. So a write of any version cannot fail. */
    static final String REGISTER = "/register";

    static final String LOCK = "/lock";
    static final Ask ACQUIRE = write(create(LOCK, "", ZnodeOp.Kind.EPHEMERAL));
    static final Ask RELEASE = write(new ZnodeOp.Delete(LOCK, -1));
    static final Ask SYNC = of(Types.SYNC, "/");
    static final Ask CLOSE = of(Types.CLOSE_SESSION, "");

    static Ask of(int type, String path) {
        return new Ask(type, path, List.of());
    }

    static Ask write(ZnodeOp... ops) {
        return new Ask(ops.length == 1 ? typeOf(ops[0]) : Types.MULTI, "", List.of(ops));
    }

    /** A path that ends with a dash is that of a sequential znode. */
    static ZnodeOp create(String path, String data, ZnodeOp.Kind kind) {
        return new ZnodeOp.Create(path, Bytes.of(data), AccessList.OPEN, kind, path.endsWith("-"));
    }

    private static int typeOf(ZnodeOp op) {
        if (op instanceof ZnodeOp.Create) {
            return Types.CREATE2;
        }
        return op instanceof ZnodeOp.SetData
                ? Types.SET_DATA
                : op instanceof ZnodeOp.Delete ? Types.DELETE : Types.CHECK;
    }

    boolean isRead() {
        return type == Types.EXISTS || type == Types.GET_DATA || type == Types.GET_CHILDREN2;
    }

    boolean cannotFail() {
        return type == Types.SET_DATA
                && ops.get(0) instanceof ZnodeOp.SetData set
                && set.path().equals(REGISTER)
                && set.version() == -1;
    }

    void writeTo(JuteWriter out) {
        if (type == Types.MULTI) {
            ops.forEach(op -> writeTo(out.part(typeOf(op)), op));
            out.endOfParts();
        } else if (!ops.isEmpty()) {
            writeTo(out, ops.get(0));
        } else if (isRead()) {
            out.text(path).flag(true);
        } else if (type == Types.SYNC) {
            out.text(path);
        }
    }

    private static void writeTo(JuteWriter out, ZnodeOp op) {
        if (op instanceof ZnodeOp.Create create) {
            int flags = (create.kind() == ZnodeOp.Kind.EPHEMERAL ? TestClient.EPHEMERAL : 0)
                    + (create.isSequential() ? TestClient.SEQUENTIAL : 0);
            TestClient.creation(create.path(), create.data().utf8(), flags).accept(out);
        } else if (op instanceof ZnodeOp.SetData set) {
            out.text(set.path()).buffer(set.data()).i4(set.version());
        } else if (op instanceof ZnodeOp.Delete delete) {
            out.text(delete.path()).i4(delete.version());
        } else if (op instanceof ZnodeOp.Check check) {
            out.text(check.path()).i4(check.version());
        }
    }

    /** Returns what an answer says, in the words of {@link NaiveTree}. */
    List<String> results(int error, JuteReader in) {
        if (error != 0) {
            return NaiveTree.failure(error, 0);
        } else if (isRead()) {
            Object content = type == Types.GET_DATA ? in.text() : type == Types.EXISTS ? "" : in.texts();
            return List.of(content + " " + Stat.read(in));
        }
        List<String> results = new ArrayList<>();
        for (ZnodeOp op : ops) {
            if (type == Types.MULTI && in.part() == Types.ERROR) {
                int code = in.i4();
                if (code != 0) {
                    return NaiveTree.failure(code, results.size());
                }
                results.add("undone");
            } else if (op instanceof ZnodeOp.SetData set) {
                results.add(NaiveTree.describe(op, set.path(), Stat.read(in)));
            } else {
                boolean creates = op instanceof ZnodeOp.Create;
                results.add(NaiveTree.describe(op, creates ? in.text() : "", creates ? Stat.read(in) : null));
            }
        }
        return List.copyOf(results);
    }

    /** Returns what the answer to this read must say. */
    List<String> readFrom(NaiveTree tree) {
        if (tree.stat(path) == null) {
            return NaiveTree.failure(ZnodeError.NO_NODE.code(), 0);
        }
        Object content =
                type == Types.GET_DATA ? tree.data(path).utf8() : type == Types.EXISTS ? "" : tree.children(path);
        return List.of(content + " " + tree.stat(path));
    }
}
