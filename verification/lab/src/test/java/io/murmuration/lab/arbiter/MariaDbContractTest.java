package io.murmuration.lab.arbiter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Tag("slow")
class MariaDbContractTest extends SqlContract {

    private LocalServer server;
    private int port;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        String data = "--datadir=" + folder.resolve("data");
        String user = "--user=" + System.getProperty("user.name");
        new LocalServer(
                        folder,
                        List.of(
                                LocalServer.program("mariadb-install-db"),
                                "--no-defaults",
                                data,
                                user,
                                "--skip-name-resolve"))
                .awaitSuccess();
        Path first = Files.writeString(
                folder.resolve("first.sql"),
                "GRANT ALL ON *.* TO test@'127.0.0.1' IDENTIFIED BY '" + PASSWORD + "' WITH GRANT OPTION;\n");
        port = LocalServer.freePorts(1).get(0);
        server = new LocalServer(
                folder,
                List.of(
                        LocalServer.program("mariadbd"),
                        "--no-defaults",
                        data,
                        user,
                        "--init-file=" + first,
                        "--socket=" + folder.resolve("socket"),
                        "--skip-name-resolve",
                        "--bind-address=127.0.0.1",
                        "--port=" + port));
        server.awaitAnswer(() -> execute(administration(), "SELECT 1"));
    }

    @AfterAll
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String kind() {
        return "mariadb";
    }

    /** The driver demands TLS by default, for which this server has no certificate. */
    @Override
    String options() {
        return "sslMode=disable&";
    }

    @Override
    String administration() {
        return "jdbc:mariadb://127.0.0.1:" + port + "/?sslMode=disable&user=test&password=" + PASSWORD;
    }

    @Override
    List<String> fullAt(int chunks) {
        return List.of("CREATE TRIGGER quota BEFORE INSERT ON murmuration_chunks FOR EACH ROW"
                + " IF (SELECT COUNT(*) FROM murmuration_chunks) >= " + chunks
                + " THEN SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114; END IF");
    }

    @Override
    String createUser(String name) {
        return "CREATE USER " + name + " IDENTIFIED BY '" + PASSWORD + "'";
    }

    @Override
    int port() {
        return port;
    }
}
