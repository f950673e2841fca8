/**
 * The Java client library. Start with {@link io.nexus.api.client.NexusClient}, which gives each call one deadline,
 * retries where that is safe, and routes writes to the leader. The library depends only on gRPC, protobuf and the wire
 * types.
 *
 * <p>All classes are thread-safe, and only {@code BlockingNexus} blocks. Futures complete on network threads or the
 * client's timer ({@code nexus-client-timer}). Host names are resolved on {@code nexus-client-names}.
 */
@NullMarked
package io.nexus.api.client;

import org.jspecify.annotations.NullMarked;
