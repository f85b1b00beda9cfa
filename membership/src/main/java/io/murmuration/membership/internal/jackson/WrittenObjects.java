package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Notes which Java object each object of the JSON stands for, and can add fields to them. */
final class WrittenObjects extends JsonGeneratorDelegate {

    /** A field with the text of its value. */
    record Field(String name, String json) {

        /** Reads the value at which the parser is. Jackson's own copy would change numbers. */
        static Field read(String name, JsonParser in) throws IOException {
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            try (JsonGenerator out = JSON.createGenerator(json)) {
                for (JsonToken token = in.currentToken(); token != null; ) {
                    if (token.isNumeric()) {
                        out.writeNumber(in.getText());
                    } else {
                        out.copyCurrentEvent(in);
                    }
                    token = out.getOutputContext().inRoot() ? null : in.nextToken();
                }
            }
            return new Field(name, json.toString(StandardCharsets.UTF_8));
        }

        boolean isNull() {
            return json.equals("null");
        }
    }

    /** An object of the JSON. */
    static final class Place {

        final int index;
        final boolean isRoot;

        /** The nearest object around it, and the field of that in which it is. */
        private final @Nullable Place owner;

        private final @Nullable String name;

        /** Null if its serializer does not tell. */
        @Nullable
        Object value;

        Place(int index, JsonStreamContext around, @Nullable Place open) {
            this.index = index;
            isRoot = around.inRoot();
            owner = open;
            JsonStreamContext field = around;
            while (field.inArray()) {
                field = field.getParent();
            }
            name = field.getCurrentName();
        }

        /** The position in a list does not count. */
        boolean hasSamePath(Place other) {
            if (owner == null || other.owner == null) {
                return owner == null && other.owner == null;
            }
            return Objects.equals(name, other.name) && owner.hasSamePath(other.owner);
        }
    }

    private static final JsonFactory JSON = new JsonFactory();

    private final List<List<Field>> added;
    private final List<Place> places = new ArrayList<>();
    private final Deque<Place> open = new ArrayDeque<>();

    private WrittenObjects(OutputStream to, List<List<Field>> added) throws IOException {
        super(JsonPayloads.generator(to), false);
        this.added = added;
    }

    /** Returns the objects in the order in which they begin. */
    static List<Place> placesIn(Object state) throws IOException {
        try (WrittenObjects objects = new WrittenObjects(OutputStream.nullOutputStream(), List.of())) {
            JsonPayloads.write(state, objects);
            return objects.places;
        }
    }

    /** @param added the fields for each object, in that order */
    static byte[] write(Object state, List<List<Field>> added) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try (WrittenObjects objects = new WrittenObjects(json, added)) {
            JsonPayloads.write(state, objects);
        }
        return json.toByteArray();
    }

    private void begun() {
        Place place = new Place(places.size(), getOutputContext().getParent(), open.peek());
        places.add(place);
        open.push(place);
    }

    @Override
    public void writeStartObject() throws IOException {
        super.writeStartObject();
        begun();
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
        super.writeStartObject(value);
        begun();
    }

    @Override
    public void writeStartObject(Object value, int size) throws IOException {
        super.writeStartObject(value, size);
        begun();
    }

    @Override
    public void writeEndObject() throws IOException {
        Place place = open.pop();
        place.value = getOutputContext().getCurrentValue();
        for (Field each : place.index < added.size() ? added.get(place.index) : List.<Field>of()) {
            writeFieldName(each.name());
            writeRawValue(each.json());
        }
        super.writeEndObject();
    }
}
