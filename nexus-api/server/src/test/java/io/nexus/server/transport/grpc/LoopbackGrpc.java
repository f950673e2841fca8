package io.nexus.server.transport.grpc;

import io.grpc.BindableService;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.transport.ResponseMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** The public API's real server on loopback, over a node in the heap. */
public final class LoopbackGrpc {
    private LoopbackGrpc() {}

    /** Listens when it returns, on any free port; whoever starts it closes it. */
    public static GrpcServer serve(LocalCluster cluster, BindableService... services) throws IOException {
        return serve(cluster, Duration.ofSeconds(5), services);
    }

    static GrpcServer serve(LocalCluster cluster, Duration requestTimeout, BindableService... services)
            throws IOException {
        return serve(cluster, requestTimeout, ResponseMemory.SENDING_TIME_MAX, services);
    }

    static GrpcServer serve(
            LocalCluster cluster, Duration requestTimeout, Duration sendingTimeMax, BindableService... services)
            throws IOException {
        GrpcServer.Settings settings = new GrpcServer.Settings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                1_000,
                requestTimeout,
                Duration.ofSeconds(60),
                null);
        GrpcServer server = new GrpcServer(settings, List.of(services), cluster.accessControl(), cluster.meters);
        server.start(sendingTimeMax);
        return server;
    }
}
