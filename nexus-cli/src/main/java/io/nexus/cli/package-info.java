/** The entry point of the {@code nexus} command, its command tree and its help. A command runs on one thread. */
@NullMarked
package io.nexus.cli;

import org.jspecify.annotations.NullMarked;
