package io.murmuration.consul.internal.check;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the status of an HTTP answer, where it redirects to, and the end of its headers. No other
 * header is kept, and none is a reason to fail.
 */
final class AnswerHead {

    /** As many as Consul reads. */
    private static final int MOST_BYTES = 10 << 20;

    /** Of the first line. */
    private static final int KEPT = 64;

    private static final String LOCATION = "Location:";
    private static final String PROTOCOL = "HTTP/";
    private static final Pattern STATUS = Pattern.compile("(?s)HTTP/\\d\\.\\d +([1-9]\\d\\d)( .*)?");
    private static final int SWITCHING = 101;

    private final StringBuilder line = new StringBuilder();
    private int bytes;

    /** Of the head that is being read; 0 within its first line. */
    private int named;

    private int status;
    private String problem = "";
    private String location = "";

    /** Takes the next byte, and returns whether it needs more. */
    boolean take(byte next) {
        if (++bytes > MOST_BYTES) {
            problem = "the answer has more than " + (MOST_BYTES >> 20) + " MiB of headers";
        } else if (next == '\n') {
            endLine();
        } else if (next != '\r' && line.length() < kept()) {
            line.append((char) (next & 0xff));
            if (named == 0 && line.length() <= PROTOCOL.length() && !PROTOCOL.startsWith(line.toString())) {
                problem = "the answer is no HTTP";
            }
        }
        return status == 0 && problem.isEmpty();
    }

    /** Of a location that is too long, so much is kept that it is known to be. */
    private int kept() {
        return Redirect.isStatus(named) ? KEPT + Redirect.LONGEST : KEPT;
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
        } else if (Redirect.isStatus(named)
                && location.isEmpty()
                && line.toString().regionMatches(true, 0, LOCATION, 0, LOCATION.length())) {
            location = line.substring(LOCATION.length()).strip();
        }
        line.setLength(0);
    }

    /** Returns the status; 0 until all headers have come. */
    int status() {
        return status;
    }

    /** Returns where it redirects to, with a character for each byte; empty if it does not. */
    String location() {
        return location;
    }

    /** Returns why there will be no status; empty while there may be one. */
    String problem() {
        return problem;
    }
}
