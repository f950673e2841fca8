/**
 * Replicates subscriber, session and device records. They are a CRDT that every node may write.
 *
 * <p>One writer thread owns the local replica and applies both local and remote writes. A write never blocks its
 * caller, and its future completes on the writer thread. Reads run on the caller's thread and may block on disk.
 */
@NullMarked
package io.nexus.cluster.replication.records;

import org.jspecify.annotations.NullMarked;
