package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes {@linkplain ListingMark marks} into leases and suspect addresses. Lives for one batch. */
public record ListingMarks(BatchTransaction transaction) {
    /** Returns the unit's lease, or the one that a suspect address remembers. */
    public static @Nullable AllocationRow leaseOf(UnitState unit) {
        Suspicion suspicion = unit.suspicion();
        return unit.isAllocated() ? unit.row() : suspicion == null ? null : suspicion.lease();
    }

    /** Removes the unit's marks, and returns them. */
    public List<ListingMark> take(UnitState unit) {
        AllocationRow lease = leaseOf(unit);
        if (lease == null || lease.usage().markedUntilMillis() == 0) {
            return List.of();
        }
        remove(unit, AccountingSession::isMark);
        return lease.usage().marks();
    }

    /** Removes marks or sessions from a lease or suspect address. */
    public void remove(UnitState unit, Predicate<AccountingSession> test) {
        AllocationRow lease = leaseOf(unit);
        if (lease != null) {
            write(unit, lease.usage(), filter(lease.usage().sessions(), test.negate()));
        }
    }

    /** Marks a unit. A free or held one becomes suspect under this user name, which may be empty, and a strict quarantine is extended. */
    public void add(UnitState unit, ListingMark mark, String subscriber) {
        AllocationRow lease = leaseOf(unit);
        FormerRow former = unit.former();
        if (lease != null) {
            List<AccountingSession> sessions = new ArrayList<>(lease.usage().sessions());
            sessions.add(0, mark.encode());
            if (sessions.size() > LeaseUsage.SESSIONS_MAX) {
                SessionList full = new SessionList(
                        lease.usage(), transaction.guard().liveness(unit.pool()).withoutInference());
                full.add(mark.encode());
                sessions = full.toUsage(lease.usage().binding()).sessions();
            }
            write(unit, lease.usage(), sessions);
        } else if (former == null) {
            transaction.addFormer(unit, suspect(unit, mark, subscriber));
        } else if (!former.kind().isStrictQuarantine()) {
            transaction.setFormer(unit, former, suspect(unit, mark, subscriber));
        } else if (former.freeAtMillis() < mark.untilMillis()) {
            transaction.setFormer(
                    unit, former, former.withQuarantine(mark.untilMillis() - former.endedAtMillis(), false));
        }
    }

    /** Returns the time for which an address stays suspect after a probable end. */
    public static long leaseMillis(PoolState pool) {
        return pool.ttlSeconds() > 0
                ? TimeUnit.SECONDS.toMillis(pool.ttlSeconds())
                : ClaimLiveness.DEFAULT_LEASE_MILLIS;
    }

    /** Without its mark, the row is that of a probable end. */
    private FormerRow suspect(UnitState unit, ListingMark mark, String subscriber) {
        PoolState pool = unit.pool();
        long now = transaction.clockMillis();
        Identity user = Identity.of(
                subscriber.isEmpty() ? ListingMark.unknownUser(pool.plan().prefix(unit.unit())) : subscriber);
        Attachment at = new Attachment(mark.bng().name(), "");
        int generation = pool.hasCausalLengthLeft() ? pool.nextCausalLength() : 1;
        AllocationRow lease = transaction
                .newLease(pool, 0, user)
                .generation(generation)
                .at(at.isPossible() ? at : Attachment.NONE)
                .expiresAt(now + leaseMillis(pool))
                .leaseTime(leaseMillis(pool))
                .usage(new LeaseUsage(null, List.of(mark.encode())))
                .build();
        return new FormerRow(
                FormerRow.Kind.RESTING,
                user,
                CausalLength.beforeAdd(generation),
                transaction.incarnation(),
                transaction.seq(),
                now,
                0,
                0,
                new Suspicion(Suspicion.Cause.UNLISTED, mark.bng(), lease, leaseMillis(pool), 0, false, 0),
                false);
    }

    /** A listing does not show the line, so a lease from before lost writes stays unverified. */
    private void write(UnitState unit, LeaseUsage before, List<AccountingSession> sessions) {
        LeaseUsage usage = new LeaseUsage(
                before.binding(), sessions, before.inferredAtMillis(), before.importState(), before.claims());
        if (usage.equals(before)) {
            return;
        }
        if (!unit.isAllocated()) {
            transaction
                    .suspects()
                    .update(
                            unit,
                            suspicion -> suspicion.withUsage(
                                    usage,
                                    suspicion.lease().incarnation(),
                                    suspicion.lease().seq()));
            return;
        }
        LostWrites lost = unit.pool().lostWrites();
        AllocationRow row = unit.row().withUsage(usage, transaction.incarnation(), transaction.seq());
        transaction.replace(
                unit,
                lost.isUnverified(unit.row()) && !lost.isUnverified(row)
                        ? row.withUsage(lost.afterReport(usage, false), row.incarnation(), row.seq())
                        : row);
    }
}
