package io.nexus.statemachine.rows;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;

/** Builds an {@link AllocationRow} that has no RADIUS sessions and has not moved. By default it is active and has no attachment. */
public final class AllocationRowBuilder {
    private final AllocType type;
    private final int generation;
    private final int incarnation;
    private final long seq;
    private final long commandId;
    private final Identity holder;
    private final byte[] mac;
    private final long allocatedAtMillis;
    private final long renewedAtMillis;
    private final long expiresAtMillis;
    private Stage stage = Stage.ACTIVE;
    private Attachment attachment = Attachment.NONE;

    public AllocationRowBuilder(
            AllocType type,
            int generation,
            int incarnation,
            long seq,
            long commandId,
            Identity holder,
            byte[] mac,
            long allocatedAtMillis,
            long renewedAtMillis,
            long expiresAtMillis) {
        this.type = type;
        this.generation = generation;
        this.incarnation = incarnation;
        this.seq = seq;
        this.commandId = commandId;
        this.holder = holder;
        this.mac = mac;
        this.allocatedAtMillis = allocatedAtMillis;
        this.renewedAtMillis = renewedAtMillis;
        this.expiresAtMillis = expiresAtMillis;
    }

    public AllocationRowBuilder stage(Stage value) {
        stage = value;
        return this;
    }

    public AllocationRowBuilder attachment(Attachment value) {
        attachment = value;
        return this;
    }

    public AllocationRow build() {
        long leaseMillis = expiresAtMillis == 0 ? 0 : expiresAtMillis - renewedAtMillis;
        return new AllocationRow(
                type,
                generation,
                incarnation,
                seq,
                commandId,
                holder,
                mac,
                allocatedAtMillis,
                renewedAtMillis,
                expiresAtMillis,
                stage,
                attachment,
                allocatedAtMillis,
                leaseMillis,
                LeaseUsage.NONE,
                AddressChoice.UNRECORDED);
    }
}
