package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one schema, or database of MariaDB, in which a node with a data source has its tables. A pool
 * lends each connection in the schema in which the application has left it. So statements name the
 * schema, which changes nothing in the connection.
 *
 * <p>A record is never adopted in a schema that the pool does not lead to: it may be that of
 * another deployment.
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

    /** The schema that the pool is set to. In PostgreSQL, a rollback can take a connection out. */
    private final Supplier<Optional<String>> ofPool;

    /** How the names of this cluster begin. */
    private volatile String cluster = "";

    /** The quoted name of the schema and a dot; null until the schema is chosen. */
    private volatile @Nullable String qualifier;

    Schema(Supplier<Optional<String>> ofPool) {
        this.ofPool = ofPool;
    }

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

    /** Goes over to the schema of a connection if the tables have moved there, as with a dump. */
    void follow(Connection connection) throws SQLException {
        String known = qualifier;
        if (known == null) {
            return;
        }
        for (String own : texts(connection, Dialect.of(connection).ownSchema())) {
            if (!known.equals(own + ".")
                    && recordsIn(connection, known.substring(0, known.length() - 1))
                            .isEmpty()
                    && hasCluster(recordsIn(connection, own).orElse(List.of()))) {
                qualifier = own + ".";
                LOG.info("the tables of the arbiter have moved: schema={}", own);
            }
        }
    }

    /**
     * Takes a schema, unless one is chosen. That happens only once it has the tables, as
     * the user may have no right to create them in a wrong one.
     */
    synchronized void choose(Connection connection, Tables tables) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (qualifier != null || dialect == Dialect.OTHER) {
            return;
        }
        String own = candidate(connection, dialect);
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

    /** Returns the pool's schema, unless it has none or only the connection's has the cluster. */
    private String candidate(Connection connection, Dialect dialect) throws SQLException {
        List<String> schemas = new ArrayList<>();
        Optional<String> set = dialect == Dialect.POSTGRESQL ? ofPool.get() : Optional.empty();
        if (set.isPresent()) {
            String sql = "SELECT quote_ident(nspname) FROM pg_namespace WHERE nspname = ?";
            schemas.addAll(texts(connection, sql, set.get()));
        }
        schemas.addAll(texts(connection, dialect.ownSchema()));
        for (String schema : schemas) {
            if (hasCluster(recordsIn(connection, schema).orElse(List.of()))) {
                return schema;
            }
        }
        return schemas.stream()
                .findFirst()
                .orElseThrow(() -> new Database.Unfit("the pool has lent a connection that is in no schema"));
    }

    private void requireNoOther(Connection connection, String own) throws SQLException {
        for (String other : texts(connection, Dialect.of(connection).schemasWithRecords())) {
            if (!other.equals(own) && hasCluster(recordsIn(connection, other).orElse(List.of()))) {
                throw new Database.Unfit("the pool leads to the schema " + own + ", but " + other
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

    private static List<String> texts(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            List<String> all = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    Optional.ofNullable(rows.getString(1)).ifPresent(all::add);
                }
            }
            return all;
        }
    }
}
