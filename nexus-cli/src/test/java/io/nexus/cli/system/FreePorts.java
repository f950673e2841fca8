package io.nexus.cli.system;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.concurrent.atomic.AtomicLong;

/** Ports on loopback that nobody uses at the moment, for a cluster of three. */
public final class FreePorts {
    private static final int FIRST = 21_000;
    /** All below the ports that the system gives to whoever asks for any. */
    private static final int RANGES = 110;

    private static final int WIDTH = 100;
    private static final AtomicLong NEXT_UDP =
            new AtomicLong(ProcessHandle.current().pid() * WIDTH);

    private FreePorts() {}

    /** Where to begin to look depends on the process: two runs on one machine shall not find the same ports free. */
    public static int base() throws IOException {
        long start = ProcessHandle.current().pid();
        for (int i = 0; i < RANGES; i++) {
            int base = FIRST + (int) ((start + i) % RANGES) * WIDTH;
            if (free(base)) {
                return base;
            }
        }
        throw new IOException("no free ports");
    }

    /** Returns a UDP port on loopback. It lies below the ephemeral ports, so no client takes it before its server starts. */
    static int udp() {
        for (int attempt = 0; attempt < RANGES * WIDTH; attempt++) {
            int port = FIRST + (int) (NEXT_UDP.getAndIncrement() % (RANGES * WIDTH));
            try (DatagramSocket probe = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (SocketException inUse) {
                // The next port may be free.
            }
        }
        throw new IllegalStateException("no free UDP port");
    }

    private static boolean free(int base) {
        for (int i = 0; i < 3; i++) {
            for (int offset = 0; offset < 4; offset++) {
                try (ServerSocket probe =
                        new ServerSocket(base + 10 * i + offset, 1, InetAddress.getLoopbackAddress())) {
                    probe.setReuseAddress(true);
                } catch (IOException e) {
                    return false;
                }
            }
        }
        return true;
    }
}
