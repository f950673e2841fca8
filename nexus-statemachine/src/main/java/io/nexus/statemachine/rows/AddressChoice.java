package io.nexus.statemachine.rows;

/**
 * Who has chosen the address of a lease. After lost writes, a pool needs to know whether a client without a BNG allocates in it.
 * A row records this only if its other fields would mislead, which needs feature level 6. Stored by ordinal.
 */
public enum AddressChoice {
    /** The other fields decide. */
    UNRECORDED,
    /** An import has named the address. It is not repeated day by day, as the requests of billing are. */
    IMPORTED,
    /** A client without a BNG has allocated the address, and a BNG has used it since. */
    PROVISIONED
}
