package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;

import io.nexus.statemachine.allocator.state.ApiCall;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What a pool that has lost writes learns from the BNGs on the API that renew their leases and send no tables. For such a BNG, a claim
 * counts as a session, any call as a report, and half a lease time as the interval. Lives for one batch.
 *
 * <p>A renewal without a gateway id counts as a call of the lease's BNG, although a standby may have sent it. Such renewals therefore end
 * the wait no sooner than one lease time after the loss. If the lease's BNG synchronizes, such a renewal fails with NO_SUCH_ALLOCATION if
 * it states a generation, because it may come from a BNG to which the subscriber moved in the lost period. The reclaim that follows names
 * the right BNG. That rule lasts until the pool returns to its usual order.
 */
public final class RenewalEvidence {
    private final LearningPhases phases;

    RenewalEvidence(LearningPhases phases) {
        this.phases = phases;
    }

    /** Leases from before feature level 4 name their BNGs but have no claims, so the pool can only wait until they are due for renewal. */
    public void beforeCall() {
        PoolState pool = phases.pool();
        boolean hasOnlyLeasesWithoutClaims =
                !pool.gatewayIds().isEmpty() && pool.bngs().all().isEmpty();
        if (phases.row().phase() == Phase.WATCHING && pool.ttlSeconds() > 0 && hasOnlyLeasesWithoutClaims) {
            long renewalsMillis = TimeUnit.SECONDS.toMillis(pool.ttlSeconds()) * 3 / 4;
            phases.learnUntil(
                    phases.now() + Math.max(renewalsMillis, SyncCommand.OUTAGE_MILLIS),
                    phases.row().bngs());
        }
    }

    /** Notes a request. The first one shows that BNGs reach the cluster, so the others get time to call. */
    public void onRequest() {
        phases.noteFirstCall();
        if (phases.row().phase() == Phase.LEARNING) {
            List<BngWait> deciding = phases.row().decidingBngs(phases.now());
            if (!deciding.isEmpty() && all(deciding, BngWait::isUnheard)) {
                phases.awaitOtherCallers();
            }
        }
    }

    public void afterCall(ApiCall.Sender sender) {
        new ReportEvidence(phases).extendPeriods(sender.bng(), phases.now(), 0, false, sender.isInferred());
    }
}
