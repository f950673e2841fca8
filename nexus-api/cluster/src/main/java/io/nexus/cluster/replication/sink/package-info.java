/**
 * The receiving end of the feed: keeps the read replicas of this node caught up. One writer thread applies all changes,
 * and one more thread runs repairs.
 */
@NullMarked
package io.nexus.cluster.replication.sink;

import org.jspecify.annotations.NullMarked;
