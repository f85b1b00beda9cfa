package io.murmuration.consul.internal.api;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.rights.Sender;

/**
 * A request for a route.
 *
 * @param rest what follows the route in the path
 */
record Call(Request request, Sender sender, Bytes rest) {

    /** Returns the rest of the path, which must not be empty. */
    String name(String what) {
        Refusal.require(!rest.isEmpty(), "Missing " + what);
        return rest.utf8();
    }
}
