package io.murmuration.arbiter.jdbc;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DatabaseTest {

    @Test
    void aLoginThatNeverReturnsIsLeftBehindAndTheNextOneIsTried() {
        Semaphore answers = new Semaphore(0);
        AtomicInteger logins = new AtomicInteger();
        Database database = new Database("datasource", () -> {
            if (logins.incrementAndGet() == 1) {
                answers.acquireUninterruptibly();
            }
            throw new SQLException("the second login is refused");
        });

        try (Database.Session session = database.session(Database.RECORD_SECONDS)) {
            assertThatIOException().isThrownBy(() -> session.update("")).withMessageContaining("has got no answer");
            assertThatIOException().isThrownBy(() -> session.update("")).withMessageContaining("the second login");
        } finally {
            answers.release();
        }
    }
}
