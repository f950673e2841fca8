/**
 * The benchmark scenarios. Each workload prepares its pools, runs one or more phases and reports the results. A
 * workload runs on one thread; its calls complete on network threads.
 */
@NullMarked
package io.nexus.cli.bench.workload;

import org.jspecify.annotations.NullMarked;
