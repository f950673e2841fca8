/** Judges what needs an operator's action now, for the status page and {@code nexus alerts}. */
@NullMarked
package io.nexus.server.alert;

import org.jspecify.annotations.NullMarked;
