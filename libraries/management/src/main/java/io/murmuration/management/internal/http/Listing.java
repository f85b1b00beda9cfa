package io.murmuration.management.internal.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consensus.api.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object with a list of any length. It is written element by element, while its keys are
 * read page by page, so that it is never in memory as a whole.
 *
 * @param pages the keys, of which the first page has been read; null if it needs none
 * @param content writes the fields of the object
 * @param isArray whether it is the list alone, of which {@code content} writes the elements
 */
record Listing(@Nullable Pages pages, Content content, boolean isArray) implements Reply {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /** Writes the fields of the object. */
    @FunctionalInterface
    interface Content {

        void write(JsonGenerator json) throws IOException, InterruptedException;
    }

    Listing(@Nullable Pages pages, Content content) {
        this(pages, content, false);
    }

    /** Returns an object with one list. */
    static <T> Listing of(String field, List<T> elements, Function<T, ObjectNode> form) {
        return new Listing(null, json -> {
            json.writeArrayFieldStart(field);
            for (T each : elements) {
                json.writeTree(form.apply(each));
            }
            json.writeEndArray();
        });
    }

    /**
     * Writes a list with an element for each entry.
     *
     * @param form of an element; empty if it is left out
     */
    static void array(JsonGenerator json, String field, Pages pages, Function<KeyValue, Optional<ObjectNode>> form)
            throws IOException, InterruptedException {
        json.writeArrayFieldStart(field);
        pages.forEach(entry -> {
            Optional<ObjectNode> next = form.apply(entry);
            if (next.isPresent()) {
                json.writeTree(next.get());
            }
        });
        json.writeEndArray();
    }

    /** Writes the object, and a line end. */
    void writeTo(OutputStream out) throws IOException, InterruptedException {
        write(
                json -> {
                    if (isArray) {
                        json.writeStartArray();
                        content.write(json);
                        json.writeEndArray();
                    } else {
                        json.writeStartObject();
                        content.write(json);
                        json.writeEndObject();
                    }
                    json.writeRaw('\n');
                },
                out);
    }

    /** Writes JSON without having it in memory as a whole. */
    static void write(Content content, OutputStream out) throws IOException, InterruptedException {
        // Not closed: after a failure, that would write what belongs behind it.
        JsonGenerator json = MAPPER.createGenerator(out);
        json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
        content.write(json);
        json.flush();
    }
}
