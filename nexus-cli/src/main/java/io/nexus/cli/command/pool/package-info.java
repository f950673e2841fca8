/** Commands that manage pools, pool groups and ISP configurations. */
@NullMarked
package io.nexus.cli.command.pool;

import org.jspecify.annotations.NullMarked;
