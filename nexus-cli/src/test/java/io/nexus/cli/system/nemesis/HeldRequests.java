package io.nexus.cli.system.nemesis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.nexus.api.client.ClientSecurity;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.StatusRequest;
import io.nexus.cli.system.lab.LabNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the headers of requests to one node, and holds their bodies back until the test asks for the responses. */
final class HeldRequests implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;

    private final LabNode node;
    private final ClientSecurity security;
    private final String authorization;
    private final ManagedChannel channel;
    private final List<Socket> sockets = new ArrayList<>();

    HeldRequests(LabNode node, ClientSecurity security, String key) {
        this.node = node;
        this.security = security.withApiKey(key);
        this.authorization = "Bearer " + key;
        this.channel = this.security.newChannelBuilder(node.grpcAddress()).build();
    }

    /** Starts a unary call. The result sends the request message, and returns the call's status code. */
    <Q, R> Callable<Status.Code> grpc(MethodDescriptor<Q, R> method, Q request) {
        // gRPC flushes the headers without a message only for a streaming call.
        ClientCall<Q, R> call = channel.newCall(
                method.toBuilder()
                        .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                        .build(),
                // The default deadline of five seconds may end during a revocation.
                CallOptions.DEFAULT.withDeadlineAfter(2L * TIMEOUT_SECONDS, TimeUnit.SECONDS));
        CompletableFuture<Status.Code> code = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        code.complete(status.getCode());
                    }
                },
                new Metadata());
        call.request(1);
        // The response to a later call on the same connection shows that the node has read the headers and accepts the
        // key.
        ClientCalls.blockingUnaryCall(
                channel, ClusterServiceGrpc.getStatusMethod(), CallOptions.DEFAULT, StatusRequest.getDefaultInstance());
        return () -> {
            call.sendMessage(request);
            call.halfClose();
            return code.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        };
    }

    /** Starts an HTTP request. The result sends the body, and returns the status line. */
    Callable<String> http(String method, String path, String json) throws IOException {
        URI server = URI.create("https://" + node.process().httpAddress());
        Socket socket = security.newSslContext()
                .orElseThrow()
                .getSocketFactory()
                .createSocket(server.getHost(), server.getPort());
        sockets.add(socket);
        socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
        String head = String.join(
                "\r\n",
                method + " " + path + " HTTP/1.1",
                "Host: " + server.getAuthority(),
                "Authorization: " + authorization,
                "Content-Type: application/json",
                "Content-Length: " + json.length(),
                "",
                "");
        socket.getOutputStream().write(head.getBytes(US_ASCII));
        return () -> {
            socket.getOutputStream().write(json.getBytes(US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
        };
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
