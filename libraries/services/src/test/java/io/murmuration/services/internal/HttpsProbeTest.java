package io.murmuration.services.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks of a server with a self-signed certificate for {@code billing.example.com}. */
@Tag("process")
@Timeout(120)
@Tag("slow")
class HttpsProbeTest {

    private static final String PASSWORD = "changeit";
    private static final String NAMES = "san=dns:billing.example.com,dns:*.shop.test";

    @TempDir
    private static Path folder;

    private static Path certificate;
    private static HttpsServer server;

    @BeforeAll
    static void start() throws Exception {
        certificate = folder.resolve("server.pem");
        Path store = folder.resolve("server.p12");
        keytool(store, "-genkeypair", "-keyalg", "EC", "-dname", "CN=billing", "-ext", NAMES);
        keytool(store, "-exportcert", "-rfc", "-file", certificate.toString());
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.createContext("/named", exchange -> {
            ExtendedSSLSession session = (ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession();
            exchange.sendResponseHeaders(session.getRequestedServerNames().isEmpty() ? 421 : 200, -1);
            exchange.close();
        });
        server.start();
    }

    private static void keytool(Path store, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of(
                "-alias", "server", "-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", store.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static CheckRunner.Result run(Check check, int port) {
        ServiceInstance instance =
                new ServiceInstance("billing", "a", "127.0.0.1", port, Map.of(), "alpha", 1, Health.PASSING, "");
        return new Probes(Map.of(), Runnable::run)
                .run(check.within(Duration.ofSeconds(50)), instance)
                .toCompletableFuture()
                .join();
    }

    private static CheckRunner.Result https(String ca, String name, boolean verifies) {
        return run(
                Check.http("/health").accepting(new Check.Tls(ca, name, verifies)),
                server.getAddress().getPort());
    }

    @Test
    void aServerIsCheckedWithACertificateThatTheCheckAccepts() {
        assertThat(https(certificate.toString(), "billing.example.com", true))
                .isEqualTo(new CheckRunner.Result(Health.PASSING, "GET /health: HTTP/1.1 200 OK"));
        assertThat(https("", "", false).health()).isEqualTo(Health.PASSING);
    }

    @Test
    void aNameIsSentAlsoWithoutADotAndAnAddressIsNot() {
        assertThat(List.of("billing", "billing.example.com.", ""))
                .map(name -> run(
                                Check.http("/named").accepting(new Check.Tls("", name, false)),
                                server.getAddress().getPort())
                        .health())
                .containsExactly(Health.PASSING, Health.PASSING, Health.CRITICAL);
    }

    /** A server of the JDK refuses such a name, so the session is one without it. */
    @Test
    void aNameWithAnUnderscoreIsSentAndVerified() throws IOException {
        assertThat(ServerNames.naming(new SSLParameters(), "web_1.shop.test", true)
                        .getServerNames())
                .extracting(name -> new String(name.getEncoded(), StandardCharsets.US_ASCII))
                .containsExactly("web_1.shop.test");
        int port = server.getAddress().getPort();
        ServiceInstance instance =
                new ServiceInstance("a", "a", "127.0.0.1", port, Map.of(), "", 0, Health.PASSING, "");
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            SSLSession session =
                    TlsProbe.over(plain, new Check.Tls("", "", false), instance).getSession();

            ServerNames.verify(session, "web_1.shop.test");
            for (String other : List.of("a.web_1.shop.test", "web_1.example.com", "web_1")) {
                assertThatThrownBy(() -> ServerNames.verify(session, other)).hasMessageContaining(other);
            }
        }
    }

    @Test
    void theCaMayBeSavedOnWindowsOrInBinaryForm() throws IOException {
        String text = Files.readString(certificate);
        byte[] der = Base64.getMimeDecoder().decode(text.replaceAll("-----.*-----", ""));
        for (Path file : List.of(
                Files.write(folder.resolve("ca.der"), der),
                Files.writeString(folder.resolve("latin.pem"), "M\u00fcller\n" + text, StandardCharsets.ISO_8859_1),
                Files.writeString(folder.resolve("utf16.pem"), "\ufeff" + text, StandardCharsets.UTF_16LE),
                Files.writeString(folder.resolve("marked.pem"), "\ufeff" + text))) {
            CheckRunner.Result result = https(file.toString(), "billing.example.com", true);
            assertThat(result.health()).as("%s: %s", file, result.reason()).isEqualTo(Health.PASSING);
        }
    }

    @Test
    void theReasonSaysWhatToDoAboutAnotherCertificate() {
        assertThat(run(Check.https("/health"), server.getAddress().getPort()).reason())
                .contains("no CA that the check trusts: set ca = FILE");
        assertThat(https(certificate.toString(), "", true).reason()).contains("set name to one in the certificate");
        assertThat(https(folder.resolve("none").toString(), "", true).reason()).contains("none");
    }

    @Test
    void theReasonOfAPlainCheckNamesHttpsIfThePortSpeaksIt() {
        CheckRunner.Result plain =
                run(Check.http("/health"), server.getAddress().getPort());
        assertThat(plain.health()).isEqualTo(Health.CRITICAL);
        assertThat(plain.reason()).contains("speaks HTTPS?");
    }
}
