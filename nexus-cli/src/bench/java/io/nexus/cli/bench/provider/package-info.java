/** The entry point of the benchmark jar, which holds everything in {@code src/bench}. */
@NullMarked
package io.nexus.cli.bench.provider;

import org.jspecify.annotations.NullMarked;
