package io.murmuration.arbiter.jdbc;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Gives a node the database that {@code murmuration.consensus.arbiter.url = datasource} means. */
public final class ArbiterDataSource {

    private static final class Given implements Extension {
        private volatile @Nullable DataSource source;
    }

    private static final ExtensionId<Given> ID = new ExtensionId<>() {
        @Override
        public Given createExtension(ActorSystem<?> system) {
            return new Given();
        }
    };

    private ArbiterDataSource() {}

    /**
     * Sets the data source of a node, before or after its start. Until then, the node behaves as
     * if the database were away. Any thread may call this.
     *
     * <p>The node keeps two connections for itself, one for its record and one for backups. It uses
     * them on its own threads, outside the application's transactions. Close the data source only
     * after the node has stopped.
     */
    public static void set(ActorSystem<?> system, DataSource source) {
        ID.apply(system).source = source;
    }

    static Connection connect(ActorSystem<?> system) throws SQLException {
        DataSource source = ID.apply(system).source;
        if (source == null) {
            throw new Database.Refusal("the application has not called ArbiterDataSource.set yet");
        }
        return source.getConnection();
    }

    /** Returns the settings of the pool, if that is HikariCP. */
    static Schema.Pool settingsOfPool(ActorSystem<?> system) {
        DataSource source = ID.apply(system).source;
        if (source == null) {
            return Schema.Pool.UNKNOWN;
        }
        try {
            // The application brings the pool.
            Class<?> hikari = Class.forName(
                    "com.zaxxer.hikari.HikariDataSource",
                    false,
                    system.dynamicAccess().classLoader());
            Object pool = source.unwrap(hikari);
            return new Schema.Pool(
                    text(pool, hikari.getMethod("getSchema")),
                    text(pool, hikari.getMethod("getCatalog")),
                    text(pool, hikari.getMethod("getConnectionInitSql")));
        } catch (ReflectiveOperationException | SQLException | RuntimeException anotherPool) {
            return Schema.Pool.UNKNOWN;
        }
    }

    private static String text(Object pool, Method getter) throws ReflectiveOperationException {
        return getter.invoke(pool) instanceof String text ? text : "";
    }
}
