/**
 * Makes and restores backups. A backup is a directory with a manifest and one file of sorted rows for each segment that
 * changed since the base backup. The classes run on one thread and block on disk and network.
 */
@NullMarked
package io.nexus.cli.backup;

import org.jspecify.annotations.NullMarked;
