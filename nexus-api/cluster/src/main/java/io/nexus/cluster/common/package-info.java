/** Utilities without domain logic: files, API keys, and the parsers of typed times and durations. */
@NullMarked
package io.nexus.cluster.common;

import org.jspecify.annotations.NullMarked;
