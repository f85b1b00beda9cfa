package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;

/**
 * Reads JSON into a tree, and writes it again without a change. Jackson's own trees give numbers
 * other digits, and keep only one value of a name that an object has twice.
 */
final class ExactTrees {

    /** A number, true, false or null, as it was written. */
    private record Literal(String text) {}

    /** Jackson writes a name twice if both the id of a subtype and a field have it. */
    private record Twice(JsonNode first, JsonNode second) {}

    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private ExactTrees() {}

    static JsonNode read(byte[] json) throws IOException {
        try (JsonParser in = JSON.createParser(json)) {
            in.nextToken();
            return read(in);
        }
    }

    private static JsonNode read(JsonParser in) throws IOException {
        if (in.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = NODES.objectNode();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                in.nextToken();
                JsonNode value = read(in);
                JsonNode first = object.get(name);
                if (first != null && value.isContainerNode()) {
                    // It would hide the unknown fields within it.
                    throw new IOException("an object has the name of the id of a subtype");
                }
                object.set(name, first == null ? value : new POJONode(new Twice(first, value)));
            }
            return object;
        } else if (in.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = NODES.arrayNode();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                array.add(read(in));
            }
            return array;
        }
        return in.hasToken(JsonToken.VALUE_STRING)
                ? NODES.textNode(in.getText())
                : new POJONode(new Literal(in.getText()));
    }

    static byte[] write(JsonNode tree) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(json)) {
            write(tree, out);
        }
        return json.toByteArray();
    }

    private static void write(JsonNode node, JsonGenerator out) throws IOException {
        if (node.isObject()) {
            out.writeStartObject();
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                writeField(field.getKey(), field.getValue(), out);
            }
            out.writeEndObject();
        } else if (node.isArray()) {
            out.writeStartArray();
            for (JsonNode each : node) {
                write(each, out);
            }
            out.writeEndArray();
        } else if (node instanceof POJONode other && other.getPojo() instanceof Literal literal) {
            out.writeRawValue(literal.text());
        } else {
            out.writeString(node.textValue());
        }
    }

    private static void writeField(String name, JsonNode value, JsonGenerator out) throws IOException {
        if (value instanceof POJONode other && other.getPojo() instanceof Twice twice) {
            writeField(name, twice.first(), out);
            writeField(name, twice.second(), out);
        } else {
            out.writeFieldName(name);
            write(value, out);
        }
    }
}
