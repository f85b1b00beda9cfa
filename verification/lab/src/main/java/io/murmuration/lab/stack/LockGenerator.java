package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates lock requests of a client. There are only a few names, so that many clients want the
 * same lock.
 */
final class LockGenerator {

    private static final int LIMIT = 3;

    private final String name;
    private final SplittableRandom random;
    private int generated;

    LockGenerator(String name, SplittableRandom random) {
        this.name = name;
        this.random = random;
    }

    /** Generates a unique request. */
    Acquire next(long session) {
        String id = name + "/" + ++generated;
        Acquire request = kind(session, Bytes.of(id)).from(id);
        if (random.nextInt(6) == 0) {
            request = request.atOnce();
        }
        if (random.nextInt(4) == 0) {
            request = request.heldFor((100 + random.nextInt(300)) * StackPlan.MILLI);
        }
        return random.nextInt(4) == 0 ? request.delayedBy((50 + random.nextInt(250)) * StackPlan.MILLI) : request;
    }

    private Acquire kind(long session, Bytes owner) {
        int lock = random.nextInt(3);
        return switch (random.nextInt(9)) {
            case 0, 1 -> Acquire.shared("lock-" + lock, session, owner);
            case 2, 3 -> Acquire.all(List.of("lock-" + lock, "lock-" + (lock + 1) % 3), session, owner);
            case 4, 5 -> {
                int limit = random.nextInt(20) == 0 ? LIMIT + 1 : LIMIT;
                yield Acquire.permits("semaphore", 1 + random.nextInt(LIMIT), limit, session, owner);
            }
            case 6, 7 -> Acquire.candidate("office", random.nextInt(3), Bytes.of(name), session, owner);
            default -> Acquire.exclusive("lock-" + lock, session, owner);
        };
    }

    /** Requests the same lock once more, for the same owner. */
    Acquire again(Acquire request) {
        return request.from(name + "/" + ++generated);
    }

    Txn guardedWrite(Compare guard) {
        Bytes value = Bytes.of(name + "/" + ++generated);
        Op write = new Op.Put(Bytes.of("k/" + random.nextInt(6)), value, 0, false);
        Bytes mark = Bytes.of("mark/").concat(value);
        return new Txn(
                List.of(guard), List.of(write), List.of(new Op.Range(KeyRange.single(mark), 0, 0, false, true, false)));
    }
}
