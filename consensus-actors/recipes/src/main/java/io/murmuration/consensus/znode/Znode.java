package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A znode without its data: the fields of ZooKeeper's {@code Stat}, and the access list.
 *
 * @param owner the session of an ephemeral znode, else 0. It is stored as the session of the key
 * @param aversion the version of the access list
 */
public record Znode(
        long czxid,
        long ctime,
        Data data,
        Children children,
        int aversion,
        AccessList acl,
        long owner,
        boolean isContainer) {

    /** Bytes of the value without the access list. */
    static final int FIXED_BYTES = 5 * Long.BYTES + 5 * Integer.BYTES + 1;

    /**
     * What the last change of the data has set.
     *
     * @param length -1 if the data are null, which clients tell from empty ones
     */
    public record Data(long mzxid, long mtime, int version, int length) {}

    /**
     * What the last change of the children has set.
     *
     * @param created how many were ever created, which is the next sequential number
     */
    public record Children(long pzxid, int created, int count) {

        /** Returns how many children were created and how many deleted, together. */
        public int cversion() {
            return 2 * created - count;
        }
    }

    static Znode created(long zxid, long millis, ZnodeOp.Create create, long session) {
        return new Znode(
                zxid,
                millis,
                new Data(zxid, millis, 0, lengthOf(create.data())),
                new Children(zxid, 0, 0),
                0,
                create.acl(),
                create.kind() == ZnodeOp.Kind.EPHEMERAL ? session : 0,
                create.kind() == ZnodeOp.Kind.CONTAINER);
    }

    static int lengthOf(@Nullable Bytes data) {
        return data == null ? -1 : data.size();
    }

    /** Returns the bytes of the data. */
    public int dataLength() {
        return Math.max(0, data.length);
    }

    /** Returns whether it is a container whose last child has gone. */
    boolean isLeftEmpty() {
        return isContainer && children.count == 0 && children.created != 0;
    }

    Znode with(Data changed) {
        return new Znode(czxid, ctime, changed, children, aversion, acl, owner, isContainer);
    }

    Znode with(Children changed) {
        return new Znode(czxid, ctime, data, changed, aversion, acl, owner, isContainer);
    }

    Znode with(AccessList changed) {
        return new Znode(czxid, ctime, data, children, aversion + 1, changed, owner, isContainer);
    }

    /** Returns the value of its key. */
    public Bytes encode() {
        Output out = new Output(FIXED_BYTES + acl.sizeBytes());
        out.i8(czxid).i8(ctime);
        out.i8(data.mzxid).i8(data.mtime).i4(data.version).i4(data.length);
        out.i8(children.pzxid).i4(children.created).i4(children.count);
        acl.write(out.i4(aversion));
        return out.flag(isContainer).toValue();
    }

    /** Reads the entry that has such a value. */
    public static Znode of(KeyValue entry) {
        Input in = new Input(ByteBuffer.wrap(entry.value().toArray()));
        return new Znode(
                in.i8(),
                in.i8(),
                new Data(in.i8(), in.i8(), in.i4(), in.i4()),
                new Children(in.i8(), in.i4(), in.i4()),
                in.i4(),
                AccessList.read(in),
                entry.session(),
                in.flag());
    }
}
