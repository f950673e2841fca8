package io.nexus.cluster.membership.bootstrap;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.address.HostAddresses;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.PeerDialer;
import io.nexus.cluster.peer.tls.RefusalLog;
import io.nexus.statemachine.model.ClusterPlan;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes the peer and Raft ports to other machines that call without TLS, unless they are members or listed peers.
 *
 * <p>The caller's source address must be that of a member, of a host in {@code cluster.peers} or, with
 * {@code cluster.auto_join}, of a pod of the same headless service. A node that has spent a join token is a member. The
 * cluster id and the node ids are no proof of membership, because every client can read them in the API's responses.
 */
public final class PlaintextCallerCheck implements ServerInterceptor {
    /** Part of the peer protocol: a restarting member recognizes this text in a refusal, so it must not change. */
    static final String MEMBER_AT_UNKNOWN_ADDRESS = "the caller has a member's id, but ";

    private static final String RAFT_PORT = "raft";

    /** Half of the deadline of a Hello. The wait occupies a thread of the peer port, but never an event loop. */
    private static final Duration DNS_WAIT_MAX = Duration.ofMillis(500);

    private final BootstrapConfig config;
    private final RefusalLog refusals;
    private final HostAddresses addresses;
    private volatile Supplier<@Nullable ClusterPlan> topology;

    public PlaintextCallerCheck(
            NodeIdentity identity, BootstrapConfig config, RefusalLog refusals, HeadlessService.Resolver resolver) {
        this.config = config;
        this.refusals = refusals;
        this.addresses = new HostAddresses(resolver, System::nanoTime);
        this.topology = identity::plan;
    }

    /** Takes the members from the current topology, because the one in {@code node.json} can lag behind it. */
    public void follow(TopologyTracker tracker) {
        topology = tracker::current;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        InetSocketAddress source =
                (InetSocketAddress) Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        // PeerAuthorizer checks a call with TLS, and the meta group checks the token of a join.
        boolean isCheckedElsewhere = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null
                || call.getMethodDescriptor()
                        .getFullMethodName()
                        .equals(ClusterServiceGrpc.getJoinMethod().getFullMethodName());
        Duration dnsWait = PeerServer.runsOnEventLoop(call) ? Duration.ZERO : DNS_WAIT_MAX;
        String refusal = isCheckedElsewhere
                ? null
                : refusal(source.getAddress(), headers, ClusterIdInterceptor.isBootstrapCall(call), dnsWait);
        if (refusal == null) {
            return next.startCall(call, headers);
        }
        refusals.record(PeerAuthorizer.PORT, "", source, refusal);
        call.close(Status.PERMISSION_DENIED.withDescription(refusal), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** Returns and logs the reason to refuse a call without TLS at the Raft port, or returns null. Never blocks. */
    public @Nullable String raftRefusal(InetSocketAddress source) {
        InetAddress address = source.getAddress();
        if (address.isLoopbackAddress() || addresses.contains(knownHosts(topology.get()), address, Duration.ZERO)) {
            return null;
        }
        String refusal = unknownAddress(address);
        refusals.record(RAFT_PORT, "", source, refusal);
        return refusal;
    }

    @Nullable
    String refusal(InetAddress source, Metadata headers, boolean isBootstrapCall, Duration dnsWait) {
        ClusterPlan plan = topology.get();
        // ClusterIdInterceptor refuses every other call to a blank node, and tells the caller to retry.
        if (source.isLoopbackAddress()
                || (plan == null && !isBootstrapCall)
                || addresses.contains(knownHosts(plan), source, dnsWait)) {
            return null;
        }
        String nodeId = Objects.requireNonNullElse(headers.get(PeerDialer.NODE), "");
        if (plan != null && plan.names(nodeId)) {
            return MEMBER_AT_UNKNOWN_ADDRESS + unknownAddress(source);
        }
        // A former member learns from the topology version in this refusal that it is no longer one.
        return plan != null && plan.clusterId().equals(headers.get(PeerDialer.CLUSTER))
                ? HeartbeatResponder.notAMember(nodeId, plan)
                : unknownAddress(source) + ". A new node needs a join token and `nexus join`";
    }

    private static String unknownAddress(InetAddress source) {
        return "the source address " + source.getHostAddress()
                + " belongs to no member and to no host in cluster.peers. A restarted pod is admitted once DNS has"
                + " its address. If a node has moved, list its new host in cluster.peers on the other nodes. If it"
                + " sends from another address than it advertises, use TLS (`nexus init`), or set NEXUS_AUTH=off on"
                + " all nodes";
    }

    private Set<String> knownHosts(@Nullable ClusterPlan plan) {
        Set<String> hosts = new HashSet<>();
        config.peers().all().forEach(address -> hosts.add(hostOf(address)));
        if (plan != null) {
            plan.nodes().forEach(node -> hosts.add(hostOf(node.peerAddr())));
        }
        if (config.autoJoin()) {
            HeadlessService.nameOf(config.peers()).ifPresent(hosts::add);
        }
        return hosts;
    }

    /** The resolver accepts an IPv6 address with its brackets. */
    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
