package io.nexus.statemachine.model;

/**
 * The stored form of a token that admits one node to the cluster. Only its requester knows the token itself.
 *
 * @param hash the SHA-256 of the token, in hex
 * @param expiresMillis the expiry time, in the replicated state's clock
 * @param usedBy the id of the node that used the token; empty if unused
 */
public record JoinToken(String hash, long expiresMillis, String usedBy) {
    /** The maximum number of tokens stored at a time. */
    public static final int TOKENS_MAX = 64;
}
