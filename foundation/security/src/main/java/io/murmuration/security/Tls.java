package io.murmuration.security;

import io.murmuration.security.key.Keys;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS 1.3 with the keys of a node or user. Peers have to be judged by {@link PeerCheck}. */
public final class Tls {

    /** What a server asks of the certificate of its client. */
    public enum ClientCertificate {
        /** There is no connection without one. */
        REQUIRED,
        /** A client may have none, as browsers do. */
        OPTIONAL
    }

    private static final String[] PROTOCOLS = {"TLSv1.3"};
    // ChaCha20 costs eleven times as much for large records.
    private static final String[] SUITES = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"};

    private static final List<String> OLDER_SUITES = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    private Tls() {}

    /** Prepares this process for much encryption: half a second of work in the background. */
    public static void prepare() {
        AesWarmUp.begin();
    }

    /**
     * Returns a new context. Tickets for resumed sessions end with their context, so there is one
     * for each change of keys.
     */
    static SSLContext context(Keys keys) {
        try {
            char[] password = "in memory".toCharArray();
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, password);
            store.setKeyEntry("own", keys.privateKey(), password, keys.chain().toArray(Certificate[]::new));
            KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
            own.init(store, password);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(own.getKeyManagers(), new TrustManager[] {new JudgedLater()}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the keys cannot be used for TLS: " + e.getMessage(), e);
        }
    }

    /** Returns a context of a side that shows no certificate. */
    static SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, new TrustManager[] {new JudgedLater()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS 1.3", e);
        }
    }

    /**
     * Returns an engine that connects.
     *
     * @param peer names the other side, so that sessions with it can be resumed
     */
    public static SSLEngine client(SSLContext context, String peer) {
        SSLEngine engine = context.createSSLEngine(peer, 0);
        engine.setUseClientMode(true);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** Returns an engine that accepts a connection. */
    public static SSLEngine server(SSLContext context, ClientCertificate certificate) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters(certificate));
        return engine;
    }

    /** Lets an engine speak TLS 1.2 too, for the clients of other systems. */
    public static void allowOlder(SSLEngine engine) {
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        engine.setEnabledCipherSuites(Stream.concat(Stream.of(SUITES), OLDER_SUITES.stream())
                .filter(List.of(engine.getSupportedCipherSuites())::contains)
                .toArray(String[]::new));
    }

    /** Returns the parameters of a side that connects. */
    public static SSLParameters parameters() {
        return new SSLParameters(SUITES.clone(), PROTOCOLS.clone());
    }

    /** Returns the parameters of a side that accepts connections. */
    public static SSLParameters parameters(ClientCertificate certificate) {
        SSLParameters parameters = parameters();
        if (certificate == ClientCertificate.REQUIRED) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(true);
        }
        return parameters;
    }

    /** Accepts every certificate during the handshake, since {@link PeerCheck} judges it after. */
    private static final class JudgedLater extends X509ExtendedTrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
