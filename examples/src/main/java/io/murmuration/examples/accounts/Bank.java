package io.murmuration.examples.accounts;

import com.zaxxer.hikari.HikariDataSource;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.Murmuration;
import io.murmuration.examples.Nodes;
import io.murmuration.examples.accounts.Account.Answer;
import io.murmuration.examples.accounts.Account.Booked;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Each account is an entity on one of three nodes, and keeps its balance in a row. When its node
 * stops, it goes on elsewhere, and the row refuses the former token.
 *
 * <p>The argument is the JDBC URL of a PostgreSQL. Without one, H2 stands in for it.
 */
public final class Bank {

    private static final String IN_MEMORY = "jdbc:h2:mem:bank;MODE=PostgreSQL";
    private static final int CONNECTIONS = 4;

    private Bank() {}

    /** After a timeout the amount may have been booked, so a booking is not simply sent again. */
    private static Answer book(Entities<Account.Command> accounts, String id, long amount) {
        Answer answer = accounts.entity(id)
                .<Answer>ask(replyTo -> new Account.Book(amount, replyTo), Nodes.PATIENCE)
                .toCompletableFuture()
                .join();
        System.out.println(id + " books " + amount + ": " + answer);
        return answer;
    }

    private static void play(Nodes nodes, AccountTable table) throws InterruptedException {
        List<Murmuration> cluster = new ArrayList<>(nodes.startThree());
        List<Entities<Account.Command>> accounts = new ArrayList<>();
        for (Murmuration node : cluster) {
            accounts.add(node.coordination().entities(Account.type(table, node.name())));
        }
        book(accounts.get(0), "bob", 20);
        book(accounts.get(1), "bob", -50);
        Booked first = (Booked) book(accounts.get(2), "ann", 100);

        int owner = cluster.stream().map(Murmuration::name).toList().indexOf(first.node());
        nodes.stop(cluster.get(owner));
        accounts.remove(owner);
        System.out.println(first.node() + " has stopped");
        book(accounts.get(0), "ann", -30);

        // In real life the former node has paused, and goes on as if nothing had happened.
        System.out.println(table.claim("ann", first.token())
                .handle((row, refused) -> "token " + first.token() + (refused == null ? " is taken" : " is refused"))
                .join());
    }

    public static void main(String[] args) throws InterruptedException, SQLException {
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
        // The nodes close first: their accounts need the database until they have stopped.
        try (HikariDataSource database = new HikariDataSource();
                Nodes nodes = new Nodes()) {
            database.setJdbcUrl(args.length > 0 ? args[0] : IN_MEMORY);
            database.setMaximumPoolSize(CONNECTIONS);
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement()) {
                // Each run has a new cluster, which knows nothing of the tokens in older rows.
                statement.execute("DROP TABLE IF EXISTS example_account");
                statement.execute(AccountTable.CREATE);
            }
            play(nodes, new AccountTable(database, threads));
        } finally {
            threads.shutdown();
        }
    }
}
