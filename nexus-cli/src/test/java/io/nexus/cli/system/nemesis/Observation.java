package io.nexus.cli.system.nemesis;

/**
 * One answer of one node about a value that only grows.
 *
 * @param subject names the value, for example the newest allocation of a pool
 * @param endNanos when the answer arrived; the node held this version by then
 */
record Observation(String subject, long version, long endNanos) {}
