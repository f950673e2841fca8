/** Generates the manual pages and the completion script of the packages from the command tree. */
@NullMarked
package io.nexus.cli.manual;

import org.jspecify.annotations.NullMarked;
