package io.murmuration.arbiter.jdbc;

import java.sql.SQLException;
import java.util.UUID;

/**
 * Has PostgreSQL reuse the space of deleted chunks now, if this user may vacuum. Otherwise its
 * autovacuum does that later, as MariaDB's purge does within moments.
 */
final class Vacuum {

    private static final int MAPS_SECONDS = 2;

    private static final String MAPS = "VACUUM (SKIP_LOCKED, TRUNCATE false) murmuration_chunks";

    /** A vacuum without such a right only warns. Servers before 17 refuse the word MAINTAIN. */
    private static final String HAS_RIGHT = "SELECT 1 FROM pg_class, pg_database"
            + " WHERE pg_class.oid = ?::text::regclass AND datname = current_database()"
            + " AND (pg_has_role(relowner, 'USAGE') OR pg_has_role(datdba, 'USAGE')"
            + " OR CASE WHEN current_setting('server_version_num')::int >= 170000"
            + " THEN has_table_privilege(pg_class.oid, 'MAINTAIN') END)";

    private static final String LACKS_MAPS =
            " AND 0 IN (pg_relation_size(pg_class.oid, 'vm'), pg_relation_size(reltoastrelid, 'vm'))";

    private static final String LACKS_INDEX_MAPS = " AND EXISTS (SELECT FROM pg_index"
            + " WHERE indrelid IN (pg_class.oid, reltoastrelid) AND pg_relation_size(indexrelid, 'fsm') = 0)";

    /** Fills a few pages of both indexes, with 1.3 MB in all, and undoes that. */
    private static final String FILL = "DO $fill$ BEGIN"
            + " INSERT INTO murmuration_files (id, name, changed) VALUES ('@', '', 0);"
            + " INSERT INTO murmuration_chunks (id, place, content) SELECT '@', place,"
            + " (SELECT decode(string_agg(md5(n::text), ''), 'hex') FROM generate_series(1, 132) n)"
            + " FROM generate_series(1, 600) place;"
            + " RAISE EXCEPTION 'undone'; EXCEPTION WHEN raise_exception OR disk_full THEN END $fill$";

    private final Schema schema;
    private volatile boolean hasFilled;

    Vacuum(Schema schema) {
        this.schema = schema;
    }

    void run(Link link, int seconds) throws SQLException {
        if (mayRun(link, "")) {
            link.runAlone(schema.qualify("VACUUM murmuration_chunks"), seconds);
        }
    }

    /**
     * Creates the maps that a vacuum needs and cannot create on a full disk, if they are missing.
     * It waits for no lock, as it runs within a backup that may be the final one.
     */
    void prepare(Link link, boolean isInAHurry) throws SQLException {
        if (mayRun(link, LACKS_MAPS)) {
            link.runAlone(schema.qualify(MAPS), MAPS_SECONDS);
        }
        // An index gets its map only when a vacuum finds a page that an earlier one has emptied.
        if (!isInAHurry && mayRun(link, LACKS_INDEX_MAPS)) {
            if (!hasFilled) {
                String fill = schema.qualify(FILL.replace("@", UUID.randomUUID().toString()));
                hasFilled = true;
                link.run(fill, Database.RECORD_SECONDS, (statement, hasRows) -> true);
                link.runAlone(schema.qualify(MAPS), Database.RECORD_SECONDS);
            }
            // Such a page counts only after a later transaction.
            link.query("SELECT txid_current()", MAPS_SECONDS, row -> true);
            link.runAlone(schema.qualify(MAPS), MAPS_SECONDS);
        }
    }

    private boolean mayRun(Link link, String condition) throws SQLException {
        return Dialect.of(link.connection) == Dialect.POSTGRESQL
                && !link.query(
                                HAS_RIGHT + condition,
                                Database.RECORD_SECONDS,
                                row -> true,
                                schema.qualify("murmuration_chunks"))
                        .isEmpty();
    }
}
