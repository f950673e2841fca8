package io.nexus.crdt;

/** The reason why a repair failed. */
public enum RepairFailure {
    /** Too many rows differ; a full transfer is cheaper. */
    TOO_MUCH,
    /** The source's rows do not match its own position. */
    SOURCE_WRONG,
    /** The corrected rows do not match the source's digest. */
    MISFIT,
    /** The call failed, was refused or timed out. */
    BROKEN
}
