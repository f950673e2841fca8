/** The options of {@code nexus bench} and its subcommands. The code in {@code src/bench} runs the benchmarks. */
@NullMarked
package io.nexus.cli.command.bench;

import org.jspecify.annotations.NullMarked;
