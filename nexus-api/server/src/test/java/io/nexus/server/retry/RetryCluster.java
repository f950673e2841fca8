package io.nexus.server.retry;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.nexus.api.client.call.Failure;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.server.admin.backup.CatalogueRestorer;
import io.nexus.server.admin.backup.PoolRestorer;
import io.nexus.server.admin.backup.RestoreEndpoint;
import io.nexus.server.alert.CollisionService;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.access.CredentialDirectory;
import io.nexus.server.service.access.CredentialService;
import io.nexus.server.service.access.ReplicationConfirmation;
import io.nexus.server.service.cluster.MembershipService;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.SingleReplicaPools;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.transport.grpc.AccessInterceptor;
import io.nexus.server.transport.grpc.AlertEndpoint;
import io.nexus.server.transport.grpc.AllocationEndpoint;
import io.nexus.server.transport.grpc.BlockEndpoint;
import io.nexus.server.transport.grpc.ClusterEndpoint;
import io.nexus.server.transport.grpc.CredentialEndpoint;
import io.nexus.server.transport.grpc.GatewayEndpoint;
import io.nexus.server.transport.grpc.GroupEndpoint;
import io.nexus.server.transport.grpc.GrpcServer;
import io.nexus.server.transport.grpc.IspEndpoint;
import io.nexus.server.transport.grpc.LoopbackGrpc;
import io.nexus.server.transport.grpc.PoolEndpoint;
import io.nexus.server.transport.grpc.RecordEndpoint;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.rows.BindingKeys;
import io.nexus.statemachine.rows.RowKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A {@link LocalCluster} behind the real gRPC endpoints, which a test calls by RPC name. */
final class RetryCluster implements AutoCloseable {
    /** Catalogue rows that only track requests: CREATION, REMOVAL and RECEIPT. */
    private static final Set<Integer> REQUEST_ROWS = Set.of(0x2F, 0x31, CatalogueKeys.RECEIPT);

    final LocalCluster cluster = new LocalCluster();
    private final Map<String, MethodDescriptor<?, ?>> methods = new HashMap<>();
    private final GrpcServer server;
    private final ManagedChannel channel;

    /** @param reason empty for a success */
    record Result(Message response, String reason) {
        boolean isSuccess() {
            return reason.isEmpty();
        }
    }

