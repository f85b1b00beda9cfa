package io.murmuration.services.internal;

import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.StandardConstants;
import org.xbill.DNS.Address;

/**
 * The name of the server in an HTTPS check. By itself the JDK sends no name without a dot, and
 * neither sends nor verifies one with an underscore, as containers often have.
 */
public final class ServerNames {

    /** The kind of a host name among the alternative names of a certificate. */
    private static final Integer DNS_NAME = 2;

    private ServerNames() {}

    /**
     * Returns the parameters with this name. If the check verifies, {@link #verify} must follow the
     * handshake.
     */
    public static SSLParameters naming(SSLParameters parameters, String host, boolean verifies) {
        parameters.setEndpointIdentificationAlgorithm(verifies && isForJdk(host) ? "HTTPS" : null);
        if (!isAddress(host) && !withoutRoot(host).isEmpty()) {
            byte[] name = withoutRoot(host).getBytes(StandardCharsets.US_ASCII);
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name) {}));
        }
        return parameters;
    }

    /** Fails unless the certificate has the name, as far as the JDK has not seen to that. */
    public static void verify(SSLSession session, String host) throws SSLPeerUnverifiedException {
        if (!isForJdk(host) && !has((X509Certificate) session.getPeerCertificates()[0], withoutRoot(host))) {
            throw new SSLPeerUnverifiedException("No subject alternative DNS name matching " + host + " found.");
        }
    }

    private static boolean has(X509Certificate certificate, String host) {
        String wildcard = host.replaceFirst("^[^.]+(?=\\.)", "*");
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .filter(each -> DNS_NAME.equals(each.get(0)))
                            .map(each -> String.valueOf(each.get(1)))
                            .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
        } catch (CertificateParsingException damaged) {
            return false;
        }
    }

    private static boolean isForJdk(String host) {
        try {
            return isAddress(host) || !new SNIHostName(host).getAsciiName().isEmpty();
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || Address.toByteArray(host, Address.IPv4) != null;
    }

    private static String withoutRoot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }
}
