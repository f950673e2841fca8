package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of a lease when a BNG on the API has lost its claim. If that BNG owned the lease, the first of these applies:
 *
 * <ol>
 *   <li>The lease passes to another BNG that has an active claim, or returns to one that has not been told to end its session.
 *   <li>A provisioned lease stays, without a BNG.
 *   <li>The lease returns to a RADIUS session at another BNG, because nothing has told that BNG to end it.
 *   <li>The lease becomes the offer of another BNG that has one.
 *   <li>The lease ends, and its other claims leave the address suspect.
 * </ol>
 */
public record LeaseSuccession(BatchTransaction transaction) {
    /** Stores the claims that remain after a release of this BNG. Returns false if the caller has to end the lease. */
    public boolean stays(UnitState lease, Claims remaining, String gateway) {
        AllocationRow row = lease.row();
        boolean isOwner = row.attachment().gateway().equals(gateway);
        Claims rest = isOwner ? withEarlierSessionResumed(row, remaining) : remaining;
        if (isOwner && !passOn(lease, rest)) {
            transaction.replace(lease, row.withClaims(rest));
            return false;
        }
        LeaseClaims claims = transaction.claims();
        boolean endsGeneration = isOwner && outlivesItsSessions(row, lease.row(), rest);
        claims.write(lease, rest, endsGeneration ? claims.nextGeneration(lease) : row.generation());
        return true;
    }

    /** True if the last session of the lease's generation has provably ended, and no session on the API has taken the lease. */
    private boolean outlivesItsSessions(AllocationRow before, AllocationRow after, Claims rest) {
        boolean hasSession = !after.stage().isOffer()
                && rest.has(claim -> claim.isAt(after.attachment().gateway()) && claim.isHolders(State.ACTIVE));
        return transaction.rules().endsGenerationWithItsSessions()
                && !before.stage().isOffer()
                && !hasSession
                && !rest.has(claim -> !claim.isHolders(State.OFFERED) && claim.mayKnow(before.generation()));
    }

    /** Gives the lease to its next owner. Returns false if it has none. */
    private boolean passOn(UnitState lease, Claims rest) {
        AllocationRow row = lease.row();
        ClaimLiveness liveness = transaction.claims().liveness(lease.pool());
        Claim active = row.stage().isOffer()
                ? null
                : rest.newest(claim -> claim.isHolders(State.ACTIVE) && liveness.isLive(claim));
        Attachment next = active != null
                ? active.attachment()
                : rest.isProvisioned() ? Attachment.NONE : radiusSessionElsewhere(row);
        if (next != null) {
            pass(lease, next, row.type(), row.stage(), row.expiresAtMillis());
            return true;
        }
        Claim offer = rest.newest(claim -> claim.isHolders(State.OFFERED) && liveness.isLive(claim));
        if (offer == null || !row.usage().sessions().isEmpty()) {
            return false;
        }
        Stage again = ReleasePolicy.isKept(lease.pool().terms(), row) ? Stage.OFFERED_KEPT : Stage.OFFERED_AGAIN;
        pass(
                lease,
                offer.attachment(),
                AllocType.SESSION,
                row.stage().isOffer() ? row.stage() : again,
                offer.expiresAtMillis());
        return true;
    }

    /** If the owner's session ends before it has come up, the lease returns to the newest session that was not told to end. */
    private static Claims withEarlierSessionResumed(AllocationRow lease, Claims remaining) {
        if (lease.stage().isOffer() || remaining.mayHaveNewestSession()) {

            return remaining;
        }
        Claim earlier = remaining.newest(claim -> claim.isHolders(State.CONTESTED) && claim.end() == Claim.End.NONE);
        return earlier == null ? remaining : remaining.without(earlier::equals).plus(earlier.in(State.ACTIVE));
    }

    /** Returns where the lease was before an API call took it from a RADIUS session that has not stopped; otherwise null. */
    private static @Nullable Attachment radiusSessionElsewhere(AllocationRow lease) {
        LeaseUsage.Binding binding = lease.usage().binding();
        String gateway = lease.attachment().gateway();
        if (binding == null || binding.isAt(gateway)) {
            return null;
        }
        return lease.usage().sessions().stream()
                .filter(session -> session.isUser()
                        && BngIndex.isIndexed(session)
                        && !session.bng().hasLabel(gateway))
                .map(AccountingSession::bng)
                .flatMap(bng -> Stream.of(bng.name(), bng.ipv4(), bng.ipv6()))
                .max(Comparator.comparing(binding::isAt))
                .map(label -> new Attachment(label, ""))
                .orElse(null);
    }

    private void pass(UnitState lease, Attachment to, AllocType type, Stage stage, long deadline) {
        AllocationRow row = lease.row();
        long attachedAt = to.equals(row.attachment())
                ? row.attachedAtMillis()
                : Math.max(row.attachedAtMillis(), transaction.clockMillis());
        transaction.replace(
                lease,
                transaction
                        .edit(row)
                        .type(type)
                        .stage(stage)
                        .expiresAt(deadline == 0 ? 0 : Math.max(deadline, row.renewedAtMillis()))
                        .at(to)
                        .attachedAt(attachedAt)
                        .build());
    }
}
