package io.murmuration.consul.internal.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields of a JSON object, read as Consul reads them: the case of a name and its underscores do
 * not count, and null stands for a missing field. A value of another type is refused.
 */
public final class Fields {
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private final Map<String, JsonNode> values = new LinkedHashMap<>();

    /** The fields that have not been read yet, with their names as the client wrote them. */
    private final Map<String, String> unread = new LinkedHashMap<>();

    private final Set<String> nulls = new HashSet<>();

    public Fields(JsonNode object) {
        Refusal.require(object.isObject(), "Request decode failed: a JSON object is expected");
        object.fieldNames().forEachRemaining(name -> {
            if (!object.get(name).isNull()) {
                values.put(plain(name), object.get(name));
                unread.put(plain(name), name);
            } else {
                nulls.add(plain(name));
            }
        });
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private JsonNode value(String name, Predicate<JsonNode> fits, String type) {
        unread.remove(plain(name));
        JsonNode value = values.getOrDefault(plain(name), MissingNode.getInstance());
        Refusal.require(
                value.isMissingNode() || fits.test(value), "Request decode failed: " + name + " must be " + type);
        return value;
    }

    /** Returns a text. As in Consul, half of a surrogate pair becomes the replacement character. */
    public String text(String name) {
        return LONE_SURROGATE
                .matcher(value(name, JsonNode::isTextual, "a string").asText())
                .replaceAll("\uFFFD");
    }

    /** Returns a text of at most so many characters. */
    public String text(String name, int most) {
        String text = text(name);
        Refusal.require(text.length() <= most, name + " has " + text.length() + " characters, the limit is " + most);
        return text;
    }

    public int number(String name) {
        return value(name, JsonNode::isInt, "a whole number").asInt();
    }

    /** Returns an unsigned number of 64 bits. */
    public long unsigned(String name) {
        Predicate<JsonNode> fits = json -> json.isIntegralNumber()
                && json.bigIntegerValue().signum() >= 0
                && json.bigIntegerValue().bitLength() <= Long.SIZE;
        return value(name, fits, "an unsigned number of 64 bits")
                .bigIntegerValue()
                .longValue();
    }

    public boolean isTrue(String name) {
        return value(name, JsonNode::isBoolean, "true or false").asBoolean();
    }

    /** Returns a duration that is written as Go does, or in nanoseconds; zero if there is none. */
    public Duration duration(String name) {
        JsonNode value = value(name, json -> json.isTextual() || json.canConvertToLong(), "a duration");
        if (!value.isTextual()) {
            return Duration.ofNanos(value.asLong());
        }
        return GoDuration.parse(value.asText())
                .orElseThrow(() -> new Refusal(
                        400,
                        "Request decode failed: " + name + " has the invalid duration "
                                + Refusal.quoted(value.asText())));
    }

    /** Returns an array; a missing one has no elements. */
    public JsonNode array(String name) {
        return value(name, JsonNode::isArray, "an array");
    }

    /** Returns an object; a missing one has no fields. */
    public JsonNode object(String name) {
        return value(name, JsonNode::isObject, "an object");
    }

    public List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        for (JsonNode text : array(name)) {
            Refusal.require(text.isTextual() || text.isNull(), "Request decode failed: " + name + " must have strings");
            texts.add(text.asText(""));
        }
        return texts;
    }

    public Map<String, String> textsByName(String name) {
        Map<String, String> texts = new TreeMap<>();
        JsonNode object = object(name);
        object.fieldNames().forEachRemaining(key -> {
            JsonNode text = object.get(key);
            Refusal.require(text.isTextual() || text.isNull(), "Request decode failed: " + name + " must have strings");
            texts.put(key, text.asText(""));
        });
        return texts;
    }

    /** Returns whether a field is there and not null, even if it is empty. */
    public boolean isGiven(String name) {
        return values.containsKey(plain(name));
    }

    /** Returns whether a field is there, even if it is null. */
    public boolean isNamed(String name) {
        return isGiven(name) || nulls.contains(plain(name));
    }

    /** Returns whether one of these fields says something. */
    public boolean has(String... names) {
        return Stream.of(names).anyMatch(name -> !isEmpty(values.getOrDefault(plain(name), MissingNode.getInstance())));
    }

    /** Returns whether a field that nobody has read says something. */
    public boolean hasUnread() {
        return has(unread.values().toArray(String[]::new));
    }

    /** Returns whether a value is what clients send for a field that they do not use. */
    public static boolean isEmpty(JsonNode value) {
        for (JsonNode part : value) {
            if (value.isArray() || !isEmpty(part)) {
                return false;
            }
        }
        return value.isTextual() ? value.asText().isEmpty() : value.asDouble() == 0;
    }

    /** Refuses the fields that say something and were not read, except for these. */
    public void refuseUnread(String... ignored) {
        Stream.of(ignored).forEach(name -> unread.remove(plain(name)));
        unread.values()
                .forEach(name ->
                        Refusal.require(!has(name), "Request decode failed: unknown field " + Refusal.quoted(name)));
    }
}
