package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.nexus.cluster.error.Problem;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.access.AuditDetails;
import io.nexus.server.access.AuditEvent;
import io.nexus.server.access.ClientRequest;
import io.nexus.server.access.CredentialHeader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** Applies {@link BrowserGuard} and {@link AccessControl} to HTTP requests. Thread-safe; never blocks. */
public final class HttpAccess {
    /** The value of WWW-Authenticate. A Basic challenge would make browsers store the key and send it unasked. */
    public static final String CHALLENGE = "Bearer realm=\"nexus\"";

    /** The request attribute that holds the parsed body, for the audit log. */
    static final String BODY_ATTRIBUTE = "nexus.body";

    private static final String ADMISSION_ATTRIBUTE = "nexus.admission";

    /** Load balancers probe under any host name. */
    private static final Set<String> PROBES =
            Set.of("GET /health", "GET /ready", "GET /writable", "GET /connected", "GET /forwarding");

    private final AccessControl access;
    private final BrowserGuard browsers;

    public HttpAccess(AccessControl access) {
        this.access = access;
        this.browsers = new BrowserGuard(access.config().allowedHosts());
    }

    /** Judges the request. A handler that passes it on to the same operation's route does not cause a second decision. */
    public Admission admit(Request request, String operation) {
        if (request.getAttribute(ADMISSION_ATTRIBUTE) instanceof Admission earlier) {
            return earlier;
        }
        Problem refusal = PROBES.contains(operation)
                ? null
                : browsers.check(
                        request.getMethod(),
                        request.getHeaders().get(HttpHeader.HOST),
                        request.getHeaders().get(HttpHeader.ORIGIN),
                        request.getHeaders().get("Sec-Fetch-Site"));
        HttpRequest client = new HttpRequest(request);
        Admission admission =
                refusal == null ? access.admit(operation, client) : access.refuse(operation, client, refusal);
        request.setAttribute(ADMISSION_ATTRIBUTE, admission);
        return admission;
    }

    Admission admit(Context context, String operation) {
        return admit(ServletContextRequest.getServletContextRequest(context.req()), operation);
    }

    /** Returns whether the caller may see everything without a credential. */
    boolean needsNoCredential(Context context) {
        return access.needsNoCredential(new HttpRequest(ServletContextRequest.getServletContextRequest(context.req())));
    }

    /** Reports the result of a routed request to the audit log. */
    public static void finish(Context context) {
        Admission admission = context.attribute(ADMISSION_ATTRIBUTE);
        if (admission != null) {
            String reason = context.attribute(Exchange.REASON_ATTRIBUTE);
            admission.finish(Objects.requireNonNullElse(reason, AuditEvent.OK), () -> details(context));
        }
    }

    private static Map<String, String> details(Context context) {
        AuditDetails details = new AuditDetails();
        Map<String, String> path = context.attribute(Routes.PATH_PARAMETERS_ATTRIBUTE);
        if (path != null) {
            path.forEach(details::add);
        }
        JsonNode body = context.attribute(BODY_ATTRIBUTE);
        if (body != null) {
            details.add(body);
        }
        context.queryParamMap().forEach((name, values) -> details.add(name, String.join(",", values)));
        return details.toMap();
    }

    private record HttpRequest(Request request) implements ClientRequest {
        @Override
        public @Nullable String header(CredentialHeader header) {
            return request.getHeaders().get(header.headerName());
        }

        @Override
        public X509Certificate @Nullable [] certificates() {
            EndPoint.SslSessionData session = request.getConnectionMetaData()
                    .getConnection()
                    .getEndPoint()
                    .getSslSessionData();
            return session == null ? null : session.peerCertificates();
        }

        @Override
        public InetAddress source() {
            // Jetty has no address for a connection that is already closed.
            return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress remote
                    ? remote.getAddress()
                    : new InetSocketAddress(0).getAddress();
        }

        @Override
        public @Nullable String authority() {
            return request.getHeaders().get(HttpHeader.HOST);
        }

        @Override
        public boolean isForwarded() {
            return FORWARDING_HEADERS.stream().anyMatch(request.getHeaders()::contains);
        }
    }
}
