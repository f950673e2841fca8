/** The format of a node's log. */
@NullMarked
package io.nexus.cli.logging;

import org.jspecify.annotations.NullMarked;
