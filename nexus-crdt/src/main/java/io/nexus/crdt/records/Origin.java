package io.nexus.crdt.records;

import java.util.UUID;

/**
 * A writer of records: one incarnation of a node. A node that may have lost writes it had already sent starts a new
 * incarnation, so that it never reuses a sequence number.
 *
 * @param incarnation greater than all earlier ones of the node, and never reused
 */
public record Origin(UUID node, long incarnation) implements Comparable<Origin> {
    @Override
    public int compareTo(Origin other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : Long.compareUnsigned(incarnation, other.incarnation);
    }
}
