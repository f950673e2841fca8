package io.nexus.server.transport.http;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.tls.HandshakeFailures;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.transport.http.route.RadiusRoutes;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpHeaderValue;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the connections of the HTTP port, negotiates TLS, and closes the connections of slow clients. With TLS, the
 * first bytes of a connection decide whether it is TLS or plaintext.
 */
final class HttpConnector extends ServerConnector {
    static final int ACCEPTORS = 1;

    private static final int HEADER_BYTES_MAX = 8 << 10;
    /** Idle timeout between requests. A BNG polls /health every five seconds on one connection. */
    private static final long IDLE_TIMEOUT_MILLIS = 30_000;
    /** Minimum idle timeout while a request is read or answered. A long request timeout raises it. */
    private static final long REQUEST_IDLE_TIMEOUT_MILLIS = 10_000;

    private static final long DEADLINE_CHECK_MILLIS = 500;
    /** At the connection limit, a client still gets this long to begin its request. */
    private static final long EVICTABLE_AFTER_MILLIS = 1_000;
    /** One check evicts at most one connection in this many, so that clients which call regularly keep theirs. */
    private static final int EVICTED_ONE_IN = 8;

    private final @Nullable HandshakeFailures failures;
    private final boolean requiresTls;
    private final int connectionsMax;

    /**
     * Creates the connector. The server's first handler must be an {@link EntryHandler}.
     *
     * @param http Javalin's configuration, which accepts every decodable URI, so an id may contain encoded slashes
     */
    HttpConnector(Server server, HttpConfiguration http, HttpServer.Settings settings, int selectors, Meters meters) {
        super(server, null, null, null, ACCEPTORS, selectors, factories(http, settings));
        NodeTls tls = settings.tls();
        this.connectionsMax = settings.connectionsMax();
        this.failures = tls == null ? null : new HandshakeFailures(meters, "http");
        this.requiresTls = tls != null && tls.settings().clientMode() == TlsSettings.ClientMode.REQUIRE;
        InetSocketAddress address = settings.address();
        setHost(
                address.isUnresolved()
                        ? address.getHostString()
                        : address.getAddress().getHostAddress());
        setPort(address.getPort());
        setIdleTimeout(IDLE_TIMEOUT_MILLIS);
    }

    private static ConnectionFactory[] factories(HttpConfiguration http, HttpServer.Settings settings) {
        http.setSendServerVersion(false);
        // Javalin cannot decode the non-standard UTF-16 escapes and would answer 500.
        http.setUriCompliance(http.getUriCompliance().without("nexus", UriCompliance.Violation.UTF16_ENCODINGS));
        http.setRequestHeaderSize(HEADER_BYTES_MAX);
        http.setIdleTimeout(
                Math.max(REQUEST_IDLE_TIMEOUT_MILLIS, 2 * settings.timeout().toMillis()));
        HttpConnectionFactory plaintext = new HttpConnectionFactory(http);
        NodeTls tls = settings.tls();
        if (tls == null) {
            return new ConnectionFactory[] {plaintext};
        }
        // The Host header need not match the certificate: clients come by IP address or through a load balancer.
        http.addCustomizer(new SecureRequestCustomizer(false));
        SslContextFactory.Server context = new SslContextFactory.Server();
        context.setSslContext(tls.httpContext());
        context.setIncludeProtocols(NodeTls.PROTOCOLS.toArray(String[]::new));
        context.setWantClientAuth(true);
        context.setRenegotiationAllowed(false);
        SslConnectionFactory ssl = new SslConnectionFactory(context, plaintext.getProtocol());
        ssl.addBean(new HandshakeListener(tls));
        return new ConnectionFactory[] {new DetectorConnectionFactory(ssl), plaintext};
    }

    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
        TimedEndPoint endPoint = new TimedEndPoint(channel, selector, key, getScheduler(), failures, requiresTls);
        endPoint.setIdleTimeout(getIdleTimeout());
        return endPoint;
    }

    @Override
    protected void doStart() throws Exception {
        super.doStart();
        checkDeadlines();
    }

    /** Repeats until the connector stops its scheduler. */
    private void checkDeadlines() {
        getScheduler().schedule(this::checkDeadlines, DEADLINE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        closeOverdueConnections(System.nanoTime());
    }

    /**
     * Jetty's idle timeout only shuts down the output, and the connection keeps its place under the limit until the client
     * closes it or the timeout passes again. This method therefore closes idle connections too.
     */
    void closeOverdueConnections(long nowNanos) {
        record Idle(EndPoint endPoint, long millis) {}
        List<EndPoint> all = List.copyOf(getConnectedEndPoints());
        List<Idle> evictable = new ArrayList<>();
        for (EndPoint endPoint : all) {
            TimedEndPoint socket = TimedEndPoint.of(endPoint);
            long idleMillis = TimeUnit.NANOSECONDS.toMillis(socket.idleNanos(nowNanos));
            if (socket.isOverdue(nowNanos) || idleMillis > IDLE_TIMEOUT_MILLIS) {
                endPoint.close();
            } else if (all.size() >= connectionsMax && idleMillis > EVICTABLE_AFTER_MILLIS) {
                evictable.add(new Idle(endPoint, idleMillis));
            }
        }
        evictable.stream()
                .sorted(Comparator.comparingLong(Idle::millis).reversed())
                .limit(connectionsMax / EVICTED_ONE_IN)
                .forEach(idle -> idle.endPoint().close());
    }

    private record HandshakeListener(NodeTls tls) implements SslHandshakeListener {
        /** Verifies the client's chain again, because a resumed session skips the trust manager. */
        @Override
        public void handshakeSucceeded(Event event) throws SSLException {
            SSLSession session = event.getSSLEngine().getSession();
            X509Certificate[] chain = NodeTls.peerChain(session);
            TimedEndPoint endPoint = TimedEndPoint.of(event.getEndPoint());
            if (chain.length > 0 && !tls.isStillTrusted(chain, false)) {
                session.invalidate();
                var failure = new SSLHandshakeException("the certificate of the resumed session is no longer trusted");
                endPoint.onHandshakeFailed(failure);
                throw failure;
            }
            endPoint.onIdle();
        }

        @Override
        public void handshakeFailed(Event event, Throwable failure) {
            TimedEndPoint.of(event.getEndPoint()).onHandshakeFailed(failure);
        }
    }

    /** Suspends the header deadline during each request, and rejects plaintext requests where TLS is required. */
    static final class EntryHandler extends Handler.Wrapper {
        EntryHandler(Handler next) {
            super(next);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
            TimedEndPoint socket = TimedEndPoint.of(endPoint);
            socket.onHeadersReceived();
            Request.addCompletionListener(request, failure -> socket.onIdle());
            HttpConnector connector =
                    (HttpConnector) request.getConnectionMetaData().getConnector();
            if (connector.failures == null || !connector.requiresTls || endPoint.isSecure()) {
                return super.handle(request, response, callback);
            }
            connector.failures.record(socket.getRemoteSocketAddress(), HandshakeFailures.PLAINTEXT);
            response.setStatus(RadiusRoutes.denialStatus(
                    HttpStatus.BAD_REQUEST_400,
                    request.getHttpURI().getPath(),
                    request.getHeaders().get(RadiusRoutes.SECTION_HEADER)));
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain");
            response.getHeaders().put(HttpHeader.CONNECTION, HttpHeaderValue.CLOSE);
            Content.Sink.write(response, true, "This port requires TLS. Use https:// instead of http://.\n", callback);
            return true;
        }
    }
}
