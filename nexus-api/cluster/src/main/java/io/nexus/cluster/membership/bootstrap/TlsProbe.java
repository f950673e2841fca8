package io.nexus.cluster.membership.bootstrap;

import io.nexus.api.client.node.HostAndPort;
import io.nexus.cluster.tls.GrpcTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * Finds out whether a port speaks TLS. A port that requires TLS just closes a plaintext connection, as a node that is
 * restarting would.
 */
final class TlsProbe {
    private static final int TIMEOUT_MILLIS = 1_000;

    private TlsProbe() {}

    /** Sends a ClientHello and returns whether a handshake record comes back. Blocks for up to two seconds. */
    static boolean speaksTls(String address) {
        try (Socket socket = new Socket()) {
            HostAndPort target = HostAndPort.parse(address);
            socket.connect(new InetSocketAddress(target.host(), target.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(clientHello());
            InputStream reply = socket.getInputStream();
            return reply.read() == GrpcTls.HANDSHAKE_RECORD;
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }

    private static byte[] clientHello() throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[0], null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }
}
