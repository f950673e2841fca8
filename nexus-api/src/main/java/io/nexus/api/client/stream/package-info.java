/**
 * Batches calls on one gRPC stream per node, for applications that make thousands per second. Thread-safe and
 * non-blocking. Replies arrive on network threads.
 */
@NullMarked
package io.nexus.api.client.stream;

import org.jspecify.annotations.NullMarked;
