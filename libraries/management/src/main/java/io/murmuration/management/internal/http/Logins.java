package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.caller.WrongPasswords;
import io.murmuration.management.internal.http.ClientCheck.UnknownException;
import io.murmuration.security.AuditLog;
import io.murmuration.security.Passwords;
import io.murmuration.security.Token;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Checks passwords and tokens. A password takes much of a processor, so at most two are checked at
 * once, and after a wrong one its user has to wait. Tokens are remembered for some seconds; the
 * store checks them again with each request that it serves.
 */
final class Logins {

    /** How long a login is valid. */
    static final Duration VALID = Duration.ofHours(12);

    private static final int MAX_AT_ONCE = 2;
    private static final int MAX_KNOWN = 10_000;
    private static final int NAME_LENGTH = 80;
    private static final Duration REMEMBERED = Duration.ofSeconds(5);
    /** How long a request with a remembered token waits for the store. */
    private static final Duration RECHECK = Duration.ofMillis(250);

    private record Known(String hash, String user, long untilNanos) {}

    private final ManagedNode node;
    private final LongSupplier clock;
    private final Semaphore checking = new Semaphore(MAX_AT_ONCE);
    private final WrongPasswords wrong;
    private final Map<String, Known> tokens = BoundedMap.firstInFirstOut(MAX_KNOWN);
    private volatile Predicate<String> revoked = user -> false;

    Logins(ManagedNode node, LongSupplier clock) {
        this.node = node;
        this.clock = clock;
        wrong = new WrongPasswords(clock, 1);
    }

    /** Sets which users cannot log in. */
    void refuse(Predicate<String> users) {
        revoked = users;
    }

    private ClusterStore store() {
        return node.store()
                .orElseThrow(() -> CoordinationException.refused(
                        Reason.UNAVAILABLE, "this node has no store of users: ask another one"));
    }

    /**
     * Returns whose token this is. While the store does not answer, a token counts that was valid
     * before: then it is good for what this node answers itself, and without delay.
     *
     * @throws CoordinationException if that cannot be found out now
     */
    String userOf(Token token) throws UnknownException, InterruptedException {
        long now = clock.getAsLong();
        Known known;
        synchronized (tokens) {
            known = tokens.get(token.id());
        }
        known = known != null && token.fits(known.hash()) ? known : null;
        if (known != null && now - known.untilNanos() < 0) {
            return known.user();
        }
        CompletionStage<Optional<String>> asked = store().users().userOf(token);
        Optional<String> user;
        try {
            long millis = known == null ? TimeUnit.SECONDS.toMillis(StoreRoutes.STORE_SECONDS) : RECHECK.toMillis();
            user = asked.toCompletableFuture().get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (known != null) {
                remember(token, known.user());
                asked.thenAccept(found -> found.ifPresentOrElse(valid -> {}, () -> forget(token.id())));
                return known.user();
            }
            throw CoordinationException.refused(
                    Reason.UNAVAILABLE,
                    "the token cannot be checked now: "
                            + (e.getCause() == null
                                    ? "the store does not answer"
                                    : e.getCause().getMessage()));
        }
        if (user.isEmpty()) {
            forget(token.id());
            throw new UnknownException("the token is not valid: it was revoked or has expired", token.id());
        }
        remember(token, user.get());
        return user.get();
    }

    private void remember(Token token, String user) {
        synchronized (tokens) {
            tokens.put(token.id(), new Known(token.hash(), user, clock.getAsLong() + REMEMBERED.toNanos()));
        }
    }

    /** Revokes the token of who has shown it. */
    void logout(Caller caller) throws InterruptedException {
        StoreRoutes.await(store().users().revokeToken(caller.token()));
        forget(caller.token());
        note(caller.name(), caller.token(), caller.host(), "log out", "");
    }

    /** Forgets a token, which was revoked through this node. */
    void forget(String id) {
        synchronized (tokens) {
            tokens.remove(id);
        }
    }

    /**
     * Returns a token that is valid for {@link #VALID}. The audit log gets each attempt.
     *
     * @param password the {@link SentPassword#readings} of one password
     * @param host from which the user asks
     * @throws CoordinationException if the password is wrong, or may not be tried now
     */
    Token login(String user, List<char[]> password, String host) throws InterruptedException {
        try {
            Token token = login(user, password);
            note(user, token.id(), host, "log in", "");
            return token;
        } catch (CoordinationException e) {
            note(user, "", host, "log in", String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /**
     * Sets a new password for a user who knows the present one. The audit log gets each attempt.
     *
     * @throws CoordinationException if the present one is wrong, or may not be tried now
     */
    void change(String user, List<char[]> present, char[] next, String host) throws InterruptedException {
        try {
            verify(user, present);
            StoreRoutes.await(store().users().setPassword(user, next));
            note(user, "", host, "change own password", "");
        } catch (CoordinationException e) {
            note(user, "", host, "change own password", String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private static void note(String user, String token, String host, String action, String refusal) {
        String name = user.length() <= NAME_LENGTH ? user : user.substring(0, NAME_LENGTH);
        AuditLog.write(new AuditLog.Who(name, token, host), new AuditLog.Deed(action, "", refusal, 0));
    }

    private Token login(String user, List<char[]> password) throws InterruptedException {
        verify(user, password);
        long lease = StoreRoutes.await(store().coordination().leases().grant(0, VALID));
        return StoreRoutes.await(store().users().newToken(user, lease));
    }

    private void verify(String user, List<char[]> password) throws InterruptedException {
        long left = wrong.nanosToWait(user);
        if (left > 0) {
            throw CoordinationException.refused(
                    Reason.OVERLOADED,
                    "the last passwords of this user were wrong: try again in " + (1 + left / 1_000_000_000) + " s");
        }
        if (!checking.tryAcquire()) {
            throw CoordinationException.refused(
                    Reason.OVERLOADED, "this node checks other passwords at the moment: try again in a second");
        }
        boolean fits;
        try {
            String kept = StoreRoutes.await(store().users().passwordHash(user));
            fits = password.stream().anyMatch(each -> Passwords.fits(each, kept));
        } finally {
            checking.release();
        }
        wrong.note(user, fits);
        if (!fits) {
            throw CoordinationException.refused(Reason.PERMISSION_DENIED, "user or password is wrong");
        }
        if (revoked.test(user)) {
            throw CoordinationException.refused(Reason.PERMISSION_DENIED, "user " + user + " was revoked");
        }
    }
}
