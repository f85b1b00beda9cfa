package io.murmuration.services.internal;

import io.murmuration.security.text.SavedText;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.ServiceInstance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Encrypts the connections of HTTPS checks. */
final class TlsProbe {

    /** Trusts every certificate. Checks send nothing secret. */
    private static final class TrustsAll extends X509ExtendedTrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private TlsProbe() {}

    /** Returns a connection over {@code plain}, which it closes, after its handshake. */
    static SSLSocket over(Socket plain, Check.Tls tls, ServiceInstance instance) throws IOException {
        String name = tls.name().isEmpty() ? instance.address() : tls.name();
        SSLSocket socket = (SSLSocket) context(tls).getSocketFactory().createSocket(plain, name, instance.port(), true);
        socket.setSSLParameters(ServerNames.naming(socket.getSSLParameters(), name, tls.verifies()));
        socket.startHandshake();
        if (tls.verifies()) {
            ServerNames.verify(socket.getSession(), name);
        }
        return socket;
    }

    private static SSLContext context(Check.Tls tls) throws IOException {
        try {
            if (tls.verifies() && tls.ca().isEmpty()) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, tls.verifies() ? trusting(tls.ca()) : new TrustManager[] {new TrustsAll()}, null);
            return context;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("cannot use the certificates of " + tls.ca() + ": " + e.getMessage(), e);
        }
    }

    private static TrustManager[] trusting(String file) throws IOException, GeneralSecurityException {
        byte[] saved = SavedText.bytes(Path.of(file), 16 << 20);
        String text = SavedText.orLatin1(saved);
        // Without blocks it may be the binary form DER.
        byte[] bytes = text.contains("-----BEGIN") ? text.getBytes(StandardCharsets.UTF_8) : saved;
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate each :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(bytes))) {
            store.setCertificateEntry("ca-" + store.size(), each);
        }
        if (store.size() == 0) {
            throw new IllegalArgumentException("there are none");
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Returns whether the other side speaks TLS; it may refuse this client. */
    static boolean isSpoken(Socket plain, ServiceInstance instance) {
        try {
            over(plain, new Check.Tls("", "", false), instance).close();
            return true;
        } catch (SSLException e) {
            return String.valueOf(e.getMessage()).contains("fatal alert");
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns why no encrypted connection was made, and what to do. */
    static String explain(SSLException failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = String.valueOf(cause.getMessage());
        if (reason.contains("certification path") || reason.contains("trustAnchors")) {
            return "its certificate is of no CA that the check trusts: set ca = FILE to that CA or to the certificate "
                    + "itself, or verify = off";
        }
        if (reason.startsWith("No subject alternative") || reason.startsWith("No name matching")) {
            return reason + ": set name to one in the certificate, or verify = off";
        }
        return reason.contains("Unsupported or unrecognized SSL message") ? "it does not speak HTTPS" : reason;
    }
}
