package io.nexus.api.raft.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Where Ratis listens. Stateless. */
public final class RaftPort {
    private static final int ANSWER_MILLIS = 200;

    private RaftPort() {}

    /**
     * True if the machine answers that nobody listens there: the process is gone. False if somebody does, or if nobody
     * says anything. Blocks for a fifth of a second, and for the name if it is not known yet.
     */
    public static boolean refuses(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(bare, Integer.parseInt(address.substring(colon + 1))), ANSWER_MILLIS);
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    /**
     * Ratis ends the process without a word of ours if it cannot bind, and does so late: look first.
     *
     * @throws IOException if the address is taken, or not of this machine
     */
    public static void requireFree(String host, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new IOException("raft cannot listen on " + host + ":" + port + ": " + e.getMessage(), e);
        }
    }
}
