/** The benchmark commands. */
@NullMarked
package io.nexus.cli.command.bench;

import org.jspecify.annotations.NullMarked;
