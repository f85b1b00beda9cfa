package io.murmuration.consensus.config;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.ConfigOrigin;
import io.murmuration.consensus.api.ConfigVersion;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.machine.KeyStore;
import java.time.Instant;
import java.util.List;

/**
 * Byte format of the commands and queries for configuration documents. Errors are those of
 * {@link StoreFormat}.
 */
public final class ConfigCodec {

    public static final int PUBLISH = 9;
    public static final int HISTORY = 9;

    private static final int SET = 1;
    private static final int REMOVE = 2;
    private static final int RESTORE = 3;

    private ConfigCodec() {}

    /** Returns the command. Decode its response with {@link #decodePublished}. */
    public static byte[] encode(Publication publication) {
        return encode(publication, List.of());
    }

    /** Does the same for a publication that is refused if one of these documents exists. */
    public static byte[] encode(Publication publication, List<String> absent) {
        ConfigValidation.check(publication);
        return StoreFormat.encode(PUBLISH, out -> {
            out.key(Bytes.of(publication.who()))
                    .u1(publication.keep())
                    .u1(publication.edits().size());
            publication.edits().forEach(edit -> write(edit, out));
            if (!absent.isEmpty()) {
                out.i4(absent.size());
                absent.forEach(name -> out.key(Bytes.of(name)));
            }
        });
    }

    private static void write(ConfigEdit edit, Output out) {
        int kind = edit instanceof ConfigEdit.Set ? SET : edit instanceof ConfigEdit.Remove ? REMOVE : RESTORE;
        out.u1(kind).key(Bytes.of(edit.name())).i8(edit.expected());
        if (edit instanceof ConfigEdit.Set set) {
            out.value(set.content());
        } else if (edit instanceof ConfigEdit.Restore restore) {
            out.i8(restore.version());
        }
    }

    /** Reads and validates what follows the kind and format of the command. */
    static Publication readPublication(Input input) {
        String who = input.name();
        int keep = input.u1();
        List<ConfigEdit> edits = input.list(input.u1(), ConfigCodec::edit);
        Publication publication = new Publication(edits, who, keep);
        ConfigValidation.check(publication);
        return publication;
    }

    /** Reads the rest of the command: the documents that must not exist. */
    static List<String> readAbsent(Input input) {
        List<String> absent = List.of();
        if (input.hasMore()) {
            absent = input.list(input.count(2 * ConfigValidation.EDITS, "absent documents"), Input::name);
            Input.check(!absent.isEmpty(), "the list of absent documents is empty");
            absent.forEach(ConfigValidation::checkName);
        }
        input.end();
        return absent;
    }

    private static ConfigEdit edit(Input input) {
        int kind = input.u1();
        String name = input.name();
        long expected = input.i8();
        return switch (kind) {
            case SET -> new ConfigEdit.Set(name, expected, input.value());
            case REMOVE -> new ConfigEdit.Remove(name, expected);
            case RESTORE -> new ConfigEdit.Restore(name, expected, input.i8());
            default -> throw CoordinationException.refused(Reason.MALFORMED, "unknown kind of edit: " + kind);
        };
    }

    public static Published decodePublished(byte[] answer) {
        return StoreFormat.decode(
                answer,
                input ->
                        new Published(input.i8(), input.list(input.count(ConfigValidation.EDITS, "edits"), Input::i8)));
    }

    /**
     * Returns the query for the kept versions of a document. Decode its response with
     * {@link #decodeHistory}.
     */
    public static byte[] encodeHistory(String name) {
        ConfigValidation.checkName(name);
        return StoreFormat.encode(HISTORY, out -> out.key(Bytes.of(name)));
    }

    /** Reads the query that {@link #encodeHistory} made. */
    public static StoreQuery readHistory(Input query, KeyStore keys) {
        String name = query.name();
        query.end();
        ConfigValidation.checkName(name);
        KeyRange document = KeyRange.single(ConfigKeys.document(name));
        return new StoreQuery(() -> new RequiredRights("get versions").read(document), out -> {
            List<ConfigVersion> versions = ConfigPublisher.history(keys, name);
            out.i4(versions.size());
            versions.forEach(version -> write(version, out));
        });
    }

    private static void write(ConfigVersion version, Output out) {
        ConfigOrigin origin = version.origin();
        out.i8(version.version())
                .i8(origin.revision())
                .i8(origin.when().toEpochMilli())
                .i8(origin.restoredFrom())
                .key(Bytes.of(origin.who()))
                .flag(version.removed())
                .i4(version.sizeBytes());
    }

    /** Returns the kept versions, the oldest first. */
    public static List<ConfigVersion> decodeHistory(byte[] answer) {
        return StoreFormat.decode(answer, input -> {
            input.i8();
            return input.list(input.count(ConfigValidation.KEPT, "versions"), ConfigCodec::version);
        });
    }

    private static ConfigVersion version(Input input) {
        long version = input.i8();
        long revision = input.i8();
        Instant when = Instant.ofEpochMilli(input.i8());
        long restoredFrom = input.i8();
        ConfigOrigin origin = new ConfigOrigin(input.name(), when, revision, restoredFrom);
        boolean removed = input.flag();
        return new ConfigVersion(version, origin, removed, input.i4());
    }
}
