package io.nexus.cli.command.option;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.ClientSecurity;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Opens gRPC channels to single nodes for long-running calls. The caller shuts the channel down. */
public final class NodeChannel {
    private static final int MESSAGE_BYTES_MAX = 16 << 20;
    /**
     * A node that froze or lost power does not close its connections. A node allows a keepalive ping every 10
     * seconds, but {@code nexus backup} also reads from nodes of old releases, which allow only one per 30 seconds.
     */
    private static final long KEEP_ALIVE_SECONDS = 35;

    private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 10;

    private NodeChannel() {}

    public static ManagedChannel open(String address, ClientSecurity security) {
        return security.newChannelBuilder(address)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /**
     * Opens a channel to the first node that responds, or throws the last failure.
     *
     * @param probe probes a node; it must be read-only and have a deadline
     */
    public static ManagedChannel open(ConnectionOptions options, Consumer<ManagedChannel> probe) {
        StatusRuntimeException last = null;
        for (String address : options.servers()) {
            ManagedChannel channel = open(address, options.security());
            try {
                probe.accept(channel);
                return channel;
            } catch (StatusRuntimeException e) {
                channel.shutdownNow();
                last = e;
                Status.Code code = e.getStatus().getCode();
                if (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED) {
                    break;
                }
            }
        }
        throw Objects.requireNonNull(last);
    }
}
