/**
 * Multi-writer records. The last writer wins by hybrid logical clock, and version vectors track known writes and detect
 * concurrent ones. The package uses no threads, clocks, sockets or logging; one thread drives it.
 */
@NullMarked
package io.nexus.crdt.records;

import org.jspecify.annotations.NullMarked;
