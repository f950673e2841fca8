package io.nexus.cluster.raft.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Probes the TCP port on which a Ratis server listens. Stateless. */
public final class RaftPort {
    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    private RaftPort() {}

    /**
     * Returns true if the host refuses the connection, which means that the process is gone. Returns false if it
     * accepts or stays silent. Blocks for up to 200 ms, plus the time to resolve the host name.
     */
    public static boolean refusesConnections(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        String hostWithoutBrackets = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(hostWithoutBrackets, Integer.parseInt(address.substring(colon + 1))),
                    CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    /**
     * Checks that Ratis will be able to bind its port. Ratis binds late in the startup, and exits the JVM if that
     * fails, before Nexus can report the cause.
     *
     * @throws IOException if the address is in use or does not belong to this machine
     */
    public static void requireFree(String host, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new IOException("Cannot listen for Raft on " + host + ":" + port + ": " + e.getMessage(), e);
        }
    }
}
