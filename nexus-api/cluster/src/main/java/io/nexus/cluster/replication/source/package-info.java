/**
 * The sending end of the feed: streams changes and snapshots to other nodes. One serving thread sends all change sets,
 * and a few bulk threads serve snapshots and repairs.
 */
@NullMarked
package io.nexus.cluster.replication.source;

import org.jspecify.annotations.NullMarked;
