/** The {@code nexus key} commands, which manage the credentials of clients. */
@NullMarked
package io.nexus.cli.command.credential;

import org.jspecify.annotations.NullMarked;
