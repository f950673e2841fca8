/** The commands that set up a secure cluster and manage its certificates. They work on local files only. */
@NullMarked
package io.nexus.cli.command.setup;

import org.jspecify.annotations.NullMarked;
