package io.nexus.cli.tenancy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.server.access.AccessRules;

/**
 * One HTTP request or RPC.
 *
 * @param credential the name of the caller's credential
 * @param target an HTTP method with a path and query, or a full gRPC method name as in {@link AccessRules}
 * @param body the HTTP body, or the request message in the JSON mapping of protobuf; a missing node for none
 */
record Call(String credential, String target, JsonNode body) {
    static final ObjectMapper JSON = new ObjectMapper();

    /** Returns a call whose body is JSON with single quotes, or empty. */
    static Call of(String credential, String target, String body) {
        try {
            return new Call(credential, target, JSON.readTree(body.replace('\'', '"')));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(body, e);
        }
    }

    boolean isRpc() {
        return target.startsWith("nexus.");
    }

    @Override
    public String toString() {
        return credential + ": " + target + " " + body;
    }
}
