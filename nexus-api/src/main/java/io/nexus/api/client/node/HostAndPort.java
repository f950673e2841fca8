package io.nexus.api.client.node;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node's gRPC address.
 *
 * <p>Guava's class accepts an address without a port and an IPv6 address without brackets, so using it would save no check.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 */
public record HostAndPort(String host, int port) {
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:\\[(?<bracketed>.+)]|(?<host>[^:\\[\\]]*)):(?<port>[0-9]{1,5})");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    /**
     * Parses {@code host:port} or {@code [v6]:port}.
     *
     * @throws IllegalArgumentException if the text has neither form or the port is out of range
     */
    public static HostAndPort parse(String text) {
        HostAndPort address = parseBindAddress(text);
        if (address == null || address.host.isEmpty() || address.port == 0) {
            throw new IllegalArgumentException("'" + text
                    + "' is not HOST:PORT with a host and a port from 1 to 65535. Write an IPv6 address in brackets.");
        }
        return address;
    }

    /** Like {@link #parse}, but also accepts an empty host and the port 0, and returns null for any other text. */
    public static @Nullable HostAndPort parseBindAddress(String text) {
        Matcher parts = HOST_AND_PORT.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group("port")) > 65_535) {
            return null;
        }
        String bracketed = parts.group("bracketed");
        return new HostAndPort(
                bracketed != null ? bracketed : parts.group("host"), Integer.parseInt(parts.group("port")));
    }

    /** Returns true if the host is an IP address and needs no DNS lookup. */
    boolean isLiteral() {
        return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
    }

    /** Returns true for a wildcard bind address, to which clients cannot connect. */
    boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
