package io.murmuration.management.internal.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.security.ClientCertificates;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.Token;
import io.murmuration.security.key.Subject;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Finds out who sends a request: by a token, which counts first, or by a certificate. */
final class ClientCheck {

    /** Nobody known has sent the request. The message says what to do. */
    static final class UnknownException extends Exception {

        private static final long serialVersionUID = 1;

        private final String token;

        /** @param token id of the token that was shown; empty if there was none */
        UnknownException(String message, String token) {
            super(message);
            this.token = token;
        }

        String token() {
            return token;
        }
    }

    private static final String BEARER = "Bearer ";

    private final LiveKeys keys;
    private final ClientCertificates certificates;
    private final Logins logins;

    ClientCheck(LiveKeys keys, Logins logins) {
        this.keys = keys;
        this.logins = logins;
        certificates = new ClientCertificates(keys);
        logins.refuse(certificates::isRevoked);
    }

    /**
     * Returns who sends a request.
     *
     * @throws UnknownException if the sender is unknown
     */
    Caller callerOf(HttpExchange exchange) throws UnknownException, InterruptedException {
        String host = exchange.getRemoteAddress().getAddress().getHostAddress();
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        if (authorization != null) {
            Optional<Token> token = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                    ? Token.parse(authorization.substring(BEARER.length()).strip())
                    : Optional.empty();
            if (token.isEmpty()) {
                throw new UnknownException(
                        "the header Authorization has no token: it is 'Bearer', a space, and a "
                                + "token that POST /login or `murmuration user token` returned",
                        "");
            }
            String user = logins.userOf(token.get());
            if (certificates.isRevoked(user)) {
                throw new UnknownException(
                        "user " + user + " was revoked", token.get().id());
            }
            return new Caller(user, token.get().id(), host);
        }
        Subject subject = subjectOf(((HttpsExchange) exchange).getSSLSession());
        return subject.kind() == Subject.Kind.USER
                ? Caller.user(subject.name(), host)
                : Caller.node(subject.name(), host);
    }

    /** Returns whether the sender of a request may still get the rest of its answer. */
    boolean isStillKnown(HttpExchange exchange) {
        try {
            callerOf(exchange);
            return true;
        } catch (UnknownException e) {
            return false;
        } catch (CoordinationException unavailable) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Subject subjectOf(SSLSession session) throws UnknownException {
        try {
            return certificates.subjectOf(PeerCheck.chainOf(session));
        } catch (PeerCheck.RefusedException e) {
            throw new UnknownException(
                    e.getMessage() + ": use keys of a user of cluster "
                            + keys.current().keys().subject().cluster() + ", with --keys FILE, or a token",
                    "");
        }
    }
}
