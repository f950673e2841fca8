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
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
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

    /** etcd's default for {@code --max-txn-ops}. */
    private static final int OPERATIONS_MAX = 128;

    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN = KVGrpc.getTxnMethod();
    private static final MethodDescriptor<RangeRequest, RangeResponse> RANGE = KVGrpc.getRangeMethod();

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<UnaryGrpcCalls> nodes = new ArrayList<>();
    private final String version;
    private final SubscriberJobs jobs;
    private final boolean isBatched;

    Etcd(Path program, Path dir, int basePort, int addresses, boolean isBatched) {
        this.isBatched = isBatched;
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
    public boolean sendsAtOnce() {
        return !isBatched;
    }

    @Override
    public Job allocate() {
        return jobs.allocate(new CallBatcher(
                isBatched ? OPERATIONS_MAX / 2 : 1,
                subscribers -> call(TXN, writes(subscribers), TxnResponse::getSucceeded)));
    }

    /** Single lookups are linearizable, which is etcd's default. Batched ones read the local replica, as Nexus does. */
    @Override
    public Job lookup() {
        return jobs.lookup(
                isBatched
                        ? new CallBatcher(
                                OPERATIONS_MAX,
                                subscribers -> call(
                                        TXN,
                                        reads(subscribers),
                                        response -> response.getResponsesList().stream()
                                                .allMatch(each ->
                                                        each.getResponseRange().getCount() == 1)))
                        : new CallBatcher(
                                1, one -> call(RANGE, range(key(one.get(0))), response -> response.getCount() == 1)));
    }

    private <Q, R> CompletableFuture<Boolean> call(MethodDescriptor<Q, R> method, Q request, Predicate<R> isRight) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        nodes.get(ThreadLocalRandom.current().nextInt(NODES))
                .call(
                        method,
                        request,
                        response -> result.complete(isRight.test(response)),
                        result::completeExceptionally);
        return result;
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

    /** Writes both keys of each subscriber if none exists. */
    private static TxnRequest writes(List<Integer> subscribers) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int number : subscribers) {
            ByteString subscriber = ByteString.copyFromUtf8(key(number));
            ByteString address = ByteString.copyFromUtf8("a/" + number);
            txn.addCompare(absent(subscriber))
                    .addCompare(absent(address))
                    .addSuccess(put(subscriber, address))
                    .addSuccess(put(address, subscriber));
        }
        return txn.build();
    }

    private static TxnRequest reads(List<Integer> subscribers) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        subscribers.forEach(number -> txn.addSuccess(RequestOp.newBuilder()
                .setRequestRange(range(key(number)).toBuilder().setSerializable(true))));
        return txn.build();
    }

    private static String key(int subscriber) {
        return "s/" + SubscriberJobs.name(subscriber);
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
