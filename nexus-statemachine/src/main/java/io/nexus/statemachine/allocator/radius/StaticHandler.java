package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.lease.ReserveHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.StaticReservations;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Applies a {@link StaticCommand}. It never ends a lease that a session uses, or an allocation of the API. Lives for one command. */
public record StaticHandler(BatchTransaction transaction, ReserveHandler reserveHandler, LeaseUsageWriter writer) {
    public Outcome apply(long commandId, StaticCommand command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        Outcome invalid = ReserveHandler.validate(command.instance(), command.prefix(), pool);
        if (invalid != null) {
            return invalid;
        }
        UnitState unit =
                transaction.unit(pool, pool.plan().unit(command.prefix()).orElseThrow());
        ReservationRow row = transaction.statics().of(unit);
        if (command instanceof StaticCommand.Add add) {
            return add(add, unit, row);
        }
        if (row == null || !row.claimant().name().equals(command.subscriber())) {
            return Accepted.UNCHANGED;
        }
        if (unit.isAllocated() && pool.lostWrites().isLearning()) {
            return Rejections.learning(pool); // the lease may have a session that Nexus has lost
        }
        return command instanceof StaticCommand.Move move
                ? move(commandId, move, unit, row)
                : end((StaticCommand.End) command, unit, row);
    }

    /** If a variant of the file's name has the address already, that spelling stays. */
    private Outcome add(StaticCommand.Add command, UnitState unit, @Nullable ReservationRow row) {
        String name = command.subscriber();
        String current = unit.isAllocated()
                ? unit.row().holder().subscriber()
                : row == null ? name : row.claimant().name();
        Claimant claimant = Claimant.subscriber(UserNames.areRelated(current, name) ? current : name);
        return reserveHandler.reserve(
                new Command.Reserve(command.instance(), command.prefix(), claimant), command.origin(), unit.pool());
    }

    /** A variant of the name inherits the lease with its sessions, so the login rules still keep a second line out. */
    private Outcome move(long commandId, StaticCommand.Move command, UnitState unit, ReservationRow row) {
        PoolState pool = unit.pool();
        Identity successor = Identity.of(command.successor());
        boolean isVariant = UserNames.areRelated(command.subscriber(), command.successor());
        if (pool.hasCollision(unit.unit()) || !pool.hasCausalLengthLeft()) {
            return Accepted.UNCHANGED;
        }
        if (unit.isAllocated()) {
            if (unit.isLeasedDespiteReservation() || isOfApi(unit.row(), row) || isDisputed(unit)) {
                return Accepted.UNCHANGED;
            } else if (isVariant && transaction.subscribers().find(pool, successor) == null) {
                rename(commandId, unit, successor);
            } else if (isInUse(unit)) {
                return Accepted.UNCHANGED;
            } else {
                endAllocation(unit);
            }
        }
        transaction.statics().assign(unit, command.successor(), isVariant ? row.origin() : StaticOrigin.REPLY);
        return Accepted.CHANGED;
    }

    private Outcome end(StaticCommand.End command, UnitState unit, ReservationRow row) {
        if (row.sinceMillis() != command.sinceMillis()) {
            return Accepted.UNCHANGED;
        }
        boolean hasOwnLease = unit.isAllocated() && !unit.isLeasedDespiteReservation();
        if (command.cause() != StaticCommand.Cause.REPLY && hasOwnLease) {
            transaction.statics().noteUse(unit);
            return Accepted.UNCHANGED;
        }
        if (command.cause() == StaticCommand.Cause.LAPSE
                && !StaticReservations.hasLapsed(row, transaction.clockMillis())) {
            return Accepted.UNCHANGED;
        }
        if (!unit.isAllocated() && unit.pool().hasCollision(unit.unit()) && row.origin() != StaticOrigin.REPLY) {
            return Accepted.UNCHANGED; // only the reservation keeps newcomers from the address
        }
        reserveHandler.unreserve(new Command.Unreserve(command.instance(), command.prefix()), unit.pool());
        if (hasOwnLease && unit.row().type() == AllocType.PERMANENT && !isOfApi(unit.row(), row)) {
            if (isInUse(unit) || isDisputed(unit)) {
                turnIntoLease(unit);
            } else {
                endAllocation(unit);
            }
        }
        return command.cause() == StaticCommand.Cause.RELEASE
                ? Accepted.of(true, asAllocation(unit, row))
                : Accepted.CHANGED;
    }

