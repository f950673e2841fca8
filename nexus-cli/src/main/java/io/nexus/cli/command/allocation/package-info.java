/** Commands that allocate, release, look up and watch addresses. */
@NullMarked
package io.nexus.cli.command.allocation;

import org.jspecify.annotations.NullMarked;
