package io.murmuration.zookeeper.internal.server;

/** Why a request was refused, if its error does not tell the client. */
enum Refusal {
    WRITE("SystemError", "the session has 50,000 ephemeral znodes, or the store is full"),
    WATCH("SystemError", Closing.WATCHES.text),
    MULTI_READ("SystemError", "the answer to a multiRead takes more than 8 MiB, or a tenth of a second"),
    LONG_PATH("BadArguments", "a path of more than 4,000 bytes needs feature level 16: update the nodes below it");

    final String error;
    final String text;

    Refusal(String error, String text) {
        this.error = error;
        this.text = text;
    }
}
