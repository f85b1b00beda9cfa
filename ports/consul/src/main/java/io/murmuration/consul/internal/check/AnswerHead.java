package io.murmuration.consul.internal.check;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the status of an HTTP answer and the end of its headers. A check needs no header, so none
 * is kept, and none is a reason to fail.
 */
final class AnswerHead {

    /** As many as Consul reads. */
    private static final int MOST_BYTES = 10 << 20;

    /** Of the first line. */
    private static final int KEPT = 64;

    private static final String PROTOCOL = "HTTP/";
    private static final Pattern STATUS = Pattern.compile("(?s)HTTP/\\d\\.\\d +([1-9]\\d\\d)( .*)?");
    private static final int SWITCHING = 101;

    private final StringBuilder line = new StringBuilder();
    private int bytes;

    /** Of the head that is being read; 0 within its first line. */
    private int named;

    private int status;
    private String problem = "";

    /** Takes the next byte, and returns whether it needs more. */
    boolean take(byte next) {
        if (++bytes > MOST_BYTES) {
            problem = "the answer has more than " + (MOST_BYTES >> 20) + " MiB of headers";
        } else if (next == '\n') {
            endLine();
        } else if (next != '\r' && line.length() < KEPT) {
            line.append((char) (next & 0xff));
            if (named == 0 && line.length() <= PROTOCOL.length() && !PROTOCOL.startsWith(line.toString())) {
                problem = "the answer is no HTTP";
            }
        }
        return status == 0 && problem.isEmpty();
    }

    private void endLine() {
        if (named == 0) {
            Matcher first = STATUS.matcher(line);
            if (first.matches()) {
                named = Integer.parseInt(first.group(1));
            } else {
                problem = "the answer is no HTTP";
            }
        } else if (line.length() == 0) {
            // Others may come before the answer itself, such as 103 Early Hints.
            status = named >= 200 || named == SWITCHING ? named : 0;
            named = 0;
        }
        line.setLength(0);
    }

    /** Returns the status; 0 until all headers have come. */
    int status() {
        return status;
    }

    /** Returns why there will be no status; empty while there may be one. */
    String problem() {
        return problem;
    }
}
