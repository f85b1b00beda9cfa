package io.murmuration.zookeeper.internal.server;

import io.murmuration.security.internal.OpenFiles;

/** Why a server has closed a connection. The session goes on, unless the reason says otherwise. */
public enum Closing {
    /** The client has ended it, or has got the last answer. */
    DONE(""),
    SESSION_ENDED(""),
    SESSION_MOVED(""),
    STOPPING(""),
    SILENT("the client has sent or read nothing within its time-out"),
    NOT_SERVING("this node does not serve"),
    REPLACED("a snapshot has replaced the state of this node's replica"),
    AHEAD("the client has seen a later zxid than this node has; if it comes from another cluster, restart it"),
    NOT_RENEWED("no leader has confirmed the session in time"),
    STORE_FAILED("the store has not answered a request"),
    MALFORMED("the client does not speak ZooKeeper's protocol"),
    TOO_LARGE("a request has more than 1,048,575 bytes"),
    CONNECTIONS("this node has as many connections as murmuration.zookeeper.max-connections allows"),
    FILES(OpenFiles.USED_UP),
    BUFFERS("the heap for the port's requests and answers is used up, and this connection stalled or had the most"),
    WATCHES("the port's share of the heap for watches is used up"),
    REFUSED("the client is not admitted"),
    FAILED("the port has failed");

    /** Empty for the ordinary reasons, which are not logged. */
    final String text;

    Closing(String text) {
        this.text = text;
    }
}
