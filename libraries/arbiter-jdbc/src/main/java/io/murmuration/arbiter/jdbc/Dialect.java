package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What databases write differently. */
enum Dialect {
    POSTGRESQL,
    MARIADB,
    OTHER;

    /** A host may have options in brackets, such as the path of a socket. */
    private static final Pattern DATABASE = Pattern.compile("[^/]*//(?:\\([^)]*\\)|[^/?(])*/([^?]*)");

    static Dialect of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MariaDB", "MySQL" -> MARIADB;
            default -> OTHER;
        };
    }

    /** Returns a statement for which a key in use is no error, which servers and drivers log. */
    String insert(String intoAndValues) {
        return switch (this) {
            case POSTGRESQL -> "INSERT " + intoAndValues + " ON CONFLICT DO NOTHING";
            case MARIADB -> "INSERT IGNORE " + intoAndValues;
            case OTHER -> "INSERT " + intoAndValues;
        };
    }

    /**
     * Returns the statement that creates a record or changes its version; empty if the servers of
     * this database cannot be told apart. PostgreSQL refuses it until a dump has loaded all rows,
     * since the key comes after those.
     */
    Optional<String> upsertOfVersion() {
        String insert = "INSERT INTO murmuration_records (name, version, content) VALUES (?, ?, ?)";
        return switch (this) {
            case POSTGRESQL -> Optional.of(insert + " ON CONFLICT (name) DO UPDATE SET version = ?");
            case MARIADB -> Optional.of(insert + " ON DUPLICATE KEY UPDATE version = ?");
            case OTHER -> Optional.empty();
        };
    }

    /**
     * Returns a write whose commit waits for the synchronous standbys, and warns if that wait is
     * cancelled, whatever the session has set. The settings end with the statement.
     */
    String confirmed(String write) {
        return this == POSTGRESQL
                ? write + " RETURNING set_config('synchronous_commit', 'on', true),"
                        + " set_config('client_min_messages', 'warning', true)"
                : write;
    }

    /**
     * Returns the statement that deletes files with their chunks. A dump of PostgreSQL adds the
     * foreign key last, and cannot add it beside chunks without a file.
     */
    String deleteFiles(String condition) {
        String delete = "DELETE FROM murmuration_files WHERE " + condition;
        return this == POSTGRESQL
                ? "WITH gone AS (" + delete + " RETURNING id)"
                        + " DELETE FROM murmuration_chunks WHERE id IN (SELECT id FROM gone)"
                : delete;
    }

    /** Returns the schema in which a connection finds or creates the tables; empty for none. */
    String schemaOf(Connection connection) throws SQLException {
        String sql = this == POSTGRESQL
                ? "SELECT COALESCE((SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"
                        + " WHERE c.oid = to_regclass('murmuration_records')), current_schema(), '')"
                : "SELECT COALESCE(DATABASE(), '')";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "";
        }
    }

    /** Returns what {@link #schemaOf} would if nothing had been set since the login. */
    String schemaOfLogin(Connection connection) throws SQLException {
        if (this != POSTGRESQL) {
            return databaseOf(String.valueOf(connection.getMetaData().getURL()));
        }
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            // The role decides what "$user" means. Both settings end with the transaction.
            statement.execute("SET LOCAL role TO DEFAULT; SET LOCAL search_path TO DEFAULT");
            return schemaOf(connection);
        } finally {
            connection.setAutoCommit(true);
        }
    }

    /** Returns the database in a URL of MariaDB or MySQL; empty for none. */
    static String databaseOf(String url) {
        Matcher parts = DATABASE.matcher(url);
        return parts.lookingAt() ? parts.group(1) : "";
    }

    /** Returns a text that differs between the servers of one database. */
    String server(Connection connection) throws SQLException {
        if (this == OTHER) {
            return "";
        }
        String sql = this == POSTGRESQL
                ? "SELECT extract(epoch FROM pg_postmaster_start_time())::text"
                : "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id)";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "";
        }
    }

    /** Returns whether the server is a copy of another, which may lag, or is read-only. */
    boolean isStandby(Connection connection) throws SQLException {
        if (this == OTHER) {
            return false;
        }
        String sql = this == POSTGRESQL
                ? "SELECT pg_is_in_recovery() OR current_setting('transaction_read_only')::boolean"
                : "SELECT CONCAT(@@read_only) NOT IN ('0', 'OFF')";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() && row.getBoolean(1);
        }
    }

    /**
     * Returns whether MariaDB or MySQL confirms writes alone, after a timeout of semi-synchronous
     * replication, or as it is set to wait for no absent replica. That ends when one has caught up.
     */
    static boolean hasGivenUpOnReplicas(Connection connection) throws SQLException {
        return has(connection, "VARIABLES", "enabled", "ON")
                && (has(connection, "STATUS", "status", "OFF")
                        || (has(connection, "STATUS", "clients", "0")
                                && has(connection, "VARIABLES", "wait_no_slave", "OFF")));
    }

    /** Returns a text that changes when a commit of MariaDB or MySQL ends without a replica. */
    static String unconfirmedWrites(Connection connection) throws SQLException {
        return semiSync(connection, "STATUS", "no_tx");
    }

    private static boolean has(Connection connection, String list, String name, String value) throws SQLException {
        return semiSync(connection, list, name).equals(value);
    }

    /** Returns a setting or figure of semi-synchronous replication; empty if there is none. */
    @SuppressWarnings("InlineFormatString") // It is too long for its call.
    private static String semiSync(Connection connection, String list, String name) throws SQLException {
        String sql =
                "SHOW GLOBAL %1$s WHERE Variable_name IN ('rpl_semi_sync_master_%2$s', 'rpl_semi_sync_source_%2$s')";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql.formatted(list, name))) {
            return row.next() ? row.getString(2) : "";
        }
    }

    /**
     * Returns the most bytes of a file in one row. InnoDB keeps some free pages, which it needs to
     * roll back and to delete, but a value that does not fit into half a page may take them too.
     * With such values, a full MariaDB crashes or deletes nothing.
     */
    int rowBytes() {
        return this == MARIADB ? 7_800 : 256 << 10;
    }

    List<String> tables() {
        String bytes = switch (this) {
            case POSTGRESQL -> "BYTEA";
            case MARIADB -> "MEDIUMBLOB";
            case OTHER -> "BLOB";
        };
        // MariaDB ignores the case of names unless it is told otherwise.
        String options = this == MARIADB ? " ENGINE=InnoDB CHARACTER SET ascii COLLATE ascii_bin" : "";
        return List.of(
                "CREATE TABLE IF NOT EXISTS murmuration_files (id VARCHAR(36) NOT NULL PRIMARY KEY,"
                        + " name VARCHAR(240) NOT NULL, chunks INT, changed BIGINT NOT NULL)" + options,
                "CREATE TABLE IF NOT EXISTS murmuration_chunks (id VARCHAR(36) NOT NULL, place INT NOT NULL,"
                        + " content " + bytes + " NOT NULL, PRIMARY KEY (id, place),"
                        + " FOREIGN KEY (id) REFERENCES murmuration_files (id) ON DELETE CASCADE)" + options,
                "CREATE TABLE IF NOT EXISTS murmuration_records (name VARCHAR(240) NOT NULL PRIMARY KEY,"
                        + " version VARCHAR(36) NOT NULL, content " + bytes + " NOT NULL)" + options);
    }
}
