package io.murmuration.consensus.config;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.machine.Reserve;
import java.time.Instant;
import java.util.List;

/**
 * Publishes configuration: makes the changes that {@link ConfigPublisher} computes.
 *
 * @param absent documents that must not exist
 */
public record PublishCommand(Publication publication, List<String> absent, KeyStore keys) implements StoreCommand {

    public PublishCommand(Input in, KeyStore keys) {
        this(ConfigCodec.readPublication(in), ConfigCodec.readAbsent(in), keys);
    }

    @Override
    public int level() {
        return absent.isEmpty() ? FeatureLevel.LOCKS : FeatureLevel.ABSENT_DOCUMENTS;
    }

    @Override
    public RequiredRights needs() {
        RequiredRights needs = new RequiredRights("publish configuration");
        publication.edits().forEach(edit -> needs.write(KeyRange.single(ConfigKeys.document(edit.name()))));
        absent.forEach(name -> needs.read(KeyRange.single(ConfigKeys.document(name))));
        return needs;
    }

    @Override
    public Growth growth(boolean overfull) {
        ConfigChanges planned = plan(0);
        if (planned.mayOverfill()) {
            return Growth.NONE; // a full store accepts it too
        }
        Room room = room(planned);
        return Growth.of(room.keys * Growth.OVERHEAD_BYTES + room.bytes, Reserve.CONFIGURATION);
    }

    @Override
    public void apply(Applied at, Output answer) {
        ConfigChanges planned = plan(at.wallMillis());
        if (!planned.mayOverfill()) {
            Room room = room(planned);
            keys.reserve(room.keys, room.bytes);
        }
        for (ConfigChanges.Change change : planned.changes()) {
            Bytes value = change.value();
            if (value != null) {
                keys.put(change.key(), value, 0);
            } else {
                keys.delete(change.key());
            }
        }
        answer.i4(planned.versions().size());
        planned.versions().forEach(answer::i8);
    }

    private ConfigChanges plan(long wallMillis) {
        for (String name : absent) {
            if (keys.get(ConfigKeys.document(name)) != null) {
                throw CoordinationException.refused(
                        Reason.STALE_VERSION, "document '" + name + "' was created meanwhile: try again");
            }
        }
        return ConfigPublisher.plan(keys, publication, Instant.ofEpochMilli(wallMillis), keys.revision() + 1);
    }

    /** By how much the store grows. */
    private record Room(int keys, long bytes) {}

    private Room room(ConfigChanges planned) {
        int more = 0;
        long bytes = 0;
        for (ConfigChanges.Change change : planned.changes()) {
            Bytes value = change.value();
            if (value != null) {
                more++;
                bytes += change.key().size() + value.size();
            }
            KeyValue before = keys.get(change.key());
            if (before != null) {
                more--;
                bytes -= before.key().size() + before.value().size();
            }
        }
        return new Room(more, bytes);
    }
}
