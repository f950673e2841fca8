/**
 * Generates and measures load against any system that completes calls by callback, in an open loop (fixed rate) or a
 * closed loop (fixed concurrency). Calls may complete on any thread; results are read after the run has ended.
 */
@NullMarked
package io.nexus.cli.bench.load;

import org.jspecify.annotations.NullMarked;
