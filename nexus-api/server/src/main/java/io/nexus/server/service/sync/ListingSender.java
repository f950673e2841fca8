package io.nexus.server.service.sync;

import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.LearningRow;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/**
 * The BNG that a listing's label means. Several BNGs of the survey may have the label. If their NAS attributes differ, they are different
 * routers, and the listing is refused. If only their source addresses differ, they are one router behind several proxies, or routers
 * with copied settings. Nexus cannot tell which, so the listing counts, but takes only the steps that are safe in both cases.
 *
 * @param identity the identity that marks and opt-ins store
 * @param namesakeLeases if several of those BNGs {@linkplain #mayBeRunning may be running routers}, the leases of the smallest; otherwise 0
 */
record ListingSender(Bng identity, long namesakeLeases) {
    private static final long QUIET_MILLIS = TimeUnit.MINUTES.toMillis(10);

    static ListingSender named(String label) {
        return new ListingSender(Bng.named(label), 0);
    }

    /** @param called the BNGs of which an identity has the label */
    static ListingSender of(
            String label, List<BngStatus> called, int featureLevel, PoolDirectory directory, long nowMillis) {
        List<Bng> identities = called.stream()
                .sorted(Comparator.comparingLong(BngStatus::leases).reversed())
                .flatMap(bng -> bng.identities().stream()
                        .filter(identity -> identity.isCalled(label))
                        .limit(1))
                .toList();
        RequestValidator.throwIfInvalid(
                "bng",
                identities.size() > 1 && (featureLevel < FeatureLevel.LEVEL_6 || !mayBeOneRouter(identities))
                        ? "Several BNGs have this name or address. Choose one that is unique in `nexus bng list`."
                        : null);
        LongSummaryStatistics running = called.stream()
                .filter(bng -> mayBeRunning(bng, directory, nowMillis))
                .mapToLong(bng -> Math.max(1, bng.leases()))
                .summaryStatistics();
        return identities.isEmpty()
                ? named(label)
                : new ListingSender(identities.get(0), running.getCount() > 1 ? running.getMin() : 0);
    }

    /**
     * False for the trace of a few packets that took another proxy: no session has reported twice from this source, and nothing has come
     * from it for ten minutes and two accounting intervals. Lost writes may have erased what a router had shown, so that time begins again when a pool has lost writes.
     */
    private static boolean mayBeRunning(BngStatus bng, PoolDirectory directory, long nowMillis) {
        return bng.pools().stream().anyMatch(part -> {
            LearningRow learning = directory.learning(part.pool().instance());
            long lostUntilMillis = learning == null ? 0 : learning.loss().endedMillis();
            return part.observedMillis() > 0
                    || nowMillis - Math.max(part.reportedAtMillis(), lostUntilMillis)
                            < Math.max(QUIET_MILLIS, 2 * part.requestedMillis());
        });
    }

    private static boolean mayBeOneRouter(List<Bng> identities) {
        return identities.stream().allMatch(one -> identities.stream().allMatch(one::mayBe));
    }

    /**
     * Returns the action that the pool applies. A namesake may be another router, so the listing ends neither a session nor a
     * learning pool's wait for accounting.
     */
    Action permitted(Action requested) {
        if (namesakeLeases == 0) {
            return requested;
        }
        return switch (requested) {
            case END_MISSING -> Action.END_MARKS;
            case STOP_AWAITING, END_REPLACED -> Action.COMPARE;
            default -> requested;
        };
    }
}
