/**
 * The causal-length set (CLSet) of allocated addresses, and the feed that copies it to every node.
 *
 * <h2>Where to start</h2>
 *
 * <ol>
 *   <li>{@link io.nexus.crdt.CausalLength} is the counter that each address has. It is odd while the address is
 *       allocated, and the API calls it the generation.
 *   <li>{@link io.nexus.crdt.ElementState#join} is the CLSet's merge: the greater length wins, and between equal
 *       lengths the later change.
 *   <li>{@link io.nexus.crdt.Step} is a change set: the rows that one batch of a segment's Raft log has changed, and
 *       the resulting {@link io.nexus.crdt.Position}. A stream is the sequence of one segment's change sets.
 *   <li>{@link io.nexus.crdt.StreamReceiver} is the state machine with which a read replica follows a stream, and
 *       {@link io.nexus.crdt.FeedRing} keeps the recent change sets for the sender.
 * </ol>
 *
 * <p>The subpackage {@code repair} finds the rows in which two replicas differ. The subpackage {@code records} is a
 * separate CRDT, for records that any node may write.
 *
 * <h2>Why replicas take changes in order</h2>
 *
 * <p>The join does not depend on the order of changes, but it looks at one address at a time. A replica that joined
 * changes as they arrived could show a subscriber who moves at both addresses, or at neither. It would also have to
 * keep a row for every free address, in order to reject a late change, and it would have no position at which its
 * {@link io.nexus.crdt.Digest} could be compared with the leader's. Only a segment's Raft log changes a length, so an
 * order exists already, and replicas follow it. They use the join to check that a change set takes no address
 * backwards. {@code docs/design/read-path.md} states the conditions under which the join and the feed agree.
 *
 * <p>The package uses no threads, clocks, sockets or logging, and any thread may use its value types.
 */
@NullMarked
package io.nexus.crdt;

import org.jspecify.annotations.NullMarked;
