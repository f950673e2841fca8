/** Commands that manage subscriber, session and device records. */
@NullMarked
package io.nexus.cli.command.record;

import org.jspecify.annotations.NullMarked;
