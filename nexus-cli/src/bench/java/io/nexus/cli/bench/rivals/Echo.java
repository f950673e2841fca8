package io.nexus.cli.bench.rivals;

import io.grpc.ManagedChannel;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.cli.bench.fleet.FailureReason;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.StreamedGrpcCalls;
import io.nexus.cli.bench.fleet.UnaryGrpcCalls;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.process.ServerProcess;
import io.nexus.cli.command.bench.CallMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the gRPC echo server as a rival, in one or more processes that are called round robin. It stores nothing. */
public final class Echo implements Rival {
    private static final String POOL = "bench-0a1b2c3d-0";

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<ManagedChannel> connections = new ArrayList<>();
    private final EchoCalls calls;
    private final SubscriberJobs jobs = new SubscriberJobs(Integer.MAX_VALUE);

    /**
     * @param launcher the {@code nexus} script
     * @param port the port of the first process; the others use the following ports
     * @param connections the total number of connections to all processes
     */
    public Echo(Path launcher, Path dir, int port, int processes, int connections, CallMode callMode) {
        for (int i = 0; i < processes; i++) {
            String processPort = Integer.toString(port + i);
            this.servers.add(ServerProcess.start(
                    "echo-" + processPort,
                    dir,
                    Map.of(),
                    List.of(launcher.toString(), "bench", "echo", "--port", processPort)));
        }
        for (int i = 0; i < connections; i++) {
            this.connections.add(Fleet.connect("127.0.0.1:" + (port + i % processes)));
        }
        Duration timeout = Duration.ofSeconds(10);
        this.calls = callMode == CallMode.unary
                ? new UnaryEcho(new UnaryGrpcCalls(this.connections, timeout))
                : new StreamedEcho(new StreamedGrpcCalls(this.connections, timeout));
        for (int i = 0; i < processes; i++) {
            servers.get(i).awaitPort(port + i, Duration.ofSeconds(30));
        }
    }

    @Override
    public String version() {
        return "grpc-java echo" + (servers.size() == 1 ? "" : ", " + servers.size() + " processes");
    }

    @Override
    public String durability() {
        return "keeps nothing";
    }

    @Override
    public Job allocate() {
        return jobs.allocate((subscriber, ticket) -> calls.allocate(
                AllocateRequest.newBuilder()
                        .setSubscriberId(SubscriberJobs.name(subscriber))
                        .setPoolId(POOL)
                        .build(),
                ticket));
    }

    @Override
    public Job lookup() {
        return jobs.lookup((subscriber, ticket) -> calls.lookup(
                LookupRequest.newBuilder()
                        .setSubscriberId(SubscriberJobs.name(subscriber))
                        .setPoolId(POOL)
                        .build(),
                ticket));
    }

    /** The two echo calls, unary or streamed. */
    private interface EchoCalls {
        void allocate(AllocateRequest request, Job.Ticket ticket);

        void lookup(LookupRequest request, Job.Ticket ticket);
    }

    private record UnaryEcho(UnaryGrpcCalls calls) implements EchoCalls {
        @Override
        public void allocate(AllocateRequest request, Job.Ticket ticket) {
            calls.call(
                    EchoService.ALLOCATE, request, response -> ticket.succeeded(0), failure -> failed(ticket, failure));
        }

        @Override
        public void lookup(LookupRequest request, Job.Ticket ticket) {
            calls.call(
                    EchoService.LOOKUP, request, response -> ticket.succeeded(0), failure -> failed(ticket, failure));
        }
    }

    private record StreamedEcho(StreamedGrpcCalls calls) implements EchoCalls {
        @Override
        public void allocate(AllocateRequest request, Job.Ticket ticket) {
            calls.allocate(request, response -> ticket.succeeded(0), failure -> failed(ticket, failure));
        }

        @Override
        public void lookup(LookupRequest request, Job.Ticket ticket) {
            calls.lookup(request, response -> ticket.succeeded(0), failure -> failed(ticket, failure));
        }
    }

    private static void failed(Job.Ticket ticket, Throwable failure) {
        ticket.failed(0, FailureReason.of(failure));
    }

    @Override
    public double cpuSeconds() {
        return servers.stream().mapToDouble(ServerProcess::cpuSeconds).sum();
    }

    @Override
    public void close() {
        connections.forEach(ManagedChannel::shutdownNow);
        servers.forEach(ServerProcess::close);
    }
}
