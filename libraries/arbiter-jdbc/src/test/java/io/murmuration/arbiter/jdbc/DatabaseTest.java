package io.murmuration.arbiter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

@Tag("slow")
class DatabaseTest {

    private static SQLWarning warning(String text, String routine) {
        return new PSQLWarning(new ServerErrorMessage("SWARNING\0C01000\0M" + text + "\0" + routine + "\0"));
    }

    @Test
    void onlyAWarningOfAKnownOtherOriginPasses() {
        assertThat(Database.mayBeOfCancelledWait(warning("must be vacuumed", "RGetNewTransactionId")))
                .isFalse();
        assertThat(List.of(
                        warning("storniere Warten", "RSyncRepWaitForLSN"),
                        warning("canceling wait for synchronous replication", "Rrelay"),
                        warning("must be vacuumed", "Hno routine"),
                        new SQLWarning("must be vacuumed", "01000")))
                .allMatch(Database::mayBeOfCancelledWait);
    }

    @Test
    void eachHostOfAPlainListGetsAUrl() {
        assertThat(JdbcProvider.ofEachHost("jdbc:postgresql://a:1,[::1]:2/shop?password=x,y/z"))
                .containsExactly(
                        "jdbc:postgresql://a:1/shop?password=x,y/z", "jdbc:postgresql://[::1]:2/shop?password=x,y/z");
        assertThat(JdbcProvider.ofEachHost("jdbc:mariadb:sequential://a,b/shop"))
                .hasSize(1);
    }

    @Test
    void aLoginThatFailsAsksTheHostsInOrderAndGivesTheReasonOfEach() {
        List<String> asked = new CopyOnWriteArrayList<>();
        List<Connector.Source> hosts = Stream.of("refused", "wrong password")
                .<Connector.Source>map(reason -> () -> {
                    asked.add(reason);
                    throw new SQLException(reason);
                })
                .toList();

        try (Database.Session session =
                new Database("datasource", Connector.atHosts(hosts)).session(Database.RECORD_SECONDS)) {
            for (int login = 0; login < 2; login++) {
                assertThatIOException()
                        .isThrownBy(() -> session.update(""))
                        .withMessageContaining("host 1: refused; host 2: wrong password");
            }
        }
        assertThat(asked).containsExactly("refused", "wrong password", "refused", "wrong password");
    }

    @Test
    void theDatabaseOfAUrlIsFoundBehindAnyHosts() {
        assertThat(Stream.of(
                                "jdbc:mariadb://db/shop",
                                "jdbc:mariadb:sequential://a:1,[::1]:2/shop?sslCert=/a/b",
                                "jdbc:mariadb://address=(localSocket=/run/db)/shop?user=x",
                                "jdbc:mysql://db?sslCert=/a/b",
                                "jdbc:mysql://db/")
                        .map(Dialect::databaseOf))
                .containsExactly("shop", "shop", "shop", "", "");
    }

    /** Returns a connection that does nothing, and counts down when it is closed unchanged. */
    private static Connection connection(CountDownLatch closed) {
        AtomicInteger calls = new AtomicInteger();
        return (Connection) Proxy.newProxyInstance(
                DatabaseTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, values) -> {
                    if (calls.incrementAndGet() == 1 && method.getName().equals("close")) {
                        closed.countDown();
                    }
                    return null;
                });
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void aLoginGetsTheConnectionForWhichAnEarlierOneHasQueuedAndTheCloseEndsTheOtherRequest() throws Exception {
        CountDownLatch asked = new CountDownLatch(2);
        CountDownLatch ended = new CountDownLatch(1);
        Connection lent = connection(new CountDownLatch(1));
        AtomicInteger places = new AtomicInteger();
        Connector connector = Connector.atDataSource(() -> {
            boolean isFirst = places.incrementAndGet() == 1;
            asked.countDown();
            try {
                (isFirst ? asked : new CountDownLatch(1)).await();
                return lent;
            } catch (InterruptedException e) {
                ended.countDown();
                throw new SQLException(e);
            }
        });

        assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connector.logIn(link -> true, Optional::empty));
        assertThat(connector.logIn(link -> true, Optional::empty).connection == lent)
                .isTrue();

        connector.close();
        assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aConnectionThatComesBetweenTwoLoginsWaitsForTheNextAndThenGoesBack() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        Semaphore asks = new Semaphore(0);
        Semaphore lends = new Semaphore(0);
        Connector connector = Connector.atDataSource(() -> {
            asks.release();
            lends.acquireUninterruptibly();
            return connection(closed);
        });
        assertThatExceptionOfType(SQLException.class).isThrownBy(() -> connector.logIn(link -> true, Optional::empty));

        lends.release();
        assertThat(closed.await(1, TimeUnit.SECONDS)).isFalse();
        // A login that is served at once would make no request of its own.
        Connector.Check afterItsRequest = link -> {
            asks.acquireUninterruptibly(2);
            return true;
        };
        var _ = connector.logIn(afterItsRequest, Optional::empty);
        assertThat(closed.getCount()).isOne();

        lends.release();
        assertThat(closed.await(5, TimeUnit.SECONDS))
                .as("the connection that no login needs is not kept as a spare")
                .isTrue();
    }

    @Test
    void aLoginThatNeverReturnsIsLeftBehindAndTheNextOneIsTried() {
        Semaphore answers = new Semaphore(0);
        AtomicInteger logins = new AtomicInteger();
        Database database = new Database("datasource", Connector.atDataSource(() -> {
            if (logins.incrementAndGet() == 1) {
                answers.acquireUninterruptibly();
            }
            throw new SQLException("the second login is refused");
        }));

        try (Database.Session session = database.session(Database.RECORD_SECONDS)) {
            assertThatIOException()
                    .isThrownBy(() -> session.update(""))
                    .withMessageContaining("no answer from the pool");
            assertThat(logins).as("requests of a node that does not stop").hasValue(1);
            assertThatIOException().isThrownBy(() -> session.update("")).withMessageContaining("the second login");
        } finally {
            answers.release();
        }
    }
}
