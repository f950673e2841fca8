package io.nexus.statemachine.rows;

import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;

/** Builds an {@link AllocationRow} by naming its parts, because seven of the row's components are numbers that are easy to swap. */
public final class LeaseBuilder {
    private static final byte[] NO_MAC = new byte[0];

    private AllocType type = AllocType.SESSION;
    private int generation;
    private int incarnation;
    private long seq;
    private long id;
    private Identity holder;
    private byte[] mac = NO_MAC;
    private long allocatedAtMillis;
    private long renewedAtMillis;
    private long expiresAtMillis;
    private Stage stage = Stage.ACTIVE;
    private Attachment attachment = Attachment.NONE;
    private long attachedAtMillis;
    private long leaseMillis;
    private LeaseUsage usage = LeaseUsage.NONE;
    private AddressChoice choice = AddressChoice.UNRECORDED;

    /** Begins an active lease that starts at this time, and has no device, attachment, sessions or deadline yet. */
    public LeaseBuilder(long id, Identity holder, int generation, long nowMillis) {
        this.id = id;
        this.holder = holder;
        this.generation = generation;
        allocatedAtMillis = nowMillis;
        renewedAtMillis = nowMillis;
        attachedAtMillis = nowMillis;
    }

    /** Begins a copy of the row. */
    public LeaseBuilder(AllocationRow row) {
        this(row.commandId(), row.holder(), row.generation(), row.allocatedAtMillis());
        type = row.type();
        incarnation = row.incarnation();
        seq = row.seq();
        mac = row.mac();
        renewedAtMillis = row.renewedAtMillis();
        expiresAtMillis = row.expiresAtMillis();
        stage = row.stage();
        attachment = row.attachment();
        attachedAtMillis = row.attachedAtMillis();
        leaseMillis = row.leaseMillis();
        usage = row.usage();
        choice = row.choice();
    }

    public LeaseBuilder type(AllocType next) {
        type = next;
        return this;
    }

    public LeaseBuilder generation(int next) {
        generation = next;
        return this;
    }

    /** Sets the change set that has last changed the row. */
    public LeaseBuilder position(int changeIncarnation, long changeSeq) {
        incarnation = changeIncarnation;
        seq = changeSeq;
        return this;
    }

    public LeaseBuilder holder(long leaseId, Identity next) {
        id = leaseId;
        holder = next;
        return this;
    }

    public LeaseBuilder device(byte[] next) {
        mac = next;
        return this;
    }

    public LeaseBuilder stage(Stage next) {
        stage = next;
        return this;
    }

    public LeaseBuilder at(Attachment next) {
        attachment = next;
        return this;
    }

    /** Sets when the holder got the address, which is also when the lease got its attachment. */
    public LeaseBuilder since(long millis) {
        allocatedAtMillis = millis;
        attachedAtMillis = millis;
        return this;
    }

    public LeaseBuilder attachedAt(long millis) {
        attachedAtMillis = millis;
        return this;
    }

    public LeaseBuilder renewedAt(long millis) {
        renewedAtMillis = millis;
        return this;
    }

    /** Sets the deadline, where 0 means none. */
    public LeaseBuilder expiresAt(long millis) {
        expiresAtMillis = millis;
        return this;
    }

    /** Sets the lease time that was last granted. */
    public LeaseBuilder leaseTime(long millis) {
        leaseMillis = millis;
        return this;
    }

    public LeaseBuilder usage(LeaseUsage next) {
        usage = next;
        return this;
    }

    public LeaseBuilder choice(AddressChoice next) {
        choice = next;
        return this;
    }

    public AllocationRow build() {
        return new AllocationRow(
                type,
                generation,
                incarnation,
                seq,
                id,
                holder,
                mac,
                allocatedAtMillis,
                renewedAtMillis,
                expiresAtMillis,
                stage,
                attachment,
                attachedAtMillis,
                leaseMillis,
                usage,
                choice);
    }
}
