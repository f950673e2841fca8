/**
 * Detects performance regressions. Both terms of a ratio are measured in one run on one machine, so the result can be
 * compared with the baseline in the repository, which comes from other hardware. A check runs on one thread.
 */
@NullMarked
package io.nexus.cli.bench.baseline;

import org.jspecify.annotations.NullMarked;
