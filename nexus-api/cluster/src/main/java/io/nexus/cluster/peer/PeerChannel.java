package io.nexus.cluster.peer;

import io.grpc.ManagedChannel;
import io.nexus.cluster.peer.tls.ServerVerifier;
import org.jspecify.annotations.Nullable;

/**
 * A long-lived channel to another node. Its owner must replace it once it is outdated.
 *
 * @param verifier null for plaintext
 */
public record PeerChannel(ManagedChannel channel, @Nullable ServerVerifier verifier) {
    /** See {@link ServerVerifier#isOutdated}. */
    public boolean isOutdated() {
        return verifier != null && verifier.isOutdated();
    }

    /** Cancels the calls in flight. */
    public void close() {
        channel.shutdownNow();
    }
}
