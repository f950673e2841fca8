/** Commands for import, export, backup and restore. */
@NullMarked
package io.nexus.cli.command.data;

import org.jspecify.annotations.NullMarked;
