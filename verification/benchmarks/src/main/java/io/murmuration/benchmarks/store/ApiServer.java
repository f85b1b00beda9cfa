package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An API server of Kubernetes in its own process, with its defaults, and a client of it. */
final class ApiServer implements AutoCloseable {

    static final String PROGRAM = "kube-apiserver";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int OK = 200;

    private final String token = UUID.randomUUID().toString();
    private final Children children;
    private final Path folder;
    private final int port;
    private final Process process;
    private HttpClient client = HttpClient.newHttpClient();

    /** Starts it, with the servers of the site as its store. */
    ApiServer(Site site, int port, Children children) throws IOException {
        this.children = children;
        this.port = port;
        folder = Files.createDirectories(site.folder().resolve("api-server"));
        Path key = Files.writeString(folder.resolve("accounts.key"), privateKey());
        Path tokens = Files.writeString(folder.resolve("tokens.csv"), token + ",admin,1,\"system:masters\"\n");
        String servers = site.addresses().stream().map(at -> "http://" + at).collect(Collectors.joining(","));
        process = children.start(
                List.of(
                        Programs.find(PROGRAM).orElseThrow().toString(),
                        "--etcd-servers=" + servers,
                        "--secure-port=" + port,
                        "--bind-address=" + Site.HOST,
                        "--advertise-address=" + Site.HOST,
                        "--endpoint-reconciler-type=none",
                        "--cert-dir=" + folder,
                        "--service-account-issuer=https://kubernetes.default.svc",
                        "--service-account-signing-key-file=" + key,
                        "--service-account-key-file=" + key,
                        "--token-auth-file=" + tokens,
                        "--service-cluster-ip-range=10.0.0.0/24",
                        "--authorization-mode=RBAC"),
                folder,
                false);
    }

    private static String privateKey() {
        try {
            byte[] key = KeyPairGenerator.getInstance("RSA")
                    .generateKeyPair()
                    .getPrivate()
                    .getEncoded();
            String type = "PRIVATE KEY-----\n";
            return "-----BEGIN " + type + Base64.getMimeEncoder().encodeToString(key) + "\n-----END " + type;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no RSA", e);
        }
    }

    /** Waits until it is ready. */
    void awaitReady() throws IOException, InterruptedException {
        long begun = System.nanoTime();
        boolean trusted = false;
        while (process.isAlive() && System.nanoTime() - begun < PATIENCE.toNanos()) {
            try {
                // It writes the key after the certificate.
                if (!trusted && Files.exists(folder.resolve("apiserver.key"))) {
                    client = trusting(folder.resolve("apiserver.crt"));
                    trusted = true;
                }
                if (trusted && send(request("/readyz")).statusCode() == OK) {
                    return;
                }
            } catch (IOException notYet) {
                // It does not listen yet.
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        throw new IOException("the API server has not become ready: see " + folder.resolve(Children.LOG));
    }

    private static HttpClient trusting(Path certificates) throws IOException {
        try (InputStream in = Files.newInputStream(certificates)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("certificate-" + store.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IOException(certificates + " cannot be used", e);
        }
    }

    /** Creates an object. Thread-safe once it is ready. */
    void post(String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> answer = send(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json)));
        if (answer.statusCode() / 100 != OK / 100) {
            throw new IOException("POST " + path + " gave " + answer.statusCode() + ": " + answer.body());
        }
    }

    /** Returns the body of the answer as it arrives. */
    InputStream get(String path) throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = client.send(request(path).build(), BodyHandlers.ofInputStream());
        if (answer.statusCode() != OK) {
            answer.body().close();
            throw new IOException("GET " + path + " gave " + answer.statusCode());
        }
        return answer.body();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + Site.HOST + ":" + port + path))
                .header("Authorization", "Bearer " + token)
                .timeout(PATIENCE);
    }

    @Override
    public void close() {
        children.kill(process);
    }
}
