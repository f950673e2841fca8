package io.nexus.server.config;

import io.nexus.api.client.node.HostAndPort;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An unresolved network address from the configuration.
 *
 * @param host a host name or IP address, with IPv6 unbracketed; empty for all interfaces
 * @param port 0 to 65535, where 0 selects a free port
 */
public record HostPort(String host, int port) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}");

    /** Parses {@code host:port}, {@code [ipv6]:port} or {@code :port}. Returns null for anything else. */
    static @Nullable HostPort parse(String text, int portMin) {
        HostAndPort address = HostAndPort.parseBindAddress(text);
        if (address == null || address.port() < portMin) {
            return null;
        }
        String host = address.host();
        boolean isValidHost = text.startsWith("[") ? isIpv6(host) : host.isEmpty() || isName(host);
        return isValidHost ? new HostPort(host, address.port()) : null;
    }

    /** Returns true for a host name or an IP address without brackets. */
    static boolean isHost(String text) {
        return isName(text) || isIpv6(text);
    }

    private static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    private static boolean isIpv6(String text) {
        return text.indexOf(':') != text.lastIndexOf(':') && IPV6.matcher(text).matches();
    }

    /** Returns true if the host means all interfaces, and so cannot be advertised to other nodes. */
    public boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /** Returns true if only this machine can reach the address. It resolves no name. */
    public boolean isLoopback() {
        return host.matches("127(\\.[0-9]+){3}") || host.equals("::1") || host.equalsIgnoreCase("localhost");
    }

    /** Returns the address with the same port on another host. */
    public HostPort at(String otherHost) {
        return new HostPort(otherHost, port);
    }

    @Override
    public String toString() {
        return new HostAndPort(host, port).toString();
    }
}
