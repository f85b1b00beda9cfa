package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bytes of a {@link ZnodeRequest} in the log. */
public final class ZnodeCodec {

    /** The number of the command. */
    public static final int COMMAND = 30;

    /** Identities of one connection. */
    public static final int MAX_IDENTITIES = 32;

    private static final int HASH_BYTES = 32;
    private static final int ATTACH = 1;
    private static final int WRITE = 2;
    private static final int IMPORT = 3;
    private static final int WRITE_WITHOUT_ROOM = 4;
    private static final int ALLOW = 5;

    /** Stands for the length of a long path, which follows as a value. */
    private static final int LONG_PATH = 0xffff;

    /** Where the kind of a request stands: behind number, version, session and connection. */
    private static final int KIND_AT = 2 + 2 * Long.BYTES;

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 3;
    private static final int SET_ACL = 4;
    private static final int CHECK = 5;
    private static final int INVALID = 6;
    private static final int STEP_CHECK = 1;
    private static final int STEP_BEGIN = 2;
    private static final int STEP_PUT = 3;
    private static final int STEP_FINISH = 4;
    private static final int STEP_ABORT = 5;

    /** An import leaves half of all zxids for later. */
    private static final long MAX_IMPORTED_ZXID = Long.MAX_VALUE / 2;

    private static final List<ZnodeOp.Kind> KINDS = List.of(ZnodeOp.Kind.values());

    private ZnodeCodec() {}

    /** Returns the command, or throws a {@link CoordinationException} if it is too large. */
    public static byte[] encode(ZnodeRequest request) {
        return StoreFormat.encode(COMMAND, 256, out -> {
            out.i8(request.session()).i8(request.connection());
            if (request instanceof ZnodeRequest.Attach attach) {
                out.u1(ATTACH).flag(attach.isNew()).bytes(attach.passwordHash());
            } else if (request instanceof ZnodeRequest.Allow allow) {
                out.u1(ALLOW).i4(allow.timeoutMillis());
            } else if (request instanceof ZnodeRequest.Import each) {
                write(each.step(), out.u1(IMPORT));
            } else if (request instanceof ZnodeRequest.Write write) {
                out.u1(WRITE).i4(write.shown().size());
                write.shown().forEach(identity -> identity.write(out));
                out.i4(write.ops().size());
                // Each part can repeat a long access list: the limit is checked on the way.
                for (int i = 0; i < write.ops().size() && out.size() <= Limits.COMMAND_BYTES; i++) {
                    write(write.ops().get(i), out);
                }
            }
        });
    }

    /**
     * Returns the command of a write for a store that has no room for it. It changes nothing, and
     * ends with the error that it would have anyway, or else with {@link ZnodeError#NO_ROOM}
     * behind its last operation.
     */
    public static byte[] withoutRoom(byte[] write) {
        byte[] copy = write.clone();
        copy[KIND_AT] = WRITE_WITHOUT_ROOM;
        return copy;
    }

    /** Says whether a command of the tree opens or moves a session, without reading all of it. */
    public static boolean isAttach(ByteBuffer command) {
        return command.remaining() > KIND_AT && command.get(command.position() + KIND_AT) == ATTACH;
    }

    private static void write(ZnodeOp op, Output out) {
        if (op instanceof ZnodeOp.Create create) {
            write(create.data(), write(create.path(), out.u1(CREATE)));
            create.acl().write(out);
            out.u1(KINDS.indexOf(create.kind())).flag(create.isSequential());
        } else if (op instanceof ZnodeOp.Delete delete) {
            write(delete.path(), out.u1(DELETE)).i4(delete.version());
        } else if (op instanceof ZnodeOp.SetData set) {
            write(set.data(), write(set.path(), out.u1(SET_DATA)));
            out.i4(set.version());
        } else if (op instanceof ZnodeOp.SetAcl set) {
            set.acl().write(write(set.path(), out.u1(SET_ACL)));
            out.i4(set.version());
        } else if (op instanceof ZnodeOp.Check check) {
            write(check.path(), out.u1(CHECK)).i4(check.version());
        } else if (op instanceof ZnodeOp.Invalid invalid) {
            out.u1(INVALID).i4(invalid.error().code());
        }
    }

    private static void write(ImportStep step, Output out) {
        switch (step) {
            case ImportStep.Put put -> {
                out.u1(STEP_PUT).i4(put.znodes().size());
                put.znodes().forEach(copy -> write(copy, out));
            }
            case ImportStep.Finish finish -> out.u1(STEP_FINISH).i8(finish.zxid());
            case ImportStep.Begin _ -> out.u1(STEP_BEGIN);
            default -> out.u1(step instanceof ImportStep.Abort ? STEP_ABORT : STEP_CHECK);
        }
    }

    private static void write(ImportStep.Copy copy, Output out) {
        Znode znode = copy.znode();
        write(copy.data(), write(copy.path(), out));
        out.i8(znode.czxid()).i8(znode.ctime());
        out.i8(znode.data().mzxid()).i8(znode.data().mtime()).i4(znode.data().version());
        out.i8(znode.children().pzxid()).i4(znode.children().created());
        znode.acl().write(out.i4(znode.aversion()));
    }

