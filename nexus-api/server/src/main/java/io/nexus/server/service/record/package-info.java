/** Reads and writes subscriber, session and device records. */
@NullMarked
package io.nexus.server.service.record;

import org.jspecify.annotations.NullMarked;
