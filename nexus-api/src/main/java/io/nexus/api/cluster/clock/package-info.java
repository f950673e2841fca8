/** The clock that timestamps log entries, and its protection against wrong wall clocks. */
@NullMarked
package io.nexus.api.cluster.clock;

import org.jspecify.annotations.NullMarked;