    private static boolean isOfApi(AllocationRow lease, ReservationRow row) {
        if (lease.claims().has(claim -> claim.end() == Claim.End.NONE && claim.isHolders(Claim.State.ACTIVE))) {
            return true;
        }
        return lease.type() == AllocType.PERMANENT
                ? row.origin() != StaticOrigin.FILE_ALLOCATION
                : lease.stage().isOffer()
                        || lease.holder().duid().length > 0
                        || lease.usage().isNone();
    }

    private boolean isDisputed(UnitState lease) {
        return !transaction.guard().foreignSessions(lease.pool(), lease.row()).isEmpty();
    }

    private boolean isInUse(UnitState lease) {
        AllocationRow row = lease.row();
        long now = transaction.clockMillis();
        if (row.type() != AllocType.PERMANENT) {
            return !row.endedBy(now) || transaction.guard().keeps(lease.pool(), row);
        }
        long silenceMillis = transaction.guard().silenceMillis();
        return hasUnreportedSession(row)
                ? now - row.renewedAtMillis() < silenceMillis
                : transaction.guard().liveness(lease.pool()).isInUse(row);
    }

    /** True if an import has shown a running session, which counts like one of a silent BNG until it reports. */
    private static boolean hasUnreportedSession(AllocationRow row) {
        return row.usage().binding() == null
                && (!row.usage().isNone() || !row.attachment().gateway().isEmpty());
    }

    /** The address becomes suspect unless every session has proved its end. */
    private void endAllocation(UnitState lease) {
        AllocationRow row = lease.row();
        boolean isInDoubt = row.usage().latestUser() != null
                || transaction.guard().liveness(lease.pool()).isInDoubt(row.usage());
        writer.end(
                lease,
                EndReason.RELEASED,
                isInDoubt
                        ? transaction
                                .suspects()
                                .infer(
                                        Suspicion.Cause.MISSING_REPORTS,
                                        Bng.named(row.attachment().gateway()),
                                        lease.pool(),
                                        row)
                        : null);
    }

    private void rename(long commandId, UnitState lease, Identity successor) {
        PoolState pool = lease.pool();
        AllocationRow row = lease.row();
        long now = transaction.clockMillis();
        UnitState held = transaction.subscribers().findIncludingHold(pool, successor);
        if (held != null) {
            transaction.dropRightToReturn(held);
        }
        writer.deduplicator().rememberEnd(lease, now);
        transaction.end(lease, null, EndReason.RELEASED);
        AllocationRow renamed = transaction
                .edit(row)
                .holder(commandId, successor)
                .generation(pool.nextCausalLength())
                .since(now)
                .renewedAt(now)
                .expiresAt(row.type() == AllocType.PERMANENT ? 0 : Math.max(now, row.expiresAtMillis()))
                .build();
        transaction.waits().forget(transaction.allocate(pool, lease.unit(), renamed, false)); // the line is the same
    }

    /** The session's Stop then frees the address. Without a report, the lease lasts a day, or as long as its sessions. */
    private void turnIntoLease(UnitState permanent) {
        AllocationRow row = permanent.row();
        long now = Math.max(transaction.clockMillis(), row.renewedAtMillis());
        long deadline = row.usage().sessions().stream()
                .mapToLong(AccountingSession::expiresAtMillis)
                .reduce(now + TimeUnit.DAYS.toMillis(1), Math::max);
        transaction.replace(
                permanent,
                transaction
                        .edit(row)
                        .type(AllocType.SESSION)
                        .renewedAt(now)
                        .expiresAt(deadline)
                        .leaseTime(deadline - now)
                        .build());
    }

    private Allocation asAllocation(UnitState unit, ReservationRow row) {
        return transaction
                .newLease(unit.pool(), 0, Identity.of(row.claimant().name()))
                .type(AllocType.PERMANENT)
                .since(row.sinceMillis())
                .renewedAt(row.sinceMillis())
                .build()
                .toAllocation(unit.pool().entry(), unit.unit());
    }
}
