package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes changed sessions into a lease's row, and ends the lease when its last session is gone. Lives for one batch.
 */
public record LeaseUsageWriter(BatchTransaction transaction, CommandDeduplicator deduplicator) {
    void write(UnitState lease, LeaseUsage usage) {
        write(lease, usage, 0);
    }

    /**
     * If another device now has the lease, the former device's time becomes a history entry.
     *
     * @param upSinceMillis when the session whose report causes this change began; 0 if the change shows no running session
     */
    void write(UnitState lease, LeaseUsage usage, long upSinceMillis) {
        if (usage.withClaims(lease.row().claims()).equals(lease.row().usage())) {
            return;
        }
        AllocationRow row = lease.row().withUsage(usage, transaction.incarnation(), transaction.seq());
        byte[] mac = transaction.rules().followsDevice() ? LeaseDevice.macAfter(lease, usage) : row.mac();
        if (!Arrays.equals(mac, row.mac())) {
            transaction.history().add(lease, EndReason.MOVED, transaction.clockMillis());
            row = row.withDevice(mac, transaction.clockMillis());
        }
        transaction.replace(lease, row);
        transaction.claims().yieldToRadius(lease, upSinceMillis);
    }

    /** Applies a Stop to the claim that its BNG has made on the API. The Stop may be an earlier session's, so it is no proof. */
    void endClaimsAt(UnitState lease, Bng bng) {
        Claims claims = lease.row().claims();
        Claims ended = claims.changing(
                claim -> claim.isHolders(Claim.State.ACTIVE) && bng.hasLabel(claim.gateway()),
                claim -> transaction.claims().ended(claim, Claim.End.UNPROVEN_RELEASE));
        if (!ended.equals(claims)) {
            transaction.claims().write(lease, ended);
        }
    }

    /** Ends the lease by this inference, or with null by proof. Returns true if it ended. */
    boolean endIfUnused(UnitState lease, EndReason reason, @Nullable Suspicion suspicion) {
        if (!mayEnd(lease, suspicion != null && suspicion.cause() == Suspicion.Cause.RESTART)) {
            return false;
        }
        end(lease, reason, suspicion);
        return true;
    }

    private void endWithProofIfUnused(UnitState lease, EndReason reason) {
        endIfUnused(lease, reason, null);
    }

    void end(UnitState lease, EndReason reason, @Nullable Suspicion suspicion) {
        deduplicator.rememberEnd(lease, transaction.clockMillis());
        transaction.suspects().end(lease, reason, suspicion);
    }

    /**
     * Ends a lease of a held or suspect address that no BNG was given. The hold and the quarantine begin again only while those of
     * the last real use would last, or a line whose logins keep failing would block the address for ever.
     */
    void withdrawIfUnused(UnitState lease, @Nullable Suspicion suspicion) {
        if (!endIfUnused(lease, EndReason.UNCONFIRMED, suspicion)) {
            return;
        }
        FormerRow former = lease.former();
        if (former != null
                && former.suspicion() != null
                && !transaction
                        .history()
                        .mayShowUseSince(
                                lease,
                                transaction.clockMillis()
                                        - (former.suspicion().hasStrictHold() ? former.heldMillis() : 0)
                                        - former.restMillis())) {
            transaction.setFormer(
                    lease,
                    former,
                    former.withQuarantine(0, false)
                            .withSuspicion(former.suspicion().withoutStrictHold()));
        }
    }

    /** Frees an address that no BNG was ever given, so it needs neither a hold nor a quarantine. */
    void discardIfUnused(UnitState lease) {
        if (lease.row().usage().foreignUseUntilMillis() != 0) {
            endWithProofIfUnused(lease, EndReason.UNCONFIRMED);
        } else if (mayEnd(lease, false)) {
            deduplicator.rememberEnd(lease, transaction.clockMillis());
            transaction.end(lease, ReleasePolicy.collided(lease, lease.row(), transaction), EndReason.UNCONFIRMED);
        }
    }

    /**
     * A permanent allocation stays, and so does a lease that an API call has moved to another gateway. A lease with an
     * imported identity stays until it expires, so that its line gets it back, unless a restart makes it suspect.
     */
    private boolean mayEnd(UnitState lease, boolean isSuspectRestart) {
        AllocationRow row = lease.row();
        LeaseUsage.Binding binding = row.usage().binding();
        return binding != null
                && binding.isAt(row.attachment().gateway())
                && row.type() != AllocType.PERMANENT
                && (isSuspectRestart || !UnboundLeases.hasImportedIdentity(row))
                && !transaction.guard().liveness(lease.pool()).isInUse(row);
    }
}
