package io.murmuration.lab.arbiter;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.lab.faults.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("process")
@Tag("slow")
class PostgresContractTest extends SqlContract {

    private PostgresServer server;

    @BeforeAll
    void start() throws Exception {
        Optional<Path> programs = PostgresServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
        server = PostgresServer.start(programs.orElseThrow());
    }

    @AfterAll
    void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String kind() {
        return "postgresql";
    }

    @Override
    String administration() {
        return server.url();
    }

    @Override
    int port() {
        return URI.create(server.url().substring("jdbc:".length())).getPort();
    }
}
