package io.murmuration.benchmarks.peers.akka;

import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.entities.Echo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Persists an event for each ping. That is the faster of Akka's two ways, since the journal writes
 * the events of many entities in one transaction.
 */
final class PersistentEcho extends EventSourcedBehavior<Echo.Command, Echo.Saved, Long> {

    private static final String SCHEMA = "murmuration_benchmark";

    private final Echo echo;

    PersistentEcho(String id, Echo echo) {
        super(PersistenceId.of("entities", id));
        this.echo = echo;
    }

    static Config settings(String url) {
        return ConfigFactory.parseMap(Map.of(
                "akka.persistence.journal.plugin", "jdbc-journal",
                "jdbc-journal.slick.profile", "slick.jdbc.PostgresProfile$",
                "jdbc-journal.slick.db.driver", "org.postgresql.Driver",
                "jdbc-journal.slick.db.url", url + (url.contains("?") ? "&" : "?") + "currentSchema=" + SCHEMA));
    }

    /** Makes an empty journal, and refuses a server that does not sync. */
    static void prepare(String url) throws IOException, SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                InputStream tables =
                        PersistentEcho.class.getResourceAsStream("/schema/postgres/postgres-create-schema.sql")) {
            for (String setting : List.of("fsync", "synchronous_commit")) {
                try (ResultSet value = statement.executeQuery("SHOW " + setting)) {
                    if (!value.next() || value.getString(1).equals("off")) {
                        throw new SQLException("PostgreSQL runs with " + setting + " = off");
                    }
                }
            }
            statement.execute("DROP SCHEMA IF EXISTS " + SCHEMA + " CASCADE; CREATE SCHEMA " + SCHEMA);
            connection.setSchema(SCHEMA);
            statement.execute(new String(Objects.requireNonNull(tables).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("public.", "")
                    .replace("CONCURRENTLY ", ""));
        }
    }

    @Override
    public Long emptyState() {
        return 0L;
    }

    @Override
    public CommandHandler<Echo.Command, Echo.Saved, Long> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Echo.Ping.class,
                        (count, ping) -> Effect()
                                .persist(new Echo.Saved(ping.text(), count + 1))
                                .thenReply(ping.replyTo(), saved -> echo.answer(ping)))
                .build();
    }

    @Override
    public EventHandler<Long, Echo.Saved> eventHandler() {
        return (count, saved) -> saved.count();
    }
}
