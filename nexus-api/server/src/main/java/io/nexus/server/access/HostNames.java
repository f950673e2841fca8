package io.nexus.server.access;

import com.google.common.net.InetAddresses;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the host name under which a client has reached this node, because DNS rebinding needs a foreign name. */
public final class HostNames {
    private HostNames() {}

    /**
     * Returns the refusal of a request, or null if its host is listed, {@code localhost} or an IP address. The DNS server
     * of another web site cannot rebind the last two to this node.
     *
     * @param authority the Host header or the gRPC authority; null if the request has none, which no browser sends
     * @param allowedHosts names in lower case
     */
    public static @Nullable Problem refusal(@Nullable String authority, List<String> allowedHosts) {
        if (authority == null) {
            return null;
        }
        String name = nameOf(authority);
        return allowedHosts.contains(name) || name.equals("localhost") || InetAddresses.isInetAddress(name)
                ? null
                : Problem.of(
                        Reason.PERMISSION_DENIED,
                        "The host name %s is not listed in security.allowed_hosts. Use localhost or an IP address, or"
                                + " add the name to that setting (NEXUS_ALLOWED_HOSTS).",
                        name);
    }

    private static String nameOf(String host) {
        int bracket = host.indexOf(']');
        int colon = host.indexOf(':');
        String name = host.startsWith("[") && bracket > 0
                ? host.substring(1, bracket)
                : colon < 0 ? host : host.substring(0, colon);
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
