package io.murmuration.security;

import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import io.murmuration.security.key.Trust;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Date;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The one place that decides whether a certificate is accepted, for all ports. It is asked after
 * each TLS handshake. The handshake itself accepts every certificate whose owner has the key, for
 * two reasons: a resumed handshake does not ask, and a peer that is refused later can be told why.
 */
public final class PeerCheck {

    /** The certificate is not accepted. The message says why, to the person who uses it. */
    public static final class RefusedException extends Exception {

        private static final long serialVersionUID = 1;

        private final Cause why;

        private RefusedException(Cause why, String message) {
            super(message);
            this.why = why;
        }

        /** Returns the same refusal, counted once more. */
        RefusedException again() {
            return refused(why, String.valueOf(getMessage()));
        }
    }

    /** Why certificates are refused. */
    private enum Cause {
        MISSING,
        UNNAMED,
        OTHER_CA,
        EXPIRED,
        NOT_VALID_YET,
        OTHER_CLUSTER,
        REVOKED,
        OTHER_USE
    }

    private static final Map<Cause, AtomicLong> REFUSED = new EnumMap<>(Cause.class);

    static {
        for (Cause cause : Cause.values()) {
            REFUSED.put(cause, new AtomicLong());
        }
    }

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USE = "2.5.29.37.0";

    private PeerCheck() {}

    /** Returns how many certificates this process has refused, by cause. */
    public static SortedMap<String, Long> refusals() {
        SortedMap<String, Long> all = new TreeMap<>();
        REFUSED.forEach((cause, count) -> all.put(cause.name().toLowerCase(Locale.ROOT), count.get()));
        return all;
    }

    private static RefusedException refused(Cause cause, String message) {
        AtomicLong count = REFUSED.get(cause);
        if (count != null) {
            count.incrementAndGet();
        }
        return new RefusedException(cause, message);
    }

    /**
     * Returns whom the certificate of the other side names.
     *
     * @param keys own keys, whose CAs and cluster count
     * @throws RefusedException if there is no certificate, or it is not accepted
     */
    public static Subject check(Keys keys, SSLSession session, Instant now) throws RefusedException {
        return check(keys.trust(), session, now);
    }

    /** Does the same for a side that has no keys of its own. */
    public static Subject check(Trust trust, SSLSession session, Instant now) throws RefusedException {
        return check(trust, chainOf(session), now);
    }

    /** Returns the certificates that the other side has shown, if any. */
    public static List<X509Certificate> chainOf(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /**
     * Returns whom a certificate names.
     *
     * @param chain the certificate, and those between it and its CA in any order
     * @throws RefusedException if it is not accepted
     */
    public static Subject check(Keys keys, List<X509Certificate> chain, Instant now) throws RefusedException {
        return check(keys.trust(), chain, now);
    }

    private static Subject check(Trust trust, List<X509Certificate> chain, Instant now) throws RefusedException {
        if (chain.isEmpty()) {
            throw refused(Cause.MISSING, "the peer has shown no certificate");
        }
        X509Certificate leaf = chain.get(0);
        Subject subject = subjectOf(leaf);
        String who = "certificate of " + (subject.name().isEmpty() ? subject.toString() : subject.name());
        String cluster = trust.cluster();
        if (!isIssued(trust.authorities(), chain, Date.from(now))) {
            // The dates come first: a chain that has ended fails too.
            refuseDates(who, leaf, now);
            throw refused(
                    Cause.OTHER_CA,
                    who + " was not issued by a CA of " + cluster + " (issuer " + leaf.getIssuerX500Principal()
                            + "). If the CA has changed, get new keys");
        }
        refuseDates(who, leaf, now);
        if (!subject.cluster().equals(cluster)) {
            throw refused(
                    Cause.OTHER_CLUSTER, "this is cluster " + cluster + ", the certificate names " + subject.cluster());
        }
        if (Subject.names(trust.revoked(), subject.name())) {
            throw refused(Cause.REVOKED, who + " was revoked");
        }
        if (!isForTls(leaf)) {
            throw refused(Cause.OTHER_USE, who + " may not be used for TLS: its extended key usage names other uses");
        }
        return subject;
    }

    /** Returns whether the certificates of a node or user count no longer. */
    public static boolean isRevoked(Keys keys, Subject subject) {
        return Subject.names(keys.revoked(), subject.name());
    }

    private static Subject subjectOf(X509Certificate leaf) throws RefusedException {
        try {
            return Subject.of(leaf);
        } catch (IllegalArgumentException e) {
            throw refused(Cause.UNNAMED, String.valueOf(e.getMessage()));
        }
    }

    private static void refuseDates(String who, X509Certificate leaf, Instant now) throws RefusedException {
        Instant end = leaf.getNotAfter().toInstant();
        Instant begin = leaf.getNotBefore().toInstant();
        Instant clock = now.truncatedTo(ChronoUnit.MINUTES); // each text is logged once a minute
        if (now.isAfter(end)) {
            throw refused(
                    Cause.EXPIRED,
                    who + " expired at " + end + ", and this clock says " + (clock.isBefore(end) ? end : clock));
        }
        if (now.isBefore(begin)) {
            throw refused(
                    Cause.NOT_VALID_YET,
                    who + " is valid from " + begin + ", and this clock says " + clock
                            + ": one of two clocks is wrong");
        }
    }

    private static boolean isIssued(List<X509Certificate> authorities, List<X509Certificate> chain, Date now) {
        Set<TrustAnchor> anchors = new LinkedHashSet<>();
        authorities.forEach(authority -> anchors.add(new TrustAnchor(authority, null)));
        X509CertSelector wanted = new X509CertSelector();
        wanted.setCertificate(chain.get(0));
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, wanted);
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            parameters.setRevocationEnabled(false); // the cluster has a list of its own
            parameters.setDate(now);
            CertPathBuilder.getInstance("PKIX").build(parameters);
            return true;
        } catch (GeneralSecurityException refused) {
            return false;
        }
    }

    private static boolean isForTls(X509Certificate leaf) {
        try {
            List<String> uses = leaf.getExtendedKeyUsage();
            return uses == null || uses.stream().anyMatch(Arrays.asList(SERVER_AUTH, CLIENT_AUTH, ANY_USE)::contains);
        } catch (CertificateParsingException e) {
            return false;
        }
    }
}
