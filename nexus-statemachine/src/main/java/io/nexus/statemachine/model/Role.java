package io.nexus.statemachine.model;

import java.util.Locale;

/** The role of a client, which decides what it may call. Ordinals are part of the durable format. */
public enum Role {
    /** Reads status, metrics and pool utilization, but no subscriber data. */
    MONITOR,
    /** Also reads allocations, records and history. */
    READER,
    /** Reads allocations and records, and allocates, renews and releases. Reads no history. */
    BNG,
    /** Does all of the above, and changes pools, pool groups, ISPs, reservations and records. */
    PROVISIONER,
    /** Also manages nodes, credentials, backups and recovery. */
    ADMIN,
    /** Only makes the calls of {@code nexus bng sync}: lists pools and BNGs, and compares and applies listings. From feature level 5. */
    LISTING;

    /** Returns the name that users see. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
