package io.murmuration.agent.cli;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells people what rights are for, and how to give one that is missing. */
final class RightText {

    /** The rights whose names stand for many things if they end with a slash. */
    private static final Set<String> NAMED = Set.of(
            "lock",
            "election",
            "config",
            "queue",
            "barrier",
            "latch",
            "service",
            "job",
            "rollout",
            "topic",
            "event",
            "counter",
            "value",
            "id",
            "limit");

    private static final Pattern MISSING =
            Pattern.compile("(user (\\S+) may not (?:read|write) (.+)): `murmuration .*");
    private static final Pattern NO_ROLE =
            Pattern.compile("(user (\\S+) may not .*, as it has no role): `murmuration .*");
    private static final String KEYS = "keys that start with ";

    /** Characters that a shell leaves as they are. */
    private static final Pattern PLAIN = Pattern.compile("[\\w./:@%+,-]+( [\\w./:@%+,-]+)?");

    private RightText() {}

    /** Returns what a right is for. It says if a name like {@code shop/} stands for many. */
    static String of(String right) {
        int end = right.indexOf(' ');
        String what = end < 0 ? right : right.substring(0, end);
        String name = end < 0 ? "" : right.substring(end + 1);
        if (what.equals("key")) {
            return name.isEmpty() ? "all keys" : name.endsWith("/") ? KEYS + name : right;
        }
        if (what.equals("zookeeper")) {
            return "znodes at ZooKeeper's port";
        }
        if (!NAMED.contains(what)) {
            return right;
        }
        if (name.isEmpty()) {
            return "every " + what;
        }
        if (!name.endsWith("/")) {
            return right;
        }
        return what.equals("service")
                ? "service " + name.substring(0, name.length() - 1) + ", and every one that starts with " + name
                : "every " + what + " that starts with " + name;
    }

    /** Returns a node's message about a missing right with the commands that give it. */
    static String advised(String message) {
        Matcher without = NO_ROLE.matcher(message);
        if (without.matches()) {
            return without.group(1) + ": type `murmuration user grant " + without.group(2) + " ROLE` as user admin";
        }
        Matcher missing = MISSING.matcher(message);
        if (!missing.matches()) {
            return message;
        }
        String user = missing.group(2);
        String what = missing.group(3);
        String grant = "`murmuration user grant " + user + " ";
        if (what.equals("users and roles")) {
            return missing.group(1) + ": type " + grant + "root` as user admin";
        }
        String right = what.equals("all keys") ? "key" : what.replaceFirst("^" + KEYS + "(.*/)$", "key $1");
        return PLAIN.matcher(right).matches()
                ? missing.group(1) + ": type `murmuration role grant ROLE " + right + "` and " + grant
                        + "ROLE` as user admin"
                : message;
    }
}
