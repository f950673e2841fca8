package io.nexus.cluster.raft.group;

import com.sun.management.OperatingSystemMXBean;
import io.nexus.cluster.raft.transport.RaftTransport;
import io.nexus.cluster.raft.workaround.ElectionGuard;
import io.nexus.cluster.raft.workaround.TornAppendTracker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the cost of a log entry in Ratis alone, by the number of Raft groups that write concurrently. It runs three
 * servers in this JVM with the Nexus settings, an empty state machine and real syncs. As on a node, each group has one
 * entry in flight. {@code cpuMicros} divided by {@code entries} is the CPU time of one entry on all three replicas.
 *
 * <p>{@code mvn -q -Pjmh -DskipTests verify -Djmh.args="Raft -f 1 -wi 12 -w 5 -i 5 -r 5"}
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class RaftBench {
    private static final int MEMBERS = 3;
    private static final long LEADER_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final Message ENTRY = Message.valueOf("x".repeat(1_000));

    @Param({"1", "4", "12"})
    public int groups;

    private final RatisRequestIds ids = new RatisRequestIds();
    private final OperatingSystemMXBean process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final List<RaftServer> servers = new ArrayList<>();
    private final List<RaftTransport> transports = new ArrayList<>();
    private final List<RaftServer.Division> leaders = new ArrayList<>();
    private Path directory = Path.of("");

    /** Counters that JMH reports per second. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    public static class Counts {
        public long entries;
        public long cpuMicros;
    }

    private static final class Idle extends BaseStateMachine {
        private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext entry) {
            updateLastAppliedTermIndex(
                    entry.getLogEntry().getTerm(), entry.getLogEntry().getIndex());
            return DONE;
        }
    }

    @Setup(Level.Trial)
    public void start() throws IOException {
        directory = Files.createTempDirectory("nexus-jmh");
        List<RaftPeer> peers = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            peers.add(RaftPeer.newBuilder()
                    .setId("n" + i)
                    .setAddress("127.0.0.1:" + freePort())
                    .build());
        }
        for (RaftPeer peer : peers) {
            servers.add(server(peer));
        }
        for (int number = 1; number <= groups; number++) {
            RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, number)), peers);
            for (RaftServer server : servers) {
                server.groupManagement(
                        GroupManagementRequest.newAdd(ids.client(), server.getId(), ids.next(), group, true));
            }
        }
        for (int number = 1; number <= groups; number++) {
            leaders.add(leader(RaftGroupId.valueOf(new UUID(1, number))));
        }
    }

    private RaftServer server(RaftPeer peer) throws IOException {
        String address = peer.getAddress();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        RaftTransport transport = new RaftTransport(
                peer.getId().toString(),
                group -> Long.MAX_VALUE,
                group -> null,
                new ElectionGuard(() -> false, group -> null, new TornAppendTracker(group -> null)),
                member -> {},
                () -> 0,
                null,
                source -> null);
        Parameters parameters = new Parameters();
        transport.customize(parameters);
        transports.add(transport);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(peer.getId().toString()))
                .setStateMachineRegistry(group -> new Idle())
                .setProperties(RatisSettings.properties(
                        directory.resolve(peer.getId().toString()), "127.0.0.1", port, Map.of()))
                .setParameters(parameters)
                .build();
        server.start();
        return server;
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private RaftServer.Division leader(RaftGroupId group) throws IOException {
        long end = System.nanoTime() + LEADER_NANOS;
        while (System.nanoTime() - end < 0) {
            for (RaftServer server : servers) {
                RaftServer.Division division = server.getDivision(group);
                if (division.getInfo().isLeaderReady()) {
                    return division;
                }
            }
            Thread.onSpinWait();
        }
        throw new IOException("No leader was elected in " + group);
    }

    /** Writes one entry to each Raft group, in parallel. */
    @Benchmark
    public void round(Counts counts) throws IOException {
        long cpu = process.getProcessCpuTime();
        List<CompletableFuture<RaftClientReply>> replies = new ArrayList<>(groups);
        for (RaftServer.Division leader : leaders) {
            RaftClientRequest request = RaftClientRequest.newBuilder()
                    .setClientId(ids.client())
                    .setServerId(leader.getId())
                    .setGroupId(leader.getMemberId().getGroupId())
                    .setCallId(ids.next())
                    .setMessage(ENTRY)
                    .setType(RaftClientRequest.writeRequestType())
                    .build();
            replies.add(((RaftClientAsynchronousProtocol) leader).submitClientRequestAsync(request));
        }
        for (CompletableFuture<RaftClientReply> reply : replies) {
            if (!reply.join().isSuccess()) {
                throw new IOException("Failed to write an entry: " + reply.join());
            }
        }
        counts.entries += groups;
        counts.cpuMicros += (process.getProcessCpuTime() - cpu) / 1_000;
    }

    @TearDown(Level.Trial)
    public void stop() throws IOException {
        for (RaftServer server : servers) {
            server.close();
        }
        transports.forEach(RaftTransport::close);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
