package io.nexus.statemachine.model;

import io.nexus.crdt.Position;
import java.util.List;

/**
 * How a stream goes on after its group lost its majority: a new Raft group whose first entry makes the copy at
 * {@code parent} the stream's content and the following seq its first step. Decided once, by the meta group for a
 * segment and by the surviving nodes for the meta group.
 *
 * @param segment 0 for the meta group
 * @param number from 2; larger than all that the stream had
 * @param nonce random: two recoveries that chose the same number without knowing of each other differ in it
 * @param parent where the copy is that the stream goes on from; its seq is the fork point
 * @param members node ids of the new group, preferred owner first
 * @param holding nothing new is given out until it is settled what becomes of what other copies held
 */
public record Incarnation(int segment, int number, long nonce, Position parent, List<String> members, boolean holding) {
    public Incarnation {
        members = List.copyOf(members);
        if (parent.stream() != segment || number <= parent.incarnation() || members.isEmpty()) {
            throw new IllegalArgumentException("Invalid incarnation " + number + " of segment " + segment
                    + ": its parent is " + parent + " and it has " + members.size() + " voting replicas");
        }
    }

    /** True if a copy at this position is the one that the incarnation begins with. */
    public boolean beginsAt(Position position) {
        return position.sameBranch(parent)
                && position.seq() == parent.seq()
                && position.digest().equals(parent.digest())
                && position.live() == parent.live();
    }
}
