/**
 * Rebuilds a segment whose Raft group has permanently lost its quorum.
 *
 * <p>Raft cannot elect a leader or change its configuration without a quorum, so recovery replaces the group with a new
 * one that has an empty log. Leader Completeness does not hold across that step: an entry that only the lost replicas
 * stored is gone, even if it was committed. {@code RecoveryRun} lists the steps. The classes use these terms:
 *
 * <ul>
 *   <li>An <em>incarnation</em> is the epoch of a segment. Each has its own Raft group, and a random nonce that
 *       distinguishes two recoveries that chose the same number.
 *   <li>The <em>source</em> is the surviving replica whose state machine (its <em>rows</em>) the new group starts from.
 *   <li>A <em>tail</em> consists of the log entries after the source's last applied index. The survivors cannot tell
 *       whether they were committed.
 *   <li>A <em>branch</em> is the history of one incarnation. A replica has diverged if it applied changes beyond the
 *       point at which a newer incarnation forked.
 *   <li>An <em>orphan</em> is an allocation that a client may have been granted, but that the new incarnation lacks.
 *       The segment <em>adopts</em> it if the address is still free.
 *   <li>A rebuilt segment is <em>unsettled</em>, and refuses new allocations, until the orphans have been submitted to
 *       it. A rebuilt meta group is unsettled until it has learned the pools that the segments know.
 * </ul>
 */
@NullMarked
package io.nexus.server.admin.recovery;

import org.jspecify.annotations.NullMarked;
