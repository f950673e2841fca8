/** The entry point of the benchmark jar, which holds this package, {@code rivals} and {@code baseline}. */
@NullMarked
package io.nexus.cli.bench.provider;

import org.jspecify.annotations.NullMarked;
