/** The directory that {@code nexus init} writes: a certificate authority, node configurations and CLI profiles. */
@NullMarked
package io.nexus.cli.pki;

import org.jspecify.annotations.NullMarked;
