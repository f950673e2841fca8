/**
 * The nodes that a client knows: one channel each, health tracking and load balancing. Thread-safe. Only DNS resolution
 * blocks, and it has its own thread.
 */
@NullMarked
package io.nexus.api.client.node;

import org.jspecify.annotations.NullMarked;
