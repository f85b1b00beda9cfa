package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.StoreFormat;
import java.util.List;

/** Byte format of lock and election commands and of their responses. */
public final class LockMessages {

    public static final int ACQUIRE = 6;
    public static final int RELEASE = 7;
    public static final int PROCLAIM = 8;

    /** As {@link #ACQUIRE}. Older leaders refuse a new number as unsupported, not malformed. */
    public static final int ACQUIRE_IN_TREE = 31;

    private static final List<LockSpace> SPACES = List.of(LockSpace.values());
    private static final List<LockMode> MODES = List.of(LockMode.values());

    private LockMessages() {}

    /** Returns the command. Decode its response with {@link #decode}. */
    public static byte[] encode(Acquire request) {
        LockValidation.check(request);
        return StoreFormat.encode(request.space() == LockSpace.TREES ? ACQUIRE_IN_TREE : ACQUIRE, out -> {
            out.u1(SPACES.indexOf(request.space())).u1(request.names().size());
            request.names().forEach(name -> out.key(Bytes.of(name)));
            out.u1(MODES.indexOf(request.mode()))
                    .i4(request.permits())
                    .i4(request.limit())
                    .i8(request.session())
                    .key(request.owner())
                    .key(Bytes.of(request.node()))
                    .u1(request.priority())
                    .value(request.value())
                    .flag(request.waits())
                    .i8(request.holdNanos())
                    .i8(request.delayNanos());
        });
    }

    static Acquire readAcquire(Input in) {
        LockSpace space = in.oneOf(SPACES, "the lock space or lock mode");
        int count = in.u1();
        if (count > LockValidation.NAMES) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a request names " + count + " locks, the limit is " + LockValidation.NAMES);
        }
        List<String> names = in.list(count, Input::name);
        Acquire request = new Acquire(
                space,
                names,
                in.oneOf(MODES, "the lock space or lock mode"),
                in.i4(),
                in.i4(),
                in.i8(),
                in.key(),
                in.name(),
                in.u1(),
                in.value(),
                in.flag(),
                in.i8(),
                in.i8());
        in.end();
        LockValidation.check(request);
        return request;
    }

    /** Returns the command. Decode its response with {@link #decode}. */
    public static byte[] encode(Release request) {
        LockValidation.check(request);
        return StoreFormat.encode(
                RELEASE,
                out -> out.u1(SPACES.indexOf(request.space()))
                        .key(Bytes.of(request.name()))
                        .i8(request.session())
                        .key(request.owner())
                        .i8(request.token()));
    }

    static Release readRelease(Input in) {
        Release request =
                new Release(in.oneOf(SPACES, "the lock space or lock mode"), in.name(), in.i8(), in.key(), in.i8());
        in.end();
        LockValidation.check(request);
        return request;
    }

    /** Returns the command. Decode its response with {@link #decode}. */
    public static byte[] encode(Proclaim request) {
        LockValidation.check(request);
        return StoreFormat.encode(
                PROCLAIM,
                out -> out.key(Bytes.of(request.election()))
                        .i8(request.session())
                        .key(request.owner())
                        .i8(request.token())
                        .value(request.value()));
    }

    static Proclaim readProclaim(Input in) {
        Proclaim request = new Proclaim(in.name(), in.i8(), in.key(), in.i8(), in.value());
        in.end();
        LockValidation.check(request);
        return request;
    }

    /** Writes what follows the revision in the response. */
    static void write(Grant grant, Output answer) {
        answer.i8(grant.ticket()).i8(grant.token()).i4(grant.count()).i8(grant.logNanos());
    }

    /** Decodes the response to a command. */
    public static Grant decode(byte[] answer) {
        return StoreFormat.decode(answer, in -> new Grant(in.i8(), in.i8(), in.i8(), in.i4(), in.i8()));
    }
}
