package io.nexus.cli.transfer.source;

/** What a row was in the other system. */
public enum RowOrigin {
    /** A lease, a DHCP host or another row that its cells describe in full. */
    OTHER,
    /** A session that an accounting table shows as open. */
    ACCOUNTING_SESSION,
    /** A session that a BNG or a RADIUS pool table lists as running. */
    BNG_SESSION,
    /** A static address that the AAA server sends in its Access-Accept. */
    AAA_STATIC,
    /** A static address in the BNG's own user database, which no Access-Accept needs to name. */
    BNG_STATIC;

    public boolean isSession() {
        return this == ACCOUNTING_SESSION || this == BNG_SESSION;
    }
}
