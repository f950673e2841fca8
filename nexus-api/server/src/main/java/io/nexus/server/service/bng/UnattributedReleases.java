package io.nexus.server.service.bng;

import io.nexus.cluster.common.Warning;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.allocator.session.ReleaseRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Warns if the replicas of this node have applied so many releases without a gateway id that a BNG is the likely sender. Each of
 * them has left its address suspect, for up to {@code leases.silent_bng_max}. Thread-safe.
 */
public final class UnattributedReleases {
    /** An operator releases fewer leases by hand in one period. */
    static final int COUNT_MIN = 100;

    static final Duration PERIOD = Duration.ofHours(24);

    /** The times of the latest such releases, in the order of their arrival. */
    private final Deque<Long> latestMillis = new ArrayDeque<>();

    public void add(ClaimDecision decision) {
        if (decision.rule() instanceof ReleaseRule rule
                && (rule.effect() == ReleaseRule.Effect.ORDER || rule == ReleaseRule.NO_ID_PROBABLE)) {
            add(decision.atMillis());
        }
    }

    private synchronized void add(long atMillis) {
        latestMillis.addLast(atMillis);
        if (latestMillis.size() > COUNT_MIN) {
            latestMillis.removeFirst();
        }
    }

    /** The warning names no BNG or pool, because {@code /ready} shows it without a credential. */
    public synchronized Optional<Warning> warning(long nowMillis) {
        long sinceMillis = nowMillis - PERIOD.toMillis();
        if (latestMillis.size() < COUNT_MIN || latestMillis.stream().anyMatch(millis -> millis < sinceMillis)) {
            return Optional.empty();
        }
        return Optional.of(Warning.Kind.RELEASES_WITHOUT_GATEWAY_ID
                .of("At least " + COUNT_MIN
                        + " leases of BNGs were released without a gateway_id in the last " + PERIOD.toHours()
                        + " hours, and Nexus could not tell whether their sessions had ended. Each address stays suspect for up to"
                        + " leases.silent_bng_max, so new sessions get addresses outside their BNG's blocks")
                .withRemedy("If BNGs send"
                        + " these releases, let them send their gateway_id. A credential with the role"
                        + " bng and the lease's generation are usually enough."));
    }
}
