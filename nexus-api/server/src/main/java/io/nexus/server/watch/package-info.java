/**
 * Streams changes to watchers from a bounded window of recent changes for each segment. A watcher has cursors rather
 * than a queue. One serving thread owns the state of all watchers, two bulk threads read snapshots and may block on
 * disk, and the segments' writer threads only append changes and wake the serving thread.
 */
@NullMarked
package io.nexus.server.watch;

import org.jspecify.annotations.NullMarked;
