package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.job.JobHistory;

/** The queries for keys, and for the status of the store. */
final class Queries {

    private Queries() {}

    static StoreQuery range(Input in, KeySpace keys, Sight sight) {
        Op.Range search = in.search();
        in.end();
        TxnValidation.check(search);
        return new StoreQuery(() -> new RequiredRights("get").read(JobHistory.rightsTo(search.range())), out -> {
            Search.checkKept(search.revision(), keys);
            Search.write(search, KeyView.of(keys, sight), Limits.ANSWER_BYTES, out);
        });
    }

    static StoreQuery children(Input in, KeySpace keys, Sight sight) {
        long revision = in.i8();
        Bytes path = in.key();
        in.end();
        TxnValidation.checkRevision(revision);
        return new StoreQuery(() -> new RequiredRights("get children").read(ChildSearch.below(path)), out -> {
            Search.checkKept(revision, keys);
            ChildSearch.write(keys, revision == 0 ? KeySpace.NOW : revision, path, sight, out);
        });
    }

    /** @param full whether the response has the counters, which older nodes cannot read */
    static StoreQuery status(Input in, boolean full, KeySpace keys) {
        in.end();
        return new StoreQuery(() -> new RequiredRights("get status"), out -> {
            out.i8(keys.compactedBelow())
                    .i8(keys.liveKeys())
                    .i8(keys.liveBytes())
                    .i8(keys.bounds().quotaBytes())
                    .i8(keys.historyBytes())
                    .i8(keys.bounds().historyBytes())
                    .i8(keys.hash());
            if (full) {
                out.i8(keys.counters()).i8(keys.counterBytes());
            }
        });
    }

    static StoreQuery sessionKeys(Input in, KeySpace keys) {
        long session = in.i8();
        in.end();
        return new StoreQuery(
                () -> new RequiredRights("get keys of a session").session(session),
                out -> write(keys.boundTo(session), out));
    }

    static StoreQuery sessionKeysAfter(Input in, KeySpace keys) {
        long session = in.i8();
        Bytes after = in.key();
        in.end();
        return new StoreQuery(
                () -> new RequiredRights("get keys of a session").session(session),
                out -> write(
                        keys.boundTo(session).tailSet(after).stream()
                                .filter(key -> !key.equals(after))
                                .toList(),
                        out));
    }

    private static void write(Iterable<Bytes> bound, Output out) {
        int head = out.size();
        out.flag(false).i4(0);
        int entries = 0;
        for (Bytes key : bound) {
            if (!VisibleKeys.isVisible(key)) {
                continue;
            }
            if (entries == Limits.ENTRIES || out.size() + 2 + key.size() > Limits.ANSWER_BYTES) {
                out.setU1(head, 1);
                break;
            }
            out.key(key);
            entries++;
        }
        out.setI4(head + 1, entries);
    }
}
