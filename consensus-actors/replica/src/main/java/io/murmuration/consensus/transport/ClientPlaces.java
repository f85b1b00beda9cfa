package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;

/**
 * The clients at the port of a node. Members are not among them.
 *
 * @param limit how many there is room for now; 0 if the node has no such port
 * @param refused connections since the start, also those that gave way
 */
@InternalApi
public record ClientPlaces(int connected, int limit, long refused) {

    public static final ClientPlaces NONE = new ClientPlaces(0, 0, 0);
}
