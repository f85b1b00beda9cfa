package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The role in which a connection of a pool works. The application may have left that of a tenant
 * there, or the pool may set one on purpose. Only a statement on the tables shows which is right.
 *
 * @param name empty for no role; null for that with which the login has begun
 */
record Role(@Nullable String name) {

    static final Role OF_LOGIN = new Role(null);
    static final Role NONE = new Role("");

    /** So many results come before that of the statement in {@link #around}. */
    static final int RESULTS_BEFORE = 3;

    /** Returns null for a database whose roles are left alone. */
    static @Nullable Role of(Connection connection) throws SQLException {
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            return new Role(text(
                    connection,
                    "SELECT NULLIF(current_user, usename) FROM pg_stat_activity WHERE pid = pg_backend_pid()"));
        }
        boolean isMariaDb = Dialect.of(connection) == Dialect.MARIADB
                && connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        return isMariaDb ? new Role(text(connection, "SELECT CURRENT_ROLE()")) : null;
    }

    /**
     * Returns a transaction of PostgreSQL that runs a statement in this role. A role of the session
     * would go to other clients of a proxy such as PgBouncer.
     */
    String around(String sql) {
        return "BEGIN; " + setting("LOCAL") + "; " + sql + "; COMMIT";
    }

    /** Returns the statements of PostgreSQL that take it, for {@code LOCAL} or {@code SESSION}. */
    String setting(String scope) {
        String role = name == null ? "DEFAULT" : name.isEmpty() ? "NONE" : '"' + name.replace("\"", "\"\"") + '"';
        return "SET " + scope + " SESSION AUTHORIZATION DEFAULT; SET " + scope + " role TO " + role;
    }

    /** Sets it for a session of MariaDB, which has no role for one transaction. */
    void set(Connection connection) throws SQLException {
        String role = name != null
                ? name
                : text(
                        connection,
                        "SELECT role_name FROM information_schema.applicable_roles WHERE is_default = 'YES'");
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET ROLE " + (role.isEmpty() ? "NONE" : "`" + role.replace("`", "``") + "`"));
        }
    }

    private static String text(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            String text = row.next() ? row.getString(1) : null;
            return text == null ? "" : text;
        }
    }
}
