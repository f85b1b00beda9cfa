package io.murmuration.consul.internal.kv;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consul.internal.call.Body;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.catalog.ConsulKeys;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one read of a selection has found. Several requests may share it. For the port's thread. */
final class Found {
    final Selection selection;
    final List<KeyValue> entries = new ArrayList<>();

    /** The keys that have held flags for the selection, by the key that they are for. */
    final Map<Bytes, KeyValue> flags = new HashMap<>();

    /** Of the store; -1 before the first page. */
    long revision = -1;

    private @Nullable Body json;

    Found(Selection selection) {
        this.selection = selection;
    }

    static Bytes encode(long flags) {
        return Bytes.of(Long.toUnsignedString(flags));
    }

    /** Returns the flags of an entry. A write that did not set them has reset them. */
    long flagsOf(KeyValue entry) {
        KeyValue kept = flags.get(entry.key());
        return kept == null || kept.modRevision() != entry.modRevision()
                ? 0
                : Long.parseUnsignedLong(kept.value().utf8());
    }

    long newest() {
        return entries.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
    }

    private String keyOf(KeyValue entry) {
        return ConsulKeys.after(selection.root(), entry.key()).utf8();
    }

    Body json() {
        if (json == null) {
            json = Body.array(entries.stream().map(this::json).toList(), false);
        }
        return json;
    }

    private byte[] json(KeyValue entry) {
        return Json.write(Json.object()
                .put("LockIndex", 0)
                .put("Key", keyOf(entry))
                .put("Flags", new BigInteger(Long.toUnsignedString(flagsOf(entry))))
                .put(
                        "Value",
                        entry.value().isEmpty()
                                ? null
                                : Base64.getEncoder()
                                        .encodeToString(entry.value().toArray()))
                .put("CreateIndex", entry.createRevision())
                .put("ModifyIndex", entry.modRevision()));
    }

    /** Returns the keys, each up to the first separator behind the prefix. */
    Set<String> keys(String separator) {
        int prefix = selection.key().utf8().length();
        Set<String> keys = new LinkedHashSet<>();
        for (KeyValue entry : entries) {
            String key = keyOf(entry);
            int at = separator.isEmpty() ? -1 : key.indexOf(separator, prefix);
            keys.add(at < 0 ? key : key.substring(0, at + separator.length()));
        }
        return keys;
    }
}
