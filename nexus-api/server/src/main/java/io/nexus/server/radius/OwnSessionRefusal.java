package io.nexus.server.radius;

import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Words the refusal of a login whose static address is leased to its own user name. The state machine speaks of "another
 * subscriber", and its texts are replicated state that never changes.
 */
final class OwnSessionRefusal {
    private OwnSessionRefusal() {}

    /** Rewords ADDRESS_TAKEN, given the user's lease of the address. Returns any other problem unchanged. */
    static Problem explain(Problem problem, StoredUnit unit) {
        if (problem.reason() != Reason.ADDRESS_TAKEN) {
            return problem;
        }
        AllocationRow lease = Objects.requireNonNull(unit.lineLease());
        if (lease.type() == AllocType.PERMANENT && lease.usage().foreignUseUntilMillis() != 0) {
            return problem; // another line uses the address, so deleting the allocation would be the wrong remedy
        }
        AccountingSession session = lease.usage().latestUser();
        AddressConflict.Party holder = AddressConflict.Party.holder("", lease.attachment(), session);
        String message = unit.prefix() + " is leased to this user's earlier session"
                + (holder.sessionId().isEmpty() ? "" : " " + holder.sessionId())
                + (holder.bng().isEmpty() ? "" : " at " + holder.bng()) + ".";
        if (session != null && session.isReporting() && !session.id().isEmpty()) {
            message += " It last sent accounting at " + Instant.ofEpochSecond(session.seenAtMillis() / 1_000)
                    + ". To end it, run `"
                    + Remedy.nexus("disconnect")
                            .operand(unit.prefix().address())
                            .space(unit.pool().spec().space())
                            .option("--session", session.id())
                            .text()
                    + "`.";
        }
        message += " Only if the BNG no longer has it, "
                + (lease.type() == AllocType.PERMANENT ? "delete the permanent allocation" : "free the address")
                + " with `" + release(unit) + "`.";
        return new Problem(problem.reason(), message, problem.field(), problem.retryAfter());
    }

    /** The generation keeps the command from ending a later lease. */
    static String release(StoredUnit unit) {
        AllocationRow lease = Objects.requireNonNull(unit.lineLease());
        Identity holder = lease.holder();
        Remedy release = Remedy.nexus("release")
                .operand(holder.subscriber())
                .option("--pool", unit.pool().spec().id());
        if (holder.duid().length > 0) {
            release.option("--duid", HexFormat.of().formatHex(holder.duid()));
        }
        if (holder.iaid() != 0) {
            release.option("--iaid", Integer.toUnsignedString(holder.iaid()));
        }
        return release.option("--generation", lease.generation()).text();
    }
}
