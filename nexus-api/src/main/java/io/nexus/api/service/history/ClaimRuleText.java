package io.nexus.api.service.history;

import io.nexus.api.metrics.RecentClaimDecisions;
import io.nexus.api.metrics.SessionRuleLog;
import io.nexus.api.service.access.Scope;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import java.time.Instant;

/** Names the rule that last decided about the claims on an address, for {@code explain}. */
public final class ClaimRuleText {
    private ClaimRuleText() {}

    /** Returns the view with that rule at the end of its explanation, if this node remembers one that the reader may see. */
    public static UnitView addTo(UnitView view, RecentClaimDecisions decisions, Scope reader) {
        ClaimDecision latest = decisions.latest(view.poolId(), view.prefix());
        String holder = view.holder() == null ? "" : view.holder().subscriber();
        if (latest == null || !reader.isOwnUser(latest.subscriber(), holder)) {
            return view;
        }
        String clause = "; the " + SessionRuleLog.kind(latest.rule()) + " rule " + latest.rule() + " decided for "
                + latest.subscriber() + " at " + latest.gateway() + " (" + Instant.ofEpochMilli(latest.atMillis())
                + ")";
        return new UnitView(
                view.poolId(),
                view.space(),
                view.prefix(),
                view.state(),
                view.holder(),
                view.claimant(),
                view.sinceMillis(),
                view.untilMillis(),
                view.explanation() + clause,
                view.suspect());
    }
}
