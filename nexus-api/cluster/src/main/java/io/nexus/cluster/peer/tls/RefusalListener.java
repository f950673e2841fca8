package io.nexus.cluster.peer.tls;

/** Receives the refusals of callers that tried to act as a node, at the limited rate of the log. Must not block. */
@FunctionalInterface
public interface RefusalListener {
    /**
     * Reports one refusal.
     *
     * @param port {@code peer}, {@code raft} or, for a join, {@code grpc}
     * @param subject the subject of the caller's certificate; empty if the caller has no verified one
     * @param source the caller's IP address
     */
    void onRefusal(String port, String subject, String source, String reason);
}
