/** The options of {@code nexus bench} and its subcommands. {@code io.nexus.cli.bench} implements them. */
@NullMarked
package io.nexus.cli.command.bench;

import org.jspecify.annotations.NullMarked;
