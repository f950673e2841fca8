package io.nexus.cli.bench.rivals;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.nexus.cli.bench.fleet.FailureReason;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.UnaryGrpcCalls;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.process.ServerProcess;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a three-node etcd cluster as a rival. An allocation is one transaction that writes a subscriber key and an
 * address key if neither exists. etcd cannot search for a free address, so the client chooses it, which makes this job
 * easier than that of the other systems.
 *
 * <p>The calls use jetcd's generated messages over the same gRPC client as the calls to Nexus.
 */
final class Etcd implements Rival {
    private static final int NODES = 3;
    private static final int CONNECTIONS_EACH = 2;

    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN = KVGrpc.getTxnMethod();
    private static final MethodDescriptor<RangeRequest, RangeResponse> RANGE = KVGrpc.getRangeMethod();

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<UnaryGrpcCalls> nodes = new ArrayList<>();
    private final String version;
    private final SubscriberJobs jobs;

    Etcd(Path program, Path dir, int basePort, int addresses) {
        this.jobs = new SubscriberJobs(addresses);
        this.version = ServerProcess.run(dir, List.of(program.toString(), "--version"))
                .lines()
                .findFirst()
                .orElse("")
                .replace(" Version:", "");
        try {
            for (int i = 0; i < NODES; i++) {
                servers.add(start(program, dir, basePort, i));
            }
            for (int i = 0; i < NODES; i++) {
                servers.get(i).awaitPort(basePort + 10 * i, Duration.ofSeconds(30));
                List<ManagedChannel> nodeChannels = new ArrayList<>();
                for (int c = 0; c < CONNECTIONS_EACH; c++) {
                    nodeChannels.add(Fleet.connect("127.0.0.1:" + (basePort + 10 * i)));
                }
                channels.addAll(nodeChannels);
                nodes.add(new UnaryGrpcCalls(nodeChannels, Duration.ofSeconds(10)));
            }
            awaitLeader();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static ServerProcess start(Path program, Path dir, int basePort, int i) {
        String all = IntStream.range(0, NODES)
                .mapToObj(n -> "e" + n + "=http://127.0.0.1:" + (basePort + 10 * n + 1))
                .collect(Collectors.joining(","));
        String client = "http://127.0.0.1:" + (basePort + 10 * i);
        String peer = "http://127.0.0.1:" + (basePort + 10 * i + 1);
        return ServerProcess.start(
                "e" + i,
                dir,
                Map.of("ETCD_UNSUPPORTED_ARCH", "arm64"), // Only etcd on arm64 reads this.
                List.of(
                        program.toString(),
                        "--name=e" + i,
                        "--data-dir=" + dir.resolve("e" + i),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + all,
                        "--initial-cluster-state=new",
                        "--logger=zap",
                        "--log-level=warn"));
    }

    private void awaitLeader() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            CompletableFuture<RangeResponse> response = new CompletableFuture<>();
            nodes.get(0).call(RANGE, range("leader?"), response::complete, response::completeExceptionally);
            if (response.handle((value, failure) -> failure == null).join()) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new CommandException(ExitCode.FAILED, "etcd did not elect a leader within 30 seconds.");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public String durability() {
        return "3 copies, fsync";
    }

    @Override
    public Job allocate() {
        return jobs.allocate((subscriber, ticket) -> node(ticket)
                .call(
                        TXN,
                        txn("s/" + SubscriberJobs.name(subscriber), "a/" + subscriber),
                        response -> complete(response.getSucceeded(), ticket),
                        failure -> ticket.failed(0, FailureReason.of(failure))));
    }

    /** Lookups are linearizable, which is etcd's default. */
    @Override
    public Job lookup() {
        return jobs.lookup((subscriber, ticket) -> node(ticket)
                .call(
                        RANGE,
                        range("s/" + SubscriberJobs.name(subscriber)),
                        response -> complete(response.getCount() == 1, ticket),
                        failure -> ticket.failed(0, FailureReason.of(failure))));
    }

    private UnaryGrpcCalls node(Job.Ticket ticket) {
        return nodes.get(ticket.slot() % NODES);
    }

    private static void complete(boolean expected, Job.Ticket ticket) {
        if (expected) {
            ticket.succeeded(0);
        } else {
            ticket.failed(0, "WRONG_ANSWER");
        }
    }

    @Override
    public double cpuSeconds() {
        return servers.stream().mapToDouble(ServerProcess::cpuSeconds).sum();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(ServerProcess::close);
    }

    /** Writes both keys if neither exists. */
    private static TxnRequest txn(String subscriberKey, String addressKey) {
        ByteString subscriber = ByteString.copyFromUtf8(subscriberKey);
        ByteString address = ByteString.copyFromUtf8(addressKey);
        return TxnRequest.newBuilder()
                .addCompare(absent(subscriber))
                .addCompare(absent(address))
                .addSuccess(put(subscriber, address))
                .addSuccess(put(address, subscriber))
                .build();
    }

    private static Compare absent(ByteString key) {
        return Compare.newBuilder()
                .setResult(Compare.CompareResult.EQUAL)
                .setTarget(Compare.CompareTarget.CREATE)
                .setKey(key)
                .setCreateRevision(0)
                .build();
    }

    private static RequestOp put(ByteString key, ByteString value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))
                .build();
    }

    private static RangeRequest range(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }
}
