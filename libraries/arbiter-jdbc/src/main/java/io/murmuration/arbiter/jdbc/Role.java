package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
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

    /** Returns null for a database whose roles are left alone. */
    static @Nullable Role of(Connection connection) throws SQLException {
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            return new Role(text(connection, "SELECT NULLIF(current_setting('role'), 'none')"));
        }
        boolean isMariaDb = Dialect.of(connection) == Dialect.MARIADB
                && connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        return isMariaDb ? new Role(text(connection, "SELECT CURRENT_ROLE()")) : null;
    }

    void set(Connection connection) throws SQLException {
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            try (PreparedStatement statement = connection.prepareStatement("SELECT set_config('role', ?, false)")) {
                statement.setString(1, "".equals(name) ? "none" : name);
                statement.execute();
            }
            return;
        }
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
