/**
 * Cross-checks a segment's rows, position, subscriber index, counters, history and in-memory allocator state. An audit
 * reads one snapshot and runs on one thread, which blocks on disk and on the supplied throttle.
 */
@NullMarked
package io.nexus.statemachine.audit;

import org.jspecify.annotations.NullMarked;
