/** Commands that run, inspect and change a cluster. */
@NullMarked
package io.nexus.cli.command.cluster;

import org.jspecify.annotations.NullMarked;
