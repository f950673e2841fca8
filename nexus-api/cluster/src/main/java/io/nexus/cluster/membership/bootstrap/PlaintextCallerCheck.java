package io.nexus.cluster.membership.bootstrap;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.address.HostAddresses;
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
import org.jspecify.annotations.Nullable;

/**
 * Closes the peer port to other machines that call without TLS, unless they are members or listed peers.
 *
 * <p>A member is recognized by the cluster id or its node id, which every release sends with each call. Both are random
 * UUIDs that a node tells only to callers that it has admitted, and a node that has spent a join token has such a node
 * id. Members therefore depend neither on DNS nor on their source addresses, which change with a pod's restart, a move
 * or NAT. The Raft port needs no check of its own, because it accepts only messages that name the recipient's node id.
 *
 * <p>A blank node knows no id yet. It may make the bootstrap calls if its source address is that of a host in
 * {@code cluster.peers}, of a member whose disk it may replace, or, with {@code cluster.auto_join}, of a pod of the same
 * headless service.
 */
public final class PlaintextCallerCheck implements ServerInterceptor {
    /** Half of the deadline of a Hello. The wait occupies a thread of the peer port, but never an event loop. */
    private static final Duration DNS_WAIT_MAX = Duration.ofMillis(500);

    private final NodeIdentity identity;
    private final BootstrapConfig config;
    private final RefusalLog refusals;
    private final HostAddresses addresses;

    public PlaintextCallerCheck(
            NodeIdentity identity, BootstrapConfig config, RefusalLog refusals, HeadlessService.Resolver resolver) {
        this.identity = identity;
        this.config = config;
        this.refusals = refusals;
        this.addresses = new HostAddresses(resolver, DNS_WAIT_MAX, System::nanoTime);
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
        String refusal = isCheckedElsewhere
                ? null
                : refusal(source.getAddress(), headers, ClusterIdInterceptor.isBootstrapCall(call));
        if (refusal == null) {
            return next.startCall(call, headers);
        }
        refusals.record(PeerAuthorizer.PORT, "", source, refusal);
        call.close(Status.PERMISSION_DENIED.withDescription(refusal), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    @Nullable
    String refusal(InetAddress source, Metadata headers, boolean isBootstrapCall) {
        ClusterPlan plan = identity.plan();
        if (source.isLoopbackAddress() || (plan != null && isMember(plan, headers))) {
            return null;
        }
        if (!isBootstrapCall) {
            // ClusterIdInterceptor refuses every such call to a blank node, and tells the caller to retry.
            return plan == null ? null : "this node belongs to another cluster";
        }
        return addresses.contains(knownHosts(plan), source)
                ? null
                : "the caller's source address " + source.getHostAddress()
                        + " belongs to no member and to no host in cluster.peers. A new node needs a join token and"
                        + " `nexus join`. If a listed node sends from another address than it advertises, use TLS"
                        + " (`nexus init`), or set NEXUS_AUTH=off on all nodes";
    }

    private static boolean isMember(ClusterPlan plan, Metadata headers) {
        return plan.clusterId().equals(headers.get(PeerDialer.CLUSTER))
                || plan.names(Objects.requireNonNullElse(headers.get(PeerDialer.NODE), ""));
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
