package io.murmuration.consul.internal.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.consul.Beside;
import io.murmuration.consensus.consul.ConsulEntry;
import io.murmuration.consul.internal.call.Answer;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one read of a selection has found. Several requests may share it. For the port's thread. */
final class Found {
    final Selection selection;
    final List<KeyValue> entries = new ArrayList<>();

    /** The keys {@link Beside} the entries. */
    final Map<Bytes, KeyValue> beside = new HashMap<>();

    /** Of the store; -1 before the first page. */
    long revision = -1;

    private @Nullable Body json;
    private @Nullable Function<String, Answer> answers;

    Found(Selection selection) {
        this.selection = selection;
    }

    ConsulEntry whole(KeyValue entry) {
        Bytes key = ConsulKeys.after(selection.root(), entry.key());
        return beside.isEmpty()
                ? ConsulEntry.of(key, entry, null, null)
                : ConsulEntry.of(key, entry, beside.get(Beside.FLAGS.of(key)), beside.get(Beside.LOCK.of(key)));
    }

    long newest() {
        return entries.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
    }

    private String keyOf(KeyValue entry) {
        return ConsulKeys.after(selection.root(), entry.key()).utf8();
    }

    Body json() {
        if (json == null) {
            json = Body.array(
                    entries.stream()
                            .map(entry -> Json.write(json(whole(entry))))
                            .toList(),
                    false);
        }
        return json;
    }

    /** Returns what the first request has made of the entries. */
    Function<String, Answer> answers(Function<List<KeyValue>, Function<String, Answer>> make) {
        if (answers == null) {
            answers = make.apply(entries);
        }
        return answers;
    }

    static ObjectNode json(ConsulEntry entry) {
        ObjectNode json = Json.object()
                .put("LockIndex", entry.lockIndex())
                .put("Key", entry.key().utf8())
                .put("Flags", new BigInteger(Long.toUnsignedString(entry.flags())))
                .put(
                        "Value",
                        entry.value().isEmpty()
                                ? null
                                : Base64.getEncoder()
                                        .encodeToString(entry.value().toArray()));
        if (!entry.session().isEmpty()) {
            json.put("Session", entry.session());
        }
        return json.put("CreateIndex", entry.createIndex()).put("ModifyIndex", entry.modifyIndex());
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
