package io.nexus.cluster.raft.workaround;

import org.apache.ratis.thirdparty.io.netty.bootstrap.ChannelInitializerExtension;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelConfig;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;

/**
 * Makes the kernel close a Raft connection whose remote host is silent, so that gRPC resolves the peer's name again and
 * reconnects. Ratis 3.3.0 sets no keepalive, and its request timeout leaves the connection open: a leader would write
 * to a vanished host until TCP gives up, after about a quarter of an hour.
 *
 * <p>The probes are TCP keepalives rather than HTTP/2 pings, for two reasons. A gRPC server with default settings
 * answers frequent pings with GOAWAY. And a peer that is only slow or paused keeps its connections, because its kernel
 * responds.
 *
 * <p>Ratis offers no access to its channel builders, so this class is a Netty extension. Only the Netty that is shaded
 * into Ratis loads it, through {@link java.util.ServiceLoader}, which requires it to be public. It can be removed when
 * {@code NewIpSystemTest} passes without it.
 */
public final class RaftSocketOptions extends ChannelInitializerExtension {
    private static final String EXTENSIONS_PROPERTY = "org.apache.ratis.thirdparty.io.netty.bootstrap.extensions";

    /** How long data or a keepalive probe may stay unacknowledged. Allows four retransmissions on a lossy link. */
    private static final int SILENCE_TIMEOUT_MILLIS = 5_000;
    /**
     * Netty's default of 30 s would keep a channel dialling the peer's former address. Allows one SYN retransmission.
     */
    private static final int CONNECT_TIMEOUT_MILLIS = 2_500;
    /** Probes cover connections that carry only vote requests, and are idle between elections. */
    private static final int KEEPALIVE_IDLE_SECONDS = 2;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 1;

    /** Must run before Ratis opens its first socket in this JVM, because Netty looks for extensions only once. */
    public static void enable() {
        System.setProperty(EXTENSIONS_PROPERTY, "serviceload");
    }

    @Override
    public void postInitializeClientChannel(Channel channel) {
        channel.config().setConnectTimeoutMillis(CONNECT_TIMEOUT_MILLIS);
        detectSilence(channel.config());
    }

    /** Frees the server's end of a connection that the client abandoned during a partition. */
    @Override
    public void postInitializeServerChildChannel(Channel channel) {
        detectSilence(channel.config());
    }

    /** Only the epoll transport knows the TCP options. A node without it logs a warning when it starts. */
    private static void detectSilence(ChannelConfig socket) {
        socket.setOption(ChannelOption.SO_KEEPALIVE, true);
        socket.setOption(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
        socket.setOption(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_INTERVAL_SECONDS);
        socket.setOption(EpollChannelOption.TCP_USER_TIMEOUT, SILENCE_TIMEOUT_MILLIS);
    }
}
