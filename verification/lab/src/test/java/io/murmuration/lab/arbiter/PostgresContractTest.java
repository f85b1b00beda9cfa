package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.lab.faults.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
    List<String> fullAt(int chunks) {
        return List.of(
                "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                        + " IF (SELECT COUNT(*) FROM murmuration_chunks) >= " + chunks
                        + " THEN RAISE disk_full; END IF; RETURN NEW; END'",
                "CREATE TRIGGER quota BEFORE INSERT ON murmuration_chunks FOR EACH ROW EXECUTE FUNCTION refuse()");
    }

    @Override
    String createUser(String name) {
        return "CREATE USER " + name + "; REVOKE CREATE ON SCHEMA public FROM PUBLIC";
    }

    @Test
    void theRowOfAFileGetsRoomAsItsChunksDo() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        save(backups, 1);
        String second = save(backups, 2);
        execute(fullAt(10).stream()
                .map(sql -> sql.replace("INSERT ON murmuration_chunks", "UPDATE ON murmuration_files"))
                .toList());

        String third = save(backups, 3);

        assertThat(arbiter.list("")).containsExactly(second, third);
    }

    @Test
    void aFullDatabaseReusesTheSpaceOfDeletedBackupsWithoutAutovacuum() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        save(backups, 1);
        execute(List.of("ALTER TABLE murmuration_chunks SET (autovacuum_enabled = off)"));
        execute(fullAt(14));

        for (int revision = 2; revision <= 12; revision++) {
            save(backups, revision);
        }

        assertThat(count("generate_series(1, pg_total_relation_size('murmuration_chunks') / 900000) AS backups"))
                .isBetween(3L, 7L);
    }

    @Override
    int port() {
        return URI.create(server.url().substring("jdbc:".length())).getPort();
    }
}