    RetryCluster() {
        ClusterView memberList =
                new ThreeNodeView(List.of(LocalCluster.plan().nodes().get(0), admit("n1"), admit("n2")));
        PoolGroupReader reader = new PoolGroupReader(cluster.store, Runnable::run);
        BindableService[] services = {
            new AllocationEndpoint(cluster.allocations, cluster.lookupService),
            new AlertEndpoint(cluster.alerts, new CollisionService(cluster.router)),
            new GatewayEndpoint(cluster.gateways),
            new PoolEndpoint(cluster.pools, cluster.lookupService),
            new BlockEndpoint(cluster.pools.blocks()),
            new GroupEndpoint(cluster.catalogue.groups(), cluster.pools),
            new IspEndpoint(cluster.catalogue.isps()),
            new RecordEndpoint(cluster.records),
            new CredentialEndpoint(
                    new CredentialService(
                            new CredentialDirectory(cluster.store),
                            List.of(),
                            new CatalogueCalls(cluster.router),
                            cluster.catalogue.replicaFreshness(),
                            new ReplicationConfirmation(
                                    new ThreeNodeView(LocalCluster.plan().nodes()), cluster.store, node -> null)),
                    () -> Instant.ofEpochMilli(cluster.clockMillis.get())),
            new ClusterEndpoint(
                    cluster.cluster,
                    new MembershipService(
                            memberList,
                            cluster.router,
                            ReplicationFactor.fixed(3),
                            () -> Instant.ofEpochMilli(cluster.clockMillis.get()),
                            memberList.plan().nodes().get(0))),
            new RestoreEndpoint(
                    new PoolRestorer(
                            cluster.router, new SingleReplicaPools(memberList, ReplicationFactor.fixed(3)), () -> "c"),
                    new CatalogueRestorer(cluster.router, reader),
                    null,
                    AccessInterceptor::context)
        };
        for (BindableService service : services) {
            service.bindService()
                    .getServiceDescriptor()
                    .getMethods()
                    .forEach(method -> methods.put(method.getBareMethodName(), method));
        }
        try {
            server = LoopbackGrpc.serve(cluster, services);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .directExecutor()
                .build();
    }

    private NodeEntry admit(String name) {
        NodeEntry node = new NodeEntry(name, name, name + ":2", name + ":3", name + ":0", name + ":1");
        for (Command command : List.of(
                new Command.IssueToken(name, cluster.clockMillis.get() + 1_000),
                new Command.AdmitNode(node, name),
                new Command.MarkNode(name, null, MembershipState.ACTIVE))) {
            cluster.router.submit(0, 0, command, LocalCluster.deadlineNanos()).join();
        }
        return node;
    }

    int port() {
        return server.port();
    }

    /** Parses a request from protobuf text format. */
    Message request(String rpc, String text) {
        Message prototype = (Message)
                ((MethodDescriptor.PrototypeMarshaller<?>) methods.get(rpc).getRequestMarshaller())
                        .getMessagePrototype();
        Message.Builder builder = prototype.newBuilderForType();
        try {
            TextFormat.merge(text, builder);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        return builder.build();
    }

    @SuppressWarnings("unchecked") // every method takes and returns a message
    Result call(String rpc, Message request) {
        MethodDescriptor<Message, Message> method = (MethodDescriptor<Message, Message>) methods.get(rpc);
        try {
            return new Result(ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request), "");
        } catch (StatusRuntimeException e) {
            String reason = Failure.of(e, true).reason();
            if (reason.isEmpty() || reason.equals("INVARIANT_BROKEN")) {
                throw new AssertionError(rpc + " " + request, e);
            }
            return new Result(null, reason);
        }
    }

    Result call(String rpc, String text) {
        return call(rpc, request(rpc, text));
    }

    /** Fails the test unless the call succeeds. */
    Message succeed(String rpc, String text) {
        Result result = call(rpc, text);
        if (!result.isSuccess()) {
            throw new AssertionError(rpc + " " + text + ": " + result.reason());
        }
        return result.response();
    }

    /** False for rows that only track requests, cache a pool group's revision, or follow the clock of any entry. */
    static boolean isState(byte[] key) {
        if (key[0] == RowKeys.BNG) {
            return false; // even a refused call or a retry shows that its BNG is reachable
        }
        byte kind = RowKeys.kind(key);
        return kind != RowKeys.RECENT
                && kind != RowKeys.EXPIRY_GUARD
                && !REQUEST_ROWS.contains((int) kind)
                && (kind != RowKeys.GROUP_BINDING || BindingKeys.isBinding(key));
    }

    /** All state rows of all segments, and all records with their versions. */
    Map<String, String> state() {
        HexFormat hex = HexFormat.of();
        Map<String, String> state = new TreeMap<>();
        LocalCluster.segments()
                .forEach(segment -> cluster.store.segment(segment).scan(new byte[0], (key, value) -> {
                    if (isState(key)) {
                        state.put(hex.formatHex(key) + " in segment " + segment, hex.formatHex(value));
                    }
                }));
        for (RecordKind kind : RecordKind.values()) {
            cluster.records
                    .list(kind, "", "", 0, LocalCluster.deadline())
                    .join()
                    .views()
                    .forEach(view ->
                            state.put(kind + " " + view.id(), view.version().text()));
        }
        return state;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.close();
        cluster.close();
    }

    /** Three nodes, of which n2 is down and so may be removed. */
    private record ThreeNodeView(List<NodeEntry> nodes) implements ClusterView {
        @Override
        public String selfId() {
            return LocalCluster.NODE;
        }

        @Override
        public ClusterPlan plan() {
            return LocalCluster.plan().next(nodes, LocalCluster.plan().votersBySegment());
        }

        @Override
        public Liveness liveness(String nodeId) {
            return new Liveness(nodeId.equals("n2") ? State.DOWN : State.UP, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }
}
