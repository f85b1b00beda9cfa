package io.murmuration.management.internal.http;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.rights.Area;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rights that a route needs.
 *
 * @param isOpen whether it needs no sender
 * @param checked returns the keys to which this node checks the right, as the store does not see
 *     the request; DELETE, POST and PUT write them
 */
record Rights(boolean isOpen, Function<Parameters, List<KeyRange>> checked) {

    /** Everybody may, also without a certificate or token. */
    static final Rights EVERYBODY = new Rights(true, query -> List.of());

    /** All users may. */
    static final Rights USER = new Rights(false, query -> List.of());

    /** The store checks the right to each key that the request reads or writes. */
    static final Rights BY_STORE = new Rights(false, query -> List.of());

    /** The handler checks the right to what the body names. */
    static final Rights BY_HANDLER = new Rights(false, query -> List.of());

    /** The right to change members. */
    static final Rights MEMBERS = new Rights(false, query -> Area.ADMIN.ranges("members"));

    /** The right to the service, election or worker that the request names. */
    static final Rights SERVICE = named(Area.SERVICE, "");

    /** The right to each service that the request names; to all if it names none. */
    static final Rights SERVICES = new Rights(false, PrometheusRoute::ranges);

    static final Rights ELECTION = named(Area.ELECTION, "");
    static final Rights WORKER = named(Area.ELECTION, "_singleton/");

    /** The right to the events and queries of the name in the request. */
    static final Rights EVENT = named(Area.EVENT, "");

    /** The right to the document that the request names. */
    static final Rights DOCUMENT = named(Area.CONFIG, "");

    /** The same for a document as this node uses it; the store checks the others. */
    static final Rights ACTIVE_DOCUMENT =
            new Rights(false, query -> query.flag("active") ? DOCUMENT.checked().apply(query) : List.of());

    static final Rights ROLLOUTS = new Rights(false, query -> Area.ROLLOUT.ranges(""));

    /** A rollout can change any document, so a user needs the right to all of them. */
    static final Rights ROLLOUTS_AND_DOCUMENTS = new Rights(
            false,
            query -> Stream.of(Area.ROLLOUT, Area.CONFIG)
                    .flatMap(area -> area.ranges("").stream())
                    .toList());

    private static Rights named(Area area, String prefix) {
        return new Rights(
                false, query -> area.ranges(prefix + query.text("name").orElse("")));
    }
}
