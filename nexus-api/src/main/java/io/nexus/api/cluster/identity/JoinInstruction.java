package io.nexus.api.cluster.identity;

/**
 * That a blank node is to join a running cluster.
 *
 * @param address {@code host:port} where a node of the cluster serves gRPC
 * @param token good for one join
 */
public record JoinInstruction(String address, String token) {
    @Override
    public String toString() {
        return "JoinOrder[" + address + "]"; // the token is nobody's business
    }
}
