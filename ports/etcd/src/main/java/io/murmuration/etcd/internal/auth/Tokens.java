package io.murmuration.etcd.internal.auth;

import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.rights.Login;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.security.Token;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Whose tokens this node has seen. A known token costs no request: the store finds out with each
 * request whether its password still counts. A token in use is renewed in the background.
 * Thread-safe.
 */
final class Tokens {

    static final Login.Result INVALID = new Login.Result("", 0, 0);
    private static final int MOST = 5_000;
    private static final long RENEW_NANOS = Duration.ofMinutes(1).toNanos();

    private static final class Known {
        final CompletableFuture<Login.Result> login;
        final long askedNanos;
        long renewingNanos;

        Known(CompletionStage<Login.Result> login, long askedNanos) {
            this.login = login.toCompletableFuture();
            this.askedNanos = askedNanos;
            this.renewingNanos = askedNanos;
        }
    }

    private final UserAdmin users;
    private final LongSupplier clock;
    private final Map<String, Known> known = BoundedMap.leastRecentlyUsed(MOST);

    /** @param users with the rights of this node */
    Tokens(UserAdmin users, LongSupplier clock) {
        this.users = users;
        this.clock = clock;
    }

    /** Begins the login of a user whose password of this revision was checked. */
    CompletionStage<Login.Result> begin(Token token, String user, long passwordRevision) {
        return remembered(token.text(), users.apply(new Login(token.id(), token.hash(), user, passwordRevision)));
    }

    /** Returns the login of a token; its stamp is 0 if there is none. */
    synchronized CompletionStage<Login.Result> loginOf(String text) {
        long now = clock.getAsLong();
        Known last = known.get(text);
        if (last != null && now - last.askedNanos < Login.IDLE.toNanos() && !last.login.isCompletedExceptionally()) {
            if (now - last.renewingNanos >= RENEW_NANOS
                    && last.login.getNow(INVALID).stamp() != 0) {
                last.renewingNanos = now;
                var _ = remembered(text, renew(Token.parse(text).orElseThrow()));
            }
            return last.login;
        }
        Optional<Token> token = Token.parse(text);
        if (token.isEmpty()) {
            return CompletableFuture.completedFuture(INVALID);
        }
        // It is read first, so that tokens which somebody has made up do not get into the log.
        Known asked = new Known(
                users.stored(KeyRange.single(RightsKeys.login(token.get().id())))
                        .thenCompose(found -> found.entries().isEmpty()
                                ? CompletableFuture.completedFuture(INVALID)
                                : renew(token.get())),
                now);
        known.put(text, asked);
        return asked.login;
    }

    private CompletionStage<Login.Result> renew(Token token) {
        return users.apply(Login.renewal(token.id(), token.hash()));
    }

    private CompletionStage<Login.Result> remembered(String text, CompletionStage<Login.Result> asked) {
        long now = clock.getAsLong();
        return asked.thenApply(login -> {
            synchronized (this) {
                known.put(text, new Known(CompletableFuture.completedFuture(login), now));
            }
            return login;
        });
    }
}
