/**
 * Types shared by both ends of the feed, which replicates committed changes to read replicas.
 *
 * <p>A <em>stream</em> is the feed of one segment and has the segment's number. It consists of change sets
 * ({@code Step}), numbered by {@code seq}. A node that falls too far behind receives a snapshot instead. Senders keep
 * bounded windows and cursors rather than a queue per receiver, and nothing here blocks an event loop.
 */
@NullMarked
package io.nexus.cluster.replication;

import org.jspecify.annotations.NullMarked;
