package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Cuts a body that comes in parts into its JSON objects. It only finds where each ends, and bounds
 * its size and depth before a parser sees it.
 */
final class JsonObjects {

    private static final int DEPTH = 200;

    private final int mostBytes;
    private final Consumer<String> consumer;
    private ByteArrayOutputStream object = new ByteArrayOutputStream(0);
    private int depth;
    private boolean inString;
    private boolean escaped;

    JsonObjects(int mostBytes, Consumer<String> consumer) {
        this.mostBytes = mostBytes;
        this.consumer = consumer;
    }

    /** Takes the next part; throws {@link EtcdException} if the body cannot be right. */
    void add(byte[] part) {
        int from = 0;
        for (int at = 0; at < part.length; at++) {
            byte next = part[at];
            if (depth == 0 && next != '{') {
                if (next != ' ' && next != '\n' && next != '\r' && next != '\t') {
                    throw invalid("a request must be a JSON object");
                }
                from = at + 1;
            } else if (closes(next)) {
                keep(part, from, at + 1);
                from = at + 1;
                String whole = object.toString(StandardCharsets.UTF_8);
                object = new ByteArrayOutputStream(0);
                consumer.accept(whole);
            }
        }
        keep(part, from, part.length);
    }

    private boolean closes(byte next) {
        if (inString) {
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
        } else if ((next == '{' || next == '[') && ++depth > DEPTH) {
            throw invalid("the request is nested more than " + DEPTH + " levels deep");
        } else if (next == '}' || next == ']') {
            return --depth == 0;
        }
        return false;
    }

    private void keep(byte[] part, int from, int to) {
        if (object.size() + to - from > mostBytes) {
            throw new EtcdException(Code.RESOURCE_EXHAUSTED, "the request has more than " + mostBytes + " bytes");
        }
        object.write(part, from, to - from);
    }

    /** Throws {@link EtcdException} if the body ends inside an object. */
    void end() {
        if (depth > 0) {
            throw invalid("unexpected EOF");
        }
    }

    private static EtcdException invalid(String why) {
        return new EtcdException(Code.INVALID_ARGUMENT, why);
    }
}
