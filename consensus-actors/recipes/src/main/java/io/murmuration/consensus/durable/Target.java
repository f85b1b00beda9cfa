package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;

/**
 * An entity, with what the store has to know about its type.
 *
 * @param quotaBytes for all that the type stores; 0 = a quarter of the store's quota
 */
public record Target(String type, int slots, boolean isDurable, long quotaBytes, String id) {

    /** Makes a durable entity. */
    public Target(String type, int slots, long quotaBytes, String id) {
        this(type, slots, true, quotaBytes, id);
    }

    /** Returns the {@link Pending.Source#sender} of what this entity stores. */
    public long sender() {
        return keys().state(id).fingerprint() | 1;
    }

    static Target read(Input in) {
        Target target = new Target(readType(in), in.u2(), in.flag(), in.i8(), readId(in));
        Input.check(target.slots >= 1 && target.quotaBytes >= 0, "the slots or the quota of entities are out of range");
        return target;
    }

    static String readType(Input in) {
        String type = readName(in, EntityKeys.NAME_BYTES);
        Input.check(!type.isEmpty() && type.indexOf('#') < 0, "the name of a type of entities is empty or has a #");
        return type;
    }

    static String readId(Input in) {
        String id = readName(in, EntityKeys.ID_BYTES);
        Input.check(!id.isEmpty(), "the id of an entity is empty");
        return id;
    }

    static String readName(Input in, int mostBytes) {
        int before = in.position();
        String name = in.name();
        Input.check(in.position() - before <= Short.BYTES + mostBytes, "a name or an id is too long");
        return name;
    }

    Output write(Output out) {
        return out.text(type).u2(slots).flag(isDurable).i8(quotaBytes).text(id);
    }

    EntityKeys keys() {
        return new EntityKeys(type);
    }

    /** Returns the prefix of its reminders and messages. */
    Bytes pending() {
        return keys().pending(EntityKeys.slotOf(Bytes.of(id), slots), id);
    }
}
