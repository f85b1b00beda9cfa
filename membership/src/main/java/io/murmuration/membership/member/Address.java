package io.murmuration.membership.member;

/** The address of a node. */
public record Address(String host, int port) implements Comparable<Address> {

    /** The most characters a host may have. */
    public static final int MAX_HOST_LENGTH = 128;

    public Address {
        boolean visible = host.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '[' && c != ']' && c != '/');
        if (host.isEmpty() || host.length() > MAX_HOST_LENGTH || !visible) {
            throw new IllegalArgumentException("host must be a name or an IP address: '" + host + "'");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("port must be from 1 to 65535: " + port);
        }
    }

    /**
     * Parses {@code host:port} or {@code [host]:port}. An IPv6 address needs the brackets.
     *
     * @throws IllegalArgumentException if the text has another form; the message contains it
     */
    public static Address parse(String text) {
        try {
            return read(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not an address of the form host:port: '" + text + "': " + e.getMessage(), e);
        }
    }

    /**
     * @throws IllegalArgumentException if the text has another form; the message does not contain
     *     it
     */
    private static Address read(String text) {
        if (text.contains("://")) {
            throw new IllegalArgumentException("it is a URL: leave out " + text.substring(0, text.indexOf("://") + 3));
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0 || text.endsWith("]")) {
            throw new IllegalArgumentException(
                    text.matches("\\d+")
                            ? "the host is missing, as in 127.0.0.1:" + text
                            : "the port is missing, as in " + text + ":7100");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("an IPv6 address needs brackets, as in [::1]:7100");
        }
        try {
            return new Address(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("port must be a number from 1 to 65535", e);
        }
    }

    /**
     * Returns whether the host is certainly this machine. Only names and addresses that need no
     * look-up count, so the answer never changes.
     */
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || host.equals("::1")
                || host.equals("0:0:0:0:0:0:0:1")
                || host.matches("127(\\.\\d{1,3}){3}");
    }

    /** Returns whether the host is a wildcard, which means every address of a machine. */
    public static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.matches("[0:]*::?[0:]*");
    }

    /**
     * Returns whether both have the same host and port. An IPv6 address may be written in different
     * ways.
     */
    public boolean isSameAs(Address other) {
        return port == other.port
                && (host.equals(other.host) || Ipv6.spelledOut(host).equals(Ipv6.spelledOut(other.host)));
    }

    @Override
    public int compareTo(Address other) {
        int byHost = host.compareTo(other.host);
        return byHost != 0 ? byHost : Integer.compare(port, other.port);
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. */
    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
