package io.nexus.server.transport.grpc.inbound;

import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.server.transport.LargeRequestLimit;
import org.jspecify.annotations.Nullable;

/**
 * The limits on the requests of one gRPC method on one server.
 *
 * @param largeRequests null if the method serves any number of requests at a time
 * @param isPublic whether a caller needs no credential
 */
record MethodLimits(int messageBytesMax, @Nullable LargeRequestLimit largeRequests, boolean isPublic) {
    /** A request of {@code SyncGateway} can have a page of 2,000 allocations. */
    static final int SYNC_MESSAGE_BYTES_MAX = 1 << 20;

    private static final int MESSAGE_BYTES_MAX = 64 << 10;

    /** Throws if the method has no access rule, which fails the start of the server. */
    static MethodLimits create(String fullMethodName) {
        boolean isPublic = AccessRules.of(fullMethodName).permission() == Permission.PUBLIC;
        if (fullMethodName.equals(SyncServiceGrpc.getSyncGatewayMethod().getFullMethodName())) {
            return new MethodLimits(SYNC_MESSAGE_BYTES_MAX, LargeRequestLimit.forPages(), isPublic);
        }
        return new MethodLimits(MESSAGE_BYTES_MAX, isPublic ? LargeRequestLimit.forPublicMethod() : null, isPublic);
    }
}
