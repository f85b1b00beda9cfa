package io.murmuration.arbiter.jdbc;

import akka.actor.typed.ActorSystem;
import akka.annotation.InternalApi;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.ArbiterProvider;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Opens the arbiter of a JDBC URL, or of the application's data source. */
@InternalApi
public final class JdbcProvider implements ArbiterProvider {

    private static final String POSTGRESQL = "jdbc:postgresql:";

    /** PostgreSQL's driver writes other URLs to its own log, with their password. */
    private static final Pattern OF_POSTGRESQL =
            Pattern.compile(POSTGRESQL + "(//[A-Za-z0-9._:,\\[\\]-]*/)?[^/?;=@]*(\\?.*)?");

    private static final Pattern WITH_HOSTS =
            Pattern.compile("(jdbc:(?:postgresql|mariadb|mysql)://)([\\w.:\\[\\]-]+,[\\w.:,\\[\\]-]+)(/.*)");

    @Override
    public boolean accepts(String url) {
        return url.startsWith("jdbc:") || url.equals(Arbiters.DATA_SOURCE);
    }

    @Override
    public Arbiter open(String url, String schema, ActorSystem<?> system) {
        if (!url.equals(Arbiters.DATA_SOURCE)) {
            return open(url);
        }
        return new JdbcArbiter(new Database(
                url,
                Connector.atDataSource(() -> ArbiterDataSource.connect(system)),
                new Schema(schema, () -> ArbiterDataSource.settingsOfPool(system))));
    }

    static Arbiter open(String url) {
        if (url.startsWith(POSTGRESQL) && !OF_POSTGRESQL.matcher(url).matches()) {
            throw new IllegalArgumentException("the arbiter " + Arbiters.shown(url) + " has an invalid URL: write "
                    + POSTGRESQL + "//HOST:PORT/DATABASE?user=NAME&password=SECRET");
        }
        Driver driver = driverOf(url);
        List<Connector.Source> hosts = ofEachHost(url).stream()
                .<Connector.Source>map(one -> () -> connect(driver, one))
                .toList();
        return new JdbcArbiter(new Database(url, Connector.atHosts(hosts)));
    }

    /** Returns a URL for each host of a plain list. In other forms, the driver chooses the host. */
    static List<String> ofEachHost(String url) {
        Matcher parts = WITH_HOSTS.matcher(url);
        return parts.matches()
                ? Stream.of(parts.group(2).split(","))
                        .map(host -> parts.group(1) + host + parts.group(3))
                        .toList()
                : List.of(url);
    }

    /** DriverManager would know only the drivers that the first thread to use it could see. */
    private static Driver driverOf(String url) {
        for (Driver driver : ServiceLoader.load(Driver.class, JdbcProvider.class.getClassLoader())) {
            try {
                if (driver.acceptsURL(url)) {
                    return driver;
                }
            } catch (SQLException invalid) {
                throw new IllegalArgumentException("the arbiter " + Arbiters.shown(url) + " has an invalid URL: "
                        + new Secrets(url).text(invalid));
            }
        }
        throw new IllegalArgumentException("no JDBC driver accepts the URL of the arbiter " + Arbiters.shown(url)
                + ": correct it, or add the driver, such as org.postgresql:postgresql or"
                + " org.mariadb.jdbc:mariadb-java-client");
    }

    /** JDBC has no limit of time for one login. The drivers' own have different units. */
    private static Connection connect(Driver driver, String url) throws SQLException {
        Properties limits = new Properties();
        boolean inSeconds = url.startsWith(POSTGRESQL);
        if (inSeconds || url.startsWith("jdbc:mariadb:") || url.startsWith("jdbc:mysql:")) {
            String limit = String.valueOf(Database.RECORD_SECONDS * (inSeconds ? 1 : 1000));
            limits.setProperty("connectTimeout", limit);
            limits.setProperty("socketTimeout", limit);
        }
        if (inSeconds) {
            // A statement fails only after its cancellation has waited so long for a lost host.
            limits.setProperty("cancelSignalTimeout", "2");
        }
        return driver.connect(url, limits);
    }
}
