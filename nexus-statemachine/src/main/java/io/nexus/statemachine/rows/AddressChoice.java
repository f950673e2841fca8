package io.nexus.statemachine.rows;

/**
 * Who has chosen the address of a lease. After lost writes, a pool needs to know whether it chooses addresses for a client without a BNG.
 * A row records this only if its other fields would mislead, which needs feature level 6.
 */
public enum AddressChoice {
    /** The other fields decide. */
    UNRECORDED,
    /** An operator, an import or a client such as billing has named the address. */
    NAMED,
    /** The pool has chosen the address for a client without a BNG, and a BNG has used it since. */
    PROVISIONED
}
