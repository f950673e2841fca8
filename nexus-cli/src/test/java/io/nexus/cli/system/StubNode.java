package io.nexus.cli.system;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server on loopback that takes the place of a node, and answers every request with one status. Thread-safe. */
final class StubNode implements AutoCloseable {
    /** In place of a status: the node closes the connection. */
    static final int NO_ANSWER = 0;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Integer> status = CompletableFuture.completedFuture(204);

    StubNode() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Also answers the requests that wait since {@link #freeze}. */
    void respondWith(int newStatus) {
        CompletableFuture<Integer> previous = status;
        status = CompletableFuture.completedFuture(newStatus);
        previous.complete(newStatus);
    }

    /** Accepts requests from now on, but does not answer them. */
    void freeze() {
        status = new CompletableFuture<>();
    }

    /** Returns the bodies of the requests so far. */
    List<String> requests() {
        return List.copyOf(requests);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
            int code = status.join();
            if (code == NO_ANSWER) {
                return;
            }
            if (code == 204) {
                exchange.sendResponseHeaders(code, -1);
                return;
            }
            byte[] body = ("{\"error\":\"status " + code + "\"}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        respondWith(503);
        server.stop(0);
        threads.shutdown();
    }
}
