/** The clock that timestamps log entries, and its protection against wrong wall clocks. */
@NullMarked
package io.nexus.cluster.membership.clock;

import org.jspecify.annotations.NullMarked;