    private static Output write(String path, Output out) {
        return ZnodePaths.isLong(path) ? out.u2(LONG_PATH).value(Bytes.of(path)) : out.key(Bytes.of(path));
    }

    private static void write(@Nullable Bytes data, Output out) {
        out.flag(data != null);
        if (data != null) {
            out.value(data);
        }
    }

    /** Throws a {@link CoordinationException} unless this command is a step of an import. */
    public static void checkImport(byte[] command) {
        Input in = StoreFormat.open(ByteBuffer.wrap(command));
        Input.check(
                StoreFormat.number(in) == COMMAND && read(in) instanceof ZnodeRequest.Import,
                "the command is no step of an import");
    }

    /** Returns whether znodes of an unfinished import are left, from the response to a step. */
    public static boolean decodeImport(byte[] response) {
        return StoreFormat.decode(response, in -> {
            in.i8();
            return in.flag();
        });
    }

    /** Reads a command behind its number. */
    public static ZnodeRequest read(Input in) {
        long session = in.i8();
        long connection = in.i8();
        int kind = in.u1();
        ZnodeRequest request = switch (kind) {
            case ATTACH -> new ZnodeRequest.Attach(session, connection, in.flag(), in.bytes(HASH_BYTES));
            case WRITE, WRITE_WITHOUT_ROOM ->
                new ZnodeRequest.Write(
                        session,
                        connection,
                        in.list(in.count(MAX_IDENTITIES, "identities"), Identity::read),
                        ops(in, kind == WRITE));
            case ALLOW -> new ZnodeRequest.Allow(in.count(Integer.MAX_VALUE, "milliseconds"));
            case IMPORT -> {
                Input.check(connection != 0, "an import has the number 0");
                yield new ZnodeRequest.Import(connection, step(in));
            }
            default -> throw StoreFormat.unknown("request for the tree", kind);
        };
        in.end();
        return request;
    }

    private static List<ZnodeOp> ops(Input in, boolean hasRoom) {
        List<ZnodeOp> ops = in.list(in.count(Limits.DELETIONS * 2, "operations"), ZnodeCodec::op);
        return hasRoom
                ? ops
                : Stream.concat(ops.stream(), Stream.of(new ZnodeOp.Invalid(ZnodeError.NO_ROOM)))
                        .toList();
    }

    private static ZnodeOp op(Input in) {
        int kind = in.u1();
        return switch (kind) {
            case CREATE ->
                new ZnodeOp.Create(path(in), data(in), acl(in), in.oneOf(KINDS, "a kind of znode"), in.flag());
            case DELETE -> new ZnodeOp.Delete(path(in), in.i4());
            case SET_DATA -> new ZnodeOp.SetData(path(in), data(in), in.i4());
            case SET_ACL -> new ZnodeOp.SetAcl(path(in), acl(in), in.i4());
            case CHECK -> new ZnodeOp.Check(path(in), in.i4());
            case INVALID -> new ZnodeOp.Invalid(error(in.i4()));
            default -> throw StoreFormat.unknown("operation on the tree", kind);
        };
    }

    private static ImportStep step(Input in) {
        int kind = in.u1();
        return switch (kind) {
            case STEP_CHECK -> new ImportStep.Check();
            case STEP_BEGIN -> new ImportStep.Begin();
            case STEP_PUT -> new ImportStep.Put(in.list(in.count(Limits.ENTRIES, "znodes"), ZnodeCodec::copy));
            case STEP_FINISH -> {
                long zxid = in.i8();
                Input.check(zxid >= 0 && zxid <= MAX_IMPORTED_ZXID, "the zxid of the source is out of range");
                yield new ImportStep.Finish(zxid);
            }
            case STEP_ABORT -> new ImportStep.Abort();
            default -> throw StoreFormat.unknown("step of an import", kind);
        };
    }

    private static ImportStep.Copy copy(Input in) {
        String path = path(in);
        Input.check(ZnodePaths.isValid(path) && !path.equals(ZnodePaths.CONFIG), "a path cannot be imported");
        Bytes data = data(in);
        Znode znode = new Znode(
                in.i8(),
                in.i8(),
                new Znode.Data(in.i8(), in.i8(), in.i4(), Znode.lengthOf(data)),
                new Znode.Children(in.i8(), in.i4(), 0),
                in.i4(),
                acl(in),
                0,
                false);
        return new ImportStep.Copy(path, znode, data);
    }

    private static String path(Input in) {
        int length = in.u2();
        boolean isLong = length == LONG_PATH;
        String path = (isLong ? in.value() : in.bytes(length)).utf8();
        Input.check(!ZnodePaths.isTooLong(path), "a path is too long");
        Input.check(ZnodePaths.isLong(path) == isLong, "a path has the wrong form for its length");
        return path;
    }

    private static @Nullable Bytes data(Input in) {
        return in.flag() ? in.value() : null;
    }

    private static AccessList acl(Input in) {
        AccessList acl = AccessList.read(in);
        for (AccessList.Entry entry : acl.entries()) {
            Input.check(entry.identity().isValid(), "an access list has an invalid id");
        }
        return acl;
    }

    private static ZnodeError error(int code) {
        for (ZnodeError error : ZnodeError.values()) {
            if (error.code() == code) {
                return error;
            }
        }
        throw StoreFormat.unknown("error of ZooKeeper", code);
    }
}
