package io.nexus.statemachine.model;

/** How a pool has come to know that it may have lost writes. The order is part of the durable format. */
public enum LossCause {
    /** Below feature level 6, no cause is recorded. */
    UNSTATED,
    /** An operator has restored the pool, recovered its segment, or told it to learn. */
    OPERATOR,
    /** An accounting packet had a Class attribute that names a forgotten lease. */
    CLASS,
    /** A lookup had the consistency token of a forgotten write. */
    TOKEN,
    /** A node has found that the disks of a majority were rolled back. */
    DISKS;

    /** Returns the cause that an operator's command states in a cluster with this feature level. */
    public static LossCause ofOperator(int featureLevel) {
        return featureLevel < FeatureLevel.LEVEL_6 ? UNSTATED : OPERATOR;
    }
}
