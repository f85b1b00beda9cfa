package io.murmuration.zookeeper.internal.server;

/** Why there was no room for a request. The client gets the same error for all of these. */
enum Refusal {
    WRITE("the session has 50,000 ephemeral znodes, or the store is full"),
    WATCH(Closing.WATCHES.text),
    MULTI_READ("the answer to a multiRead takes more than 8 MiB, or a tenth of a second");

    final String text;

    Refusal(String text) {
        this.text = text;
    }
}
