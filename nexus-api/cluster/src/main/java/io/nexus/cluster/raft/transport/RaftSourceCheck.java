package io.nexus.cluster.raft.transport;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Lets a call without TLS reach Ratis only if its source address is admitted. A refusal has the status UNAVAILABLE,
 * because this node may not know a member's new address yet. {@link RaftSenderCheck} checks the calls with TLS.
 *
 * @param refusals returns the reason to refuse a source address, or null; must not block, as it runs on an event loop
 */
record RaftSourceCheck(Function<InetSocketAddress, @Nullable String> refusals) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        InetSocketAddress source =
                (InetSocketAddress) Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        String refusal =
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null ? refusals.apply(source) : null;
        if (refusal == null) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription("The sender is refused: " + refusal), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
