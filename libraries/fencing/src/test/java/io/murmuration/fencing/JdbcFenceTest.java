package io.murmuration.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JdbcFenceTest {

    private final JdbcFence fence = JdbcFence.create();
    private Connection first;
    private Connection second;

    @BeforeEach
    void connect() throws SQLException {
        first = connection();
        second = connection();
        fence.createTable(first);
        fence.createTable(first);
        first.commit();
    }

    private static Connection connection() throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:h2:mem:fence;LOCK_TIMEOUT=60000");
        connection.setAutoCommit(false);
        return connection;
    }

    @AfterEach
    void disconnect() throws SQLException {
        first.close();
        second.close();
    }

    private void transaction(String name, long token) throws SQLException {
        fence.check(first, name, token);
        first.commit();
    }

    @Test
    void tokensMayStayAndGrow() throws SQLException {
        transaction("a", 7);
        transaction("a", 7);
        transaction("a", 9);
        transaction("b", 1);
    }

    @Test
    void aFormerHolderIsRefused() throws SQLException {
        transaction("a", 9);

        assertThatThrownBy(() -> fence.check(second, "a", 7))
                .isInstanceOfSatisfying(StaleTokenException.class, stale -> {
                    assertThat(stale.token()).isEqualTo(7);
                    assertThat(stale.newest()).isEqualTo(9);
                })
                .hasMessageContaining("'a'");
    }

    @Test
    void aTransactionThatIsRolledBackLeavesNoToken() throws SQLException {
        fence.check(first, "a", 9);
        first.rollback();

        fence.check(second, "a", 7);
        second.commit();
    }

    @Test
    @Tag("real-time")
    void aLaterHolderWaitsForTheTransactionOfAnEarlierOne() throws Exception {
        transaction("a", 1);
        fence.check(first, "a", 7);

        CompletableFuture<Void> later = CompletableFuture.runAsync(() -> {
            try {
                fence.check(second, "a", 9);
                second.commit();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThatThrownBy(() -> later.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        first.commit();

        later.get(60, TimeUnit.SECONDS);
        assertThatThrownBy(() -> fence.check(first, "a", 7)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void aCheckOutsideOfATransactionIsRefused() throws SQLException {
        first.setAutoCommit(true);

        assertThatThrownBy(() -> fence.check(first, "a", 1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("setAutoCommit");
    }

    @Test
    void namesDifferByCase() throws SQLException {
        transaction("Report", 9);
        transaction("report", 7);

        assertThat(fence.definition())
                .as("MySQL reads this comment")
                .contains("name VARCHAR(256) /*! CHARACTER SET binary */ PRIMARY KEY");
    }

    @Test
    void textStaysText() throws SQLException {
        transaction("'; DROP TABLE murmuration_fence; --", 1);
        transaction("a", 1);

        assertThatThrownBy(() -> JdbcFence.in("fence; DROP TABLE x")).isInstanceOf(IllegalArgumentException.class);
        assertThat(JdbcFence.in("shop.fence").definition()).startsWith("CREATE TABLE shop.fence ");
    }
}
