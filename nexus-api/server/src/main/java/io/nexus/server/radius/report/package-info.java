/** The counters of RADIUS traffic on each node, and the report that merges them and judges a cut-over. */
@NullMarked
package io.nexus.server.radius.report;

import org.jspecify.annotations.NullMarked;
