package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one schema, or database of MariaDB, in which a node with a data source has its tables: that
 * of the setting, or else the one that the pool is configured for. A pool lends each connection in
 * the schema in which the application has left it. So statements name the schema, which changes
 * nothing in the connection.
 */
final class Schema {

    /** The settings of a pool. Those that are missing or unknown are empty. */
    record Pool(String schema, String catalog, String initSql) {
        static final Pool UNKNOWN = new Pool("", "", "");
    }

    static final String SETTING = "murmuration.consensus.arbiter.schema";

    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
    private static final String TABLES = "murmuration_";
    private static final Pattern SETS_SCHEMA = Pattern.compile("(?i)\\b(search_path|schema|use)\\b");

    /** The class of the states for a missing table or right. */
    private static final String NO_ACCESS = "42";

    /** The server ends a wait for a lock before the login is given up. */
    private static final int READ_SECONDS = 5;

    private final String named;
    private final Supplier<Pool> ofPool;

    /** The schemas that were chosen. Older connections of a pool still lead to the former ones. */
    private final Set<String> used = new HashSet<>();

    /** How the names of this cluster begin. */
    private volatile String cluster = "";

    /** The quoted name of the schema; null until that is chosen. */
    private volatile @Nullable String chosen;

    /** @param named the value of the setting */
    Schema(String named, Supplier<Pool> ofPool) {
        this.named = named;
        this.ofPool = ofPool;
    }

    /** Learns the cluster from one of its names, which are all the same up to the first dot. */
    void note(String name) {
        int dot = name.indexOf('.');
        cluster = dot < 0 ? name : name.substring(0, dot + 1);
    }

    String qualify(String sql) {
        String known = chosen;
        return known == null ? sql : sql.replace(TABLES, known + "." + TABLES);
    }

    /** Takes the schema at the first login. Later ones follow the record into another schema. */
    void choose(Link link) throws SQLException {
        Connection connection = link.connection;
        Dialect dialect = Dialect.of(connection);
        String known = chosen;
        if (!named.isEmpty()) {
            String own = quote(connection, named);
            if (known == null && dialect != Dialect.OTHER) {
                Optional<String> other = otherWithCluster(link, own);
                if (other.isPresent()) {
                    // The connection is not at fault, and so stays in its pool.
                    throw new Database.Refusal(SETTING + " is " + own + ", but " + hasRecords(other.get()));
                }
            }
            take(known, own);
        } else if (dialect != Dialect.OTHER) {
            Pool pool = ofPool.get();
            String set = dialect == Dialect.POSTGRESQL ? pool.schema() : pool.catalog();
            String own = quote(connection, set.isEmpty() ? dialect.schemaOfLogin(connection) : set);
            if (known == null) {
                requireNoDoubt(link, pool, own, !set.isEmpty());
                take(null, own);
            } else if (!own.equals(known) && hasCluster(link, own) && !(wasUsed(own) && hasCluster(link, known))) {
                take(known, own);
            }
        }
    }

    private synchronized boolean wasUsed(String schema) {
        return used.contains(schema);
    }

    /** Does nothing if another login has been faster. */
    private synchronized void take(@Nullable String known, String own) {
        if (Objects.equals(chosen, known) && !own.equals(known)) {
            chosen = own;
            used.add(own);
            LOG.info("the arbiter {}: schema={}", known == null ? "has its tables" : "follows its tables", own);
        }
    }

    private void requireNoDoubt(Link link, Pool pool, String own, boolean isSet) throws SQLException {
        Connection connection = link.connection;
        String lent = quote(connection, Dialect.of(connection).schemaOf(connection));
        if (own.isEmpty()) {
            throw refusal("the pool is configured for no schema");
        }
        String but = "the pool is configured for the schema " + own + ", but ";
        String lends = "has lent a connection in " + (lent.isEmpty() ? "none" : lent);
        // A rollback can undo that SQL, so a connection in the configured schema proves nothing.
        if (SETS_SCHEMA.matcher(pool.initSql()).find()) {
            throw refusal(but + "its connectionInitSql may set another, and it " + lends);
        }
        Optional<String> other = otherWithCluster(link, own);
        if (other.isPresent()) {
            throw new Database.Unfit(but + hasRecords(other.get()));
        }
        // Nothing shows whether a tenant has left it there, or a proxy switches each connection.
        if (!lent.equals(own) && !isSet) {
            throw refusal(but + lends);
        }
    }

    /** Returns another schema with records of this cluster name, if this one has none. */
    private Optional<String> otherWithCluster(Link link, String own) throws SQLException {
        Optional<String> other = otherInRole(link, own);
        Role role = link.role();
        if (other.isEmpty() && role != null && !role.equals(Role.NONE) && !hasCluster(link, own)) {
            // The role of a tenant may see no record.
            link.actAs(Role.OF_LOGIN);
            other = otherInRole(link, own);
            link.actAs(role);
        }
        return other;
    }

    private Optional<String> otherInRole(Link link, String own) throws SQLException {
        if (!hasCluster(link, own)) {
            String sql = "SELECT table_schema FROM information_schema.tables WHERE table_name = 'murmuration_records'";
            for (String name : texts(link, sql)) {
                if (hasCluster(link, quote(link.connection, name))) {
                    return Optional.of(quote(link.connection, name)).filter(other -> !other.equals(own));
                }
            }
        }
        return Optional.empty();
    }

    /** Nothing shows whether the tables were left behind, or are those of another deployment. */
    private static String hasRecords(String other) {
        return other + " has the records of this cluster name: if they are this cluster's, move its tables or set "
                + SETTING + " to that schema; otherwise give this cluster its own murmuration.membership.cluster-name";
    }

    private static Database.Unfit refusal(String doubt) {
        return new Database.Unfit(doubt + ": set " + SETTING + " to the schema of this cluster");
    }

    /** Returns an empty text for no schema. */
    private static String quote(Connection connection, String name) throws SQLException {
        String mark = connection.getMetaData().getIdentifierQuoteString();
        return name.isEmpty() ? "" : mark + name.replace(mark, mark + mark) + mark;
    }

    /** Returns false also if there is no table that this user may read. */
    private boolean hasCluster(Link link, String schema) throws SQLException {
        try {
            String sql = "SELECT name FROM " + schema + ".murmuration_records WHERE name NOT LIKE 'login.%'";
            return !schema.isEmpty() && texts(link, sql).stream().anyMatch(name -> name.startsWith(cluster));
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith(NO_ACCESS)) {
                return false;
            }
            throw Database.isOutOfTime(e)
                    ? new Database.Refusal(schema + ".murmuration_records is locked or slow, and may have the records"
                            + " of this cluster name")
                    : e;
        }
    }

    private static List<String> texts(Link link, String sql) throws SQLException {
        return link.query(sql, READ_SECONDS, row -> row.getString(1));
    }
}
