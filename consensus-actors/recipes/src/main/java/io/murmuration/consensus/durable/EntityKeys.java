package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The keys of one type of entities; {@code docs/internals/recipe-keys.md} lists them. An id may be
 * any text, so its length comes first wherever something follows it.
 */
public record EntityKeys(String type) {

    public static final String ROOT = "/_entities/";

    /** The description of a durable type ends with this. */
    public static final String DURABLE = ", durable";

    /** Maximum bytes of an id. */
    public static final int ID_BYTES = 512;

    /** Maximum bytes of the name of a type or a reminder, and of the id of a message. */
    public static final int NAME_BYTES = 200;

    static final Bytes MESSAGE = Bytes.of("m");
    static final Bytes REMINDER = Bytes.of("r");

    private static final Bytes ALL = Bytes.of(ROOT);
    private static final String DESCRIBED = "entities in ";
    private static final int SLOT_DIGITS = 4;
    private static final int LENGTH_DIGITS = 3;
    private static final int NUMBER_DIGITS = 16;

    /** Returns the slot of an id. It is the same in every release. */
    public static int slotOf(Bytes id, int slots) {
        return (int) Math.floorMod(id.fingerprint(), (long) slots);
    }

    /** Returns how the description of a type with so many slots begins. */
    public static String described(int slots) {
        return DESCRIBED + slots + " slots of ";
    }

    /** Returns the number of slots in a description; 0 if it is not one of entities. */
    public static int slotsOf(String description) {
        int end = description.indexOf(' ', DESCRIBED.length());
        try {
            return description.startsWith(DESCRIBED) && end > 0
                    ? Integer.parseInt(description, DESCRIBED.length(), end, 10)
                    : 0;
        } catch (NumberFormatException other) {
            return 0;
        }
    }

    public static boolean isOurs(Bytes key) {
        return key.startsWith(ALL);
    }

    /** Returns what all keys of the type of a key begin with. */
    public static Bytes prefixOf(Bytes key) {
        int end = ALL.size();
        while (end < key.size() && key.at(end) != '#') {
            end++;
        }
        return part(key, 0, Math.min(key.size(), end + 1));
    }

    /** Returns the type that has this {@link #prefix}. */
    static EntityKeys of(Bytes prefix) {
        return new EntityKeys(part(prefix, ALL.size(), prefix.size() - 1).utf8());
    }

    public Bytes prefix() {
        return key("");
    }

    private Bytes key(String rest) {
        return Bytes.of(ROOT + type + "#" + rest);
    }

    Bytes description() {
        return Bytes.of("/_claims/worker/" + type);
    }

    /** Returns the key with the number of slots for which reminders and messages are stored. */
    Bytes slots() {
        return key("n");
    }

    public Bytes states() {
        return key("s/");
    }

    public Bytes state(String id) {
        return key("s/" + id);
    }

    /** Returns the id in the key of a state. */
    public String idOfState(Bytes key) {
        return part(key, states().size(), key.size()).utf8();
    }

    /** Returns the prefix of all reminders and messages. */
    public Bytes pending() {
        return key("q/");
    }

    public Bytes pending(int slot) {
        return key("q/" + hex(slot, SLOT_DIGITS));
    }

    /** Returns the prefix of those of one entity, which the name of an {@link Item} follows. */
    Bytes pending(int slot, String id) {
        return key("q/" + hex(slot, SLOT_DIGITS) + withLength(id));
    }

    /** Returns the id in the key of a reminder or message. */
    String idOfPending(Bytes key) {
        int from = pending().size() + SLOT_DIGITS + LENGTH_DIGITS;
        int length = Integer.parseInt(part(key, from - LENGTH_DIGITS, from).utf8(), 16);
        return part(key, from, from + length).utf8();
    }

    static Bytes message(long number) {
        return MESSAGE.concat(Bytes.of(hex(number, NUMBER_DIGITS)));
    }

    static Bytes reminder(String name) {
        return REMINDER.concat(Bytes.of(name));
    }

    /** Returns the prefix of the messages that were set aside. */
    public Bytes dead() {
        return key("x/");
    }

    /** Returns the prefix of one of them, which the id of its entity follows. */
    Bytes dead(long number) {
        return key("x/" + hex(number, NUMBER_DIGITS));
    }

    public long numberOfDead(Bytes key) {
        return numberAt(key, dead().size());
    }

    public String idOfDead(Bytes key) {
        return part(key, dead().size() + NUMBER_DIGITS, key.size()).utf8();
    }

    /** Returns the key that says that a message with this id was stored. */
    Bytes seen(String id, String messageId) {
        return key("i/" + withLength(id) + messageId);
    }

    /** Returns the prefix of the keys that say when such a key may go. */
    Bytes expiries() {
        return key("e/");
    }

    Bytes expiry(long logNanos, long number) {
        return key("e/" + hex(logNanos, NUMBER_DIGITS) + hex(number, NUMBER_DIGITS));
    }

    long timeOfExpiry(Bytes key) {
        return numberAt(key, expiries().size());
    }

    /** Returns a log time as the value of a key. */
    static Bytes time(long logNanos) {
        return Bytes.of(hex(logNanos, NUMBER_DIGITS));
    }

    static long timeOf(Bytes value) {
        return numberAt(value, 0);
    }

    static Bytes part(Bytes key, int from, int to) {
        return Bytes.wrap(Arrays.copyOfRange(key.toArray(), from, to));
    }

    private static long numberAt(Bytes key, int from) {
        return Long.parseUnsignedLong(part(key, from, from + NUMBER_DIGITS).utf8(), 16);
    }

    private static String withLength(String id) {
        return hex(Bytes.of(id).size(), LENGTH_DIGITS) + id;
    }

    private static String hex(long number, int digits) {
        String text = Long.toHexString(number);
        return "0".repeat(digits - text.length()) + text;
    }

    /** Returns the types that have any key. */
    static List<EntityKeys> allIn(KeyStore keys) {
        List<EntityKeys> types = new ArrayList<>();
        KeyRange rest = KeyRange.prefix(Bytes.of(ROOT));
        for (KeyValue first = keys.first(rest); first != null; first = keys.first(rest)) {
            Bytes prefix = prefixOf(first.key());
            types.add(of(prefix));
            rest = new KeyRange(Objects.requireNonNull(KeyRange.prefix(prefix).to()), rest.to());
        }
        return types;
    }
}
