/** Starts nodes on the local machine, as processes or inside this JVM. */
@NullMarked
package io.nexus.cli.local;

import org.jspecify.annotations.NullMarked;
