package io.nexus.cluster.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if Netty lacks its native epoll transport, without which peer and Raft sockets have no TCP user timeout. */
public final class EpollCheck {
    private static final Logger LOG = LoggerFactory.getLogger(EpollCheck.class);
    private static final AtomicBoolean CHECKED = new AtomicBoolean();

    private EpollCheck() {}

    /** Checks gRPC's and Ratis's copy of Netty, once in this JVM. */
    public static void warnOnce() {
        if (CHECKED.getAndSet(true)) {
            return;
        }
        Throwable cause = Epoll.isAvailable()
                ? org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll.unavailabilityCause()
                : Epoll.unavailabilityCause();
        if (cause != null) {
            LOG.warn(
                    "Netty's native epoll transport is not available, so a connection to a vanished peer can stay open"
                            + " for many minutes. On Linux, install the Debian package or the tarball, or set"
                            + " java.io.tmpdir (now {}) to a directory that is not mounted noexec. Cause: {}",
                    System.getProperty("java.io.tmpdir"),
                    rootCause(cause).toString());
        }
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }
}
