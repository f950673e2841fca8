package io.nexus.statemachine.model;

import io.nexus.crdt.Position;
import java.util.List;

/**
 * The decision to restart a segment that has lost its quorum. A new Raft group starts from a surviving replica: its
 * first log entry adopts that replica's state, and its first change set follows the {@code parent} sequence number. The
 * decision is made once, by the meta group for a segment and by the surviving nodes for the meta group.
 *
 * @param segment 0 for the meta group
 * @param number the new epoch: at least 2, and higher than all earlier ones of the segment
 * @param nonce a random value that distinguishes two independent recoveries that chose the same number
 * @param parent the position of the surviving replica; its sequence number is the fork point
 * @param members the node ids of the new group's voting replicas, preferred leader first
 * @param holding whether new allocations are suspended until the contents of the other replicas have been reconciled
 */
public record Incarnation(int segment, int number, long nonce, Position parent, List<String> members, boolean holding) {
    public Incarnation {
        members = List.copyOf(members);
        if (parent.stream() != segment || number <= parent.incarnation() || members.isEmpty()) {
            throw new IllegalArgumentException("Invalid incarnation " + number + " of segment " + segment
                    + ": its parent is " + parent + " and it has " + members.size() + " voting replicas");
        }
    }

    /** Returns whether a replica at this position has exactly the state that the incarnation starts from. */
    public boolean beginsAt(Position position) {
        return position.sameBranch(parent)
                && position.seq() == parent.seq()
                && position.digest().equals(parent.digest())
                && position.live() == parent.live();
    }
}
