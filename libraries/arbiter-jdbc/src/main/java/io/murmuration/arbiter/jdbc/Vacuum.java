package io.murmuration.arbiter.jdbc;

import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Has PostgreSQL reuse the space of deleted chunks now, if this user may vacuum. Otherwise its
 * autovacuum does that later, as MariaDB's purge does within moments.
 */
final class Vacuum {

    private static final int MAPS_SECONDS = 2;

    /** Two rounds of autovacuum create all maps. A server may also have it turned off. */
    private static final int MOST_FILLS = 4;

    private static final String MAPS = "VACUUM (SKIP_LOCKED, TRUNCATE false) murmuration_chunks";

    /** A vacuum without such a right only warns. Servers before 17 refuse the word MAINTAIN. */
    private static final String HAS_RIGHT = "pg_has_role(relowner, 'USAGE')"
            + " OR pg_has_role((SELECT datdba FROM pg_database WHERE datname = current_database()), 'USAGE')"
            + " OR CASE WHEN current_setting('server_version_num')::int >= 170000"
            + " THEN has_table_privilege(oid, 'MAINTAIN') END";

    private static final String LACKS_MAPS =
            "0 IN (pg_relation_size(oid, 'vm'), pg_relation_size(reltoastrelid, 'vm'))";

    private static final String LACKS_INDEX_MAPS = "EXISTS (SELECT FROM pg_index"
            + " WHERE indrelid IN (pg_class.oid, reltoastrelid) AND pg_relation_size(indexrelid, 'fsm') = 0)";

    private static final String AWAITS_VACUUM = "pg_stat_get_dead_tuples(oid) >= 600";

    /**
     * Fills a few pages of both indexes, with 1.3 MB in all, and undoes that. So many dead rows
     * also start autovacuum.
     */
    private static final String FILL = "DO $fill$ BEGIN"
            + " INSERT INTO murmuration_files (id, name, changed) VALUES ('@', '', 0);"
            + " INSERT INTO murmuration_chunks (id, place, content) SELECT '@', place,"
            + " (SELECT decode(string_agg(md5(n::text), ''), 'hex') FROM generate_series(1, 132) n)"
            + " FROM generate_series(1, 600) place;"
            + " RAISE EXCEPTION 'undone'; EXCEPTION WHEN raise_exception OR disk_full THEN END $fill$";

    private final Schema schema;
    private final AtomicInteger fills = new AtomicInteger();

    Vacuum(Schema schema) {
        this.schema = schema;
    }

    /** Returns why the space has to wait for autovacuum; empty if it does not. */
    Optional<String> run(Link link, int seconds) throws SQLException {
        return isPostgres(link) ? vacuum(link, "VACUUM murmuration_chunks", seconds) : Optional.empty();
    }

    /**
     * Creates the maps that a vacuum needs and cannot create on a full disk, if they are missing.
     * It waits for no lock, as it runs within a backup that may be the final one.
     */
    void prepare(Link link, boolean isInAHurry) throws SQLException {
        if (!isPostgres(link)) {
            return;
        }
        if (holds(link, LACKS_MAPS)) {
            vacuum(link, MAPS, MAPS_SECONDS);
        }
        // An index gets its map only when a vacuum finds a page that an earlier one has emptied.
        if (!isInAHurry && holds(link, LACKS_INDEX_MAPS)) {
            if (fills.get() < MOST_FILLS && !holds(link, AWAITS_VACUUM)) {
                fills.incrementAndGet();
                String fill = schema.qualify(FILL.replace("@", UUID.randomUUID().toString()));
                link.run(fill, Database.RECORD_SECONDS, (statement, hasRows) -> true);
                vacuum(link, MAPS, Database.RECORD_SECONDS);
            }
            // Such a page counts only after a later transaction.
            link.query("SELECT txid_current()", MAPS_SECONDS, row -> true);
            vacuum(link, MAPS, MAPS_SECONDS);
        }
    }

    private Optional<String> vacuum(Link link, String sql, int seconds) throws SQLException {
        Role former = link.role();
        try {
            if (!holds(link, HAS_RIGHT)) {
                // The role of a tenant may use the tables without owning them.
                link.actAs(Role.OF_LOGIN);
                if (!holds(link, HAS_RIGHT)) {
                    return Optional.of("this user may not vacuum murmuration_chunks: make it the owner of that table");
                }
            }
            return link.runAlone(schema.qualify(sql), seconds)
                    ? Optional.empty()
                    : Optional.of("a proxy lends the connection in a role that may not vacuum: use a JDBC URL");
        } finally {
            link.actAs(former);
        }
    }

    private static boolean isPostgres(Link link) throws SQLException {
        return Dialect.of(link.connection) == Dialect.POSTGRESQL;
    }

    /** Returns whether a condition holds for the table of the chunks. */
    private boolean holds(Link link, String condition) throws SQLException {
        String sql = "SELECT 1 FROM pg_class WHERE oid = ?::text::regclass AND (" + condition + ")";
        return !link.query(sql, Database.RECORD_SECONDS, row -> true, schema.qualify("murmuration_chunks"))
                .isEmpty();
    }
}
