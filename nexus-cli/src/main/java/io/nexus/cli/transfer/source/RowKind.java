package io.nexus.cli.transfer.source;

/** The kind of object that a row describes. */
public enum RowKind {
    POOL,
    ALLOCATION,
    RESERVATION
}
