package io.murmuration.lab.model;

/** The output of a node. */
public sealed interface Effect {

    record Send(int to, Message message) implements Effect {}

    /** The node knows the value of a slot for good. Algorithms for one decision use slot 0. */
    record Decided(int slot, String value) implements Effect {}

    /** A participant of a transaction has voted. */
    record Voted(boolean yes) implements Effect {}

    /** A client holds the lock and reads what it guards. The token is 0 if there is none. */
    record Acquired(int token) implements Effect {}

    /** A client writes what it has computed under the lock. */
    record Wrote(int token) implements Effect {}
}
