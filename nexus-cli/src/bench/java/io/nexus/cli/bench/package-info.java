/**
 * Implements {@code nexus bench}, which runs a workload against an existing or a temporary cluster, verifies every
 * response and reports the results. One thread drives a run; calls complete on network threads.
 */
@NullMarked
package io.nexus.cli.bench;

import org.jspecify.annotations.NullMarked;
