package io.nexus.server.service.history;

import io.nexus.cluster.metrics.SessionRuleLog;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.model.Identity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Names the rule that last decided about the claims on an address, for {@code explain}. */
public final class ClaimRuleText {
    private ClaimRuleText() {}

    /**
     * Returns the view with the rule at the end of its explanation, unless the reader may not see the rule's subscriber. A decision from
     * before the present lease or hold says nothing about it, and a free address must not name its last user.
     */
    public static UnitView addTo(UnitView view, @Nullable ClaimDecision latest, Scope reader) {
        Identity holder = view.holder();
        if (latest == null || holder == null || latest.atMillis() < view.sinceMillis()) {
            return view;
        }
        boolean isOfAnother = !latest.subscriber().equals(holder.subscriber());
        if (isOfAnother
                && (latest.atMillis() == view.sinceMillis()
                        || !reader.isOwnUser(latest.subscriber(), holder.subscriber()))) {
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
                view.suspect(),
                view.status());
    }
}
