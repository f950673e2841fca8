package io.nexus.server.transport.http.route;

import io.nexus.cluster.error.Problem;
import io.nexus.server.access.HostNames;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other web sites from using an operator's browser against this node. It refuses cross-origin writes, which a
 * browser sends without asking, and unlisted host names, which DNS rebinding needs. Clients other than browsers send no
 * Origin header and are unaffected. Immutable.
 */
public final class BrowserGuard {
    private final List<String> allowedHosts;

    /**
     * @param allowedHosts names in lower case; empty to accept any
     */
    public BrowserGuard(List<String> allowedHosts) {
        this.allowedHosts = allowedHosts;
    }

    /** Returns the refusal of a request with this method and these Host, Origin and Sec-Fetch-Site headers, or null. */
    public @Nullable Problem check(
            String method, @Nullable String host, @Nullable String origin, @Nullable String fetchSite) {
        Problem foreignHost = allowedHosts.isEmpty() ? null : HostNames.refusal(host, allowedHosts);
        if (foreignHost != null) {
            return foreignHost;
        }
        if (method.equals("GET") || method.equals("HEAD")) {
            return null;
        }
        // Sec-Fetch-Site is the browser's own verdict, so it also holds behind a proxy that rewrites Host.
        boolean isSameOrigin = fetchSite != null
                ? fetchSite.equals("same-origin") || fetchSite.equals("none")
                : origin == null || (host != null && isOriginOf(origin, host));
        return isSameOrigin
                ? null
                : Problem.of(
                        Reason.PERMISSION_DENIED,
                        "This node refuses writes from other web sites. The request's Origin is %s.",
                        origin == null ? "not given" : origin);
    }

    private static boolean isOriginOf(String origin, String host) {
        return isOriginOf(origin, host, "http://", ":80") || isOriginOf(origin, host, "https://", ":443");
    }

    private static boolean isOriginOf(String origin, String host, String scheme, String defaultPort) {
        return origin.equalsIgnoreCase(scheme + host) || (origin + defaultPort).equalsIgnoreCase(scheme + host);
    }
}
