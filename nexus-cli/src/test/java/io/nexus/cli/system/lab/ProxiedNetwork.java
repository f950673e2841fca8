package io.nexus.cli.system.lab;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/**
 * For machines without namespaces: nodes on loopback addresses of their own, and everybody reaches them through a proxy
 * on another one. The proxy finds out which node has connected, and treats the bytes of each direction as the shape of
 * the network says; who is no node is let through. A cut holds the bytes back, as TCP would, and a lost packet is bytes
 * that come {@link Pipe#RESEND_MILLIS} later.
 *
 * <p>A thread for each listening port and each direction of a connection; all end with the network.
 */
final class ProxiedNetwork implements Network {
    private final int basePort;
    private final SocketOwners owners;
    private final List<ServerSocket> listening = new ArrayList<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Route> dropped = ConcurrentHashMap.newKeySet();
    private volatile Shape shape;

    private record Route(int from, int to, int port) {}

    /**
     * @param basePort first of four ports that are free on all loopback addresses
     * @param pids the process of a node, as it is now; empty: it does not run
     */
    ProxiedNetwork(int nodes, int basePort, IntFunction<java.util.Optional<Long>> pids) throws IOException {
        this.basePort = basePort;
        this.shape = Shape.clear(nodes);
        this.owners = new SocketOwners(nodes, pids);
        for (int node = 0; node < nodes; node++) {
            for (int offset = 0; offset < 4; offset++) {
                listen(node, basePort + offset);
            }
        }
    }

    private static String inner(int node) {
        return "127.0.1." + (node + 1);
    }

    private static String outer(int node) {
        return "127.0.2." + (node + 1);
    }

    private void listen(int node, int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getByName(outer(node)), port));
        listening.add(server);
        start("proxy-" + node + "-" + port, () -> accept(server, node, port));
    }

    private void accept(ServerSocket server, int node, int port) {
        while (!server.isClosed()) {
            try {
                Socket caller = server.accept();
                open.add(caller);
                start("proxy-to-" + node, () -> connect(caller, node, port));
            } catch (IOException e) {
                return; // closed
            }
        }
    }

    private void connect(Socket caller, int node, int port) {
        Socket target = new Socket();
        try {
            int from = owners.nodeOf(caller.getPort(), port);
            target.connect(new InetSocketAddress(inner(node), port), 1000);
            open.add(target);
            start("pipe-back-" + node, () -> pipe(target, caller, new Route(node, from, caller.getPort())));
            pipe(caller, target, new Route(from, node, port));
        } catch (IOException e) {
            end(caller, target);
        }
    }

    private void pipe(Socket in, Socket out, Route route) {
        try {
            new Pipe(in, out, () -> link(route)).run();
        } finally {
            end(in, out);
        }
    }

    private Shape.Link link(Route route) {
        if (route.from < 0 || route.to < 0) {
            return Shape.Link.CLEAR;
        }
        return dropped.contains(route) ? Shape.Link.CUT : shape.link(route.from, route.to);
    }

    private void end(Socket... sockets) {
        for (Socket socket : sockets) {
            open.remove(socket);
            try {
                socket.close();
            } catch (IOException e) {
                // closed all the same
            }
        }
    }

    private static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public String kind() {
        return "loopback, with proxies between the nodes";
    }

    @Override
    public List<String> on(int node) {
        return List.of();
    }

    @Override
    public Map<String, String> configuration(int node) {
        Map<String, String> values = new TreeMap<>();
        values.put("NEXUS_GRPC_ADDR", inner(node) + ":" + basePort);
        values.put("NEXUS_HTTP_ADDR", inner(node) + ":" + (basePort + 1));
        values.put("NEXUS_PEER_ADDR", inner(node) + ":" + (basePort + 2));
        values.put("NEXUS_RAFT_ADDR", inner(node) + ":" + (basePort + 3));
        values.put("NEXUS_ADVERTISE_HOST", outer(node));
        return values;
    }

    @Override
    public String grpc(int node) {
        return inner(node) + ":" + basePort;
    }

    @Override
    public String http(int node) {
        return inner(node) + ":" + (basePort + 1);
    }

    @Override
    public String peer(int node) {
        return outer(node) + ":" + (basePort + 2);
    }

    @Override
    public void shape(Shape next) {
        shape = next;
        dropped.clear();
    }

    @Override
    public void dropPackets(int from, int to, Port port) {
        dropped.add(new Route(from, to, basePort + port.offset));
    }

    @Override
    public void close() {
        for (ServerSocket server : listening) {
            try {
                server.close();
            } catch (IOException e) {
                // closed all the same
            }
        }
        open.forEach(this::end);
    }
}
