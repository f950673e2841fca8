package io.nexus.api.client.call;

import java.time.Duration;

/**
 * The limits that apply to all calls of a client.
 *
 * @param attemptTimeout the time limit of one attempt, if several nodes are known
 * @param maxInFlight the maximum number of calls in flight; further calls fail immediately
 * @param hedgeShare the maximum fraction of reads that may be hedged, from 0 (none) to 1
 */
public record CallLimits(Duration attemptTimeout, int maxInFlight, double hedgeShare) {}
