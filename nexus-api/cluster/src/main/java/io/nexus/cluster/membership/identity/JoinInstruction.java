package io.nexus.cluster.membership.identity;

/**
 * Tells a blank node to join a running cluster.
 *
 * @param address the {@code host:port} of the public gRPC port of a node in that cluster
 * @param token a single-use join token
 */
public record JoinInstruction(String address, String token) {
    @Override
    public String toString() {
        return "JoinInstruction[" + address + "]"; // omits the token, which is a secret
    }
}
