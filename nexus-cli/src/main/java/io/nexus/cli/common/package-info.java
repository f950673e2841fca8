/** Exit codes, the command exception and the version, which all CLI packages use. */
@NullMarked
package io.nexus.cli.common;

import org.jspecify.annotations.NullMarked;
