package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one schema, or database of MariaDB, in which a node with a data source has its tables. A pool
 * lends each connection in the schema in which the application has left it. So statements name the
 * schema, which changes nothing in the connection.
 *
 * <p>A record in another schema is never adopted: it may be that of another deployment.
 */
final class Schema {

    /** Creates the tables that are missing, with this text before their names. */
    @FunctionalInterface
    interface Tables {
        void create(String qualifier) throws SQLException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
    private static final String TABLES = "murmuration_";

    /** The class of the states for a missing table or right. */
    private static final String NO_ACCESS = "42";

    /** How the names of this cluster begin. */
    private volatile String cluster = "";

    /** What precedes the name of a table; null until the schema is chosen. */
    private volatile @Nullable String qualifier;

    /** Learns the cluster from one of its names, which are all the same up to the first dot. */
    void note(String name) {
        int dot = name.indexOf('.');
        cluster = dot < 0 ? name : name.substring(0, dot + 1);
    }

    String qualify(String sql) {
        String known = qualifier;
        return known == null ? sql : qualify(sql, known);
    }

    static String qualify(String sql, String qualifier) {
        return sql.replace(TABLES, qualifier + TABLES);
    }

    /**
     * Takes the schema of this connection for good, unless one is chosen. That happens only once it
     * has the tables, as the user may have no right to create them in a wrong one.
     */
    synchronized void choose(Connection connection, Tables tables) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (qualifier != null || dialect == Dialect.OTHER) {
            return;
        }
        String own = texts(connection, dialect.ownSchema()).stream()
                .findFirst()
                .orElseThrow(() -> new Database.Unfit("the pool has lent a connection that is in no schema"));
        Optional<List<String>> records = recordsIn(connection, own);
        // Tables without records were created for a new cluster.
        if (!records.map(names -> names.isEmpty() || hasCluster(names)).orElse(false)) {
            requireNoOther(connection, own);
        }
        if (records.isEmpty()) {
            tables.create(own + ".");
        }
        qualifier = own + ".";
        LOG.info("the arbiter has its tables: schema={}", own);
    }

    private void requireNoOther(Connection connection, String own) throws SQLException {
        for (String other : texts(connection, Dialect.of(connection).schemasWithRecords())) {
            if (!other.equals(own) && hasCluster(recordsIn(connection, other).orElse(List.of()))) {
                throw new Database.Unfit("the pool has lent a connection in the schema " + own + ", but " + other
                        + " has the records of this cluster name: have the pool's connections stay in " + other
                        + ", or give a separate cluster another name or empty tables in " + own);
            }
        }
    }

    private boolean hasCluster(List<String> records) {
        return records.stream().anyMatch(name -> name.startsWith(cluster));
    }

    /** Returns the names of the records; empty if there is no table that this user may read. */
    private static Optional<List<String>> recordsIn(Connection connection, String schema) throws SQLException {
        try {
            return Optional.of(texts(
                    connection, "SELECT name FROM " + schema + ".murmuration_records WHERE name NOT LIKE 'login.%'"));
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith(NO_ACCESS)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static List<String> texts(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> all = new ArrayList<>();
            while (rows.next()) {
                Optional.ofNullable(rows.getString(1)).ifPresent(all::add);
            }
            return all;
        }
    }
}
