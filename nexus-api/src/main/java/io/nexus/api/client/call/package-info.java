/**
 * Runs unary calls with retries: classifies failures, decides which requests may be resent, and applies backoff and
 * hedging. Attempts start on the calling thread, the client's timer or a network thread, and their results arrive on
 * network threads. Nothing blocks.
 */
@NullMarked
package io.nexus.api.client.call;

import org.jspecify.annotations.NullMarked;
