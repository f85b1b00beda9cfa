package io.murmuration.etcd.internal.auth;

import io.murmuration.consensus.internal.caller.WrongPasswords;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.security.Passwords;
import io.murmuration.security.Token;
import io.murmuration.security.internal.BoundedMap;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Hashes and checks passwords, one at a time, on a thread that may block. Clients of etcd log in
 * for each command or stream, so a password that has fitted is recognised without the slow hash.
 * Its methods are called on the port's thread.
 */
final class PasswordChecks {

    /** Stands for the empty password, which has no hash, and fits only without keys. */
    static final String EMPTY = "empty";

    static final int MOST_WAITING = 256;

    private static final int MAX_LENGTH = 256;
    private static final int MAX_KNOWN = 1_000;
    private static final int FREE_ATTEMPTS = 5;

    private final Executor blocking;
    private final WrongPasswords wrong;
    private final boolean hasKeys;
    private final AtomicInteger waiting = new AtomicInteger();
    private CompletionStage<?> last = CompletableFuture.completedFuture(null);

    // This belongs to the work in progress.
    private final Map<String, String> quickHashes = BoundedMap.leastRecentlyUsed(MAX_KNOWN);

    /** @param hasKeys whether wrong passwords make their user wait, as at the HTTP endpoint */
    PasswordChecks(Executor blocking, LongSupplier clock, boolean hasKeys) {
        this.blocking = blocking;
        wrong = new WrongPasswords(clock, FREE_ATTEMPTS);
        this.hasKeys = hasKeys;
    }

    /** Returns what the store keeps of a password. */
    CompletionStage<String> hash(EtcdCall call, String password) {
        if (password.length() > MAX_LENGTH) {
            throw new EtcdException(
                    Code.INVALID_ARGUMENT, "murmuration: a password has at most " + MAX_LENGTH + " characters");
        }
        if (password.isEmpty()) {
            return CompletableFuture.completedFuture(EMPTY);
        }
        return inTurn(call, () -> {
            String kept = Passwords.hashForEtcd(password.toCharArray());
            quickHashes.put(kept, quickHash(password, kept));
            return kept;
        });
    }

    /** Says whether a password is the one that was kept; that takes as long if none was. */
    CompletionStage<Boolean> fits(EtcdCall call, String user, String password, String kept) {
        if (password.isEmpty() || password.length() > MAX_LENGTH) {
            return CompletableFuture.completedFuture(password.isEmpty() && kept.equals(EMPTY) && !hasKeys);
        }
        return inTurn(call, () -> {
            if (wrong.nanosToWait(user) > 0) {
                throw EtcdException.tooManyRequests();
            }
            String quick = quickHash(password, kept);
            String slow = kept.isEmpty() || kept.equals(EMPTY) ? Passwords.NONE_FOR_ETCD : kept;
            boolean fits = quick.equals(quickHashes.get(kept)) || Passwords.fits(password.toCharArray(), slow);
            if (fits) {
                quickHashes.put(kept, quick);
            }
            if (hasKeys) {
                wrong.note(user, fits);
            }
            return fits;
        });
    }

    /** The kept hash is its salt. */
    private static String quickHash(String password, String kept) {
        return new Token("", kept + HexFormat.of().formatHex(password.getBytes(StandardCharsets.UTF_8))).hash();
    }

    /** Runs work after all earlier work, unless its call has ended by then. */
    private <T> CompletionStage<T> inTurn(EtcdCall call, Supplier<T> work) {
        if (waiting.get() >= MOST_WAITING) {
            throw EtcdException.tooManyRequests();
        }
        waiting.incrementAndGet();
        AtomicBoolean ended = new AtomicBoolean();
        call.onClose(() -> ended.set(true));
        CompletionStage<T> result = last.handleAsync(
                (earlier, failure) -> {
                    waiting.decrementAndGet();
                    if (ended.get()) {
                        throw EtcdException.tooManyRequests();
                    }
                    return work.get();
                },
                blocking);
        last = result;
        return result;
    }
}
