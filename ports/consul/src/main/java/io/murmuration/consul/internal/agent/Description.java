package io.murmuration.consul.internal.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.consul.internal.call.Fields;
import io.murmuration.consul.internal.call.Json;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.catalog.ServiceNames;
import io.murmuration.consul.internal.check.CheckDefinition;
import io.murmuration.services.api.ServiceDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * An instance as a client has registered it.
 *
 * @param id by which the client knows it
 * @param definition for the catalogue, without checks
 * @param more see {@link Details}
 */
public record Description(
        String id, ServiceDefinition definition, String address, JsonNode more, List<CheckDefinition> checks) {

    private static final int META_PAIRS = 64;
    private static final int META_VALUE = 512;
    private static final Pattern META_KEY = Pattern.compile("[\\w-]{1,128}");
    private static final int MOST_WEIGHT = 65_535;
    private static final int CATALOGUE_ID = 128;

    /** Reads the body of {@code agent/service/register}. */
    public static Description parse(Fields fields) {
        if (fields.has("Proxy", "Connect") || !Set.of("", "typical").contains(fields.text("Kind"))) {
            throw Refusal.unsupported("Connect, Consul's service mesh", "");
        }
        CheckDefinition.requireDefaultNamespace(fields);
        String name = fields.text("Name", CheckDefinition.NAME);
        Refusal.require(!name.isEmpty(), "Missing service name");
        String id = fields.text("ID", CheckDefinition.NAME);
        id = id.isEmpty() ? name : id;

        String address = fields.text("Address", CheckDefinition.NAME);
        Refusal.require(!Set.of("0.0.0.0", "::", "[::]").contains(address), "Invalid service address");
        ServiceDefinition definition;
        try {
            definition = new ServiceDefinition(
                    ServiceNames.inCatalogue(name),
                    escaped(id, "%"),
                    addressInCatalogue(address),
                    fields.number("Port"),
                    meta(fields),
                    List.of(),
                    fields.texts("Tags"));
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "Invalid service: " + e.getMessage());
        }
        Description description = new Description(id, definition, address, more(fields), checks(fields, id, name));
        fields.refuseUnread("Token", "Locality");
        return description;
    }

    /** Consul takes any text as an address, such as a URL or the path of a socket. */
    private static String addressInCatalogue(String address) {
        return escaped(address.replaceFirst("^\\[(.*)]$", "$1"), "/[]");
    }

    /** Returns at most 128 visible ASCII characters without these, as the catalogue needs them. */
    private static String escaped(String text, String these) {
        StringBuilder visible = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            visible.append(
                    each > ' ' && each < 0x7f && these.indexOf(each) < 0
                            ? String.valueOf((char) each)
                            : String.format(Locale.ROOT, "%%%02X", each));
        }
        if (visible.length() <= CATALOGUE_ID) {
            return visible.toString();
        }
        String hash = "%-" + UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return visible.substring(0, CATALOGUE_ID - hash.length()) + hash;
    }

    private static Map<String, String> meta(Fields fields) {
        Map<String, String> meta = fields.textsByName("Meta");
        Refusal.require(
                meta.size() <= META_PAIRS,
                "Invalid Service Meta: it cannot contain more than " + META_PAIRS + " key/value pairs");
        meta.forEach((key, value) -> {
            String invalid = "Invalid Service Meta: the key " + Refusal.quoted(key);
            Refusal.require(
                    META_KEY.matcher(key).matches(),
                    invalid + " must have 1 to 128 letters, digits, hyphens and underscores");
            Refusal.require(!key.startsWith("consul-"), invalid + " has the reserved prefix 'consul-'");
            Refusal.require(
                    value.length() <= META_VALUE, invalid + " has a value of more than " + META_VALUE + " characters");
        });
        return meta;
    }

    private static JsonNode more(Fields fields) {
        ObjectNode more = Json.object();
        JsonNode weighted = fields.object("Weights");
        if (!weighted.isMissingNode()) {
            Fields weights = new Fields(weighted);
            int passing = weights.number("Passing");
            int warning = weights.number("Warning");
            weights.refuseUnread();
            Refusal.require(
                    passing > 0 && passing <= MOST_WEIGHT && warning >= 0 && warning <= MOST_WEIGHT,
                    "Invalid Weights: Passing must be from 1 to 65535, and Warning from 0 to 65535");
            more.putObject("Weights").put("Passing", passing).put("Warning", warning);
        }
        JsonNode tagged = fields.object("TaggedAddresses");
        tagged.fieldNames().forEachRemaining(tag -> {
            Fields at = new Fields(tagged.get(tag));
            more.withObjectProperty("TaggedAddresses")
                    .putObject(tag)
                    .put("Address", at.text("Address"))
                    .put("Port", at.number("Port"));
        });
        return fields.isTrue("EnableTagOverride") ? more.put("EnableTagOverride", true) : more;
    }

    private static List<CheckDefinition> checks(Fields fields, String id, String name) {
        List<JsonNode> all = new ArrayList<>(List.of(fields.object("Check")));
        all.removeIf(check -> check.isMissingNode() || CheckDefinition.isUnused(check));
        fields.array("Checks").forEach(all::add);
        all.removeIf(JsonNode::isNull);
        requireFew(all.size());
        List<CheckDefinition> checks = new ArrayList<>();
        for (JsonNode check : all) {
            String usualId = "service:" + id + (all.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(CheckDefinition.parse(new Fields(check), usualId, "Service '" + name + "' check"));
        }
        Refusal.require(
                checks.stream().map(CheckDefinition::id).distinct().count() == checks.size(),
                "Invalid check: two checks have the same id");
        return List.copyOf(checks);
    }

    static void requireFew(int checks) {
        Refusal.require(
                checks <= ServiceDefinition.CHECKS,
                "an instance has at most " + ServiceDefinition.CHECKS + " checks, not " + checks);
    }

    public String service() {
        return definition.service();
    }

    /** Returns what {@link #parse} reads as this instance without checks. */
    ObjectNode json() {
        ObjectNode json = Json.object()
                .put("ID", id)
                .put("Name", service())
                .put("Address", address)
                .put("Port", definition.port());
        json.set("Tags", Json.of(definition.tags()));
        json.set("Meta", Json.of(definition.metadata()));
        return json.setAll((ObjectNode) more);
    }
}
