package io.nexus.cluster.membership.identity;

/** A node's progress in entering a cluster. The constant names are stored in {@code node.json} and must not change. */
public enum BootstrapStage {
    /** The node has accepted no topology and belongs to no cluster. */
    BLANK,
    /**
     * The node has accepted an initial topology and will never accept another. It does not know yet whether all other
     * nodes have accepted it, and runs no Raft group.
     */
    ACCEPTED,
    /** The initial topology is committed, and the node is creating the Raft groups assigned to it. */
    FORMING,
    /**
     * The node has joined a running cluster, as a new node or as a replacement. It is creating empty replicas of any
     * Raft groups assigned to it, which their leaders will fill.
     */
    REPLACING,
    /** The node has created its Raft groups. From now on, missing files mean data loss. */
    FOUNDED;

    /** Returns whether the node's topology is committed, which means that its cluster exists. */
    public boolean isCommitted() {
        return compareTo(FORMING) >= 0;
    }
}
