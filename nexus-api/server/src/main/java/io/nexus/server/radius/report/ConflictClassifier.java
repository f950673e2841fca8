package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusConflictParty;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.history.UnitReader;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells a lasting conflict from an address that was reused after a lost Stop. Both begin alike: Bob's session reports
 * the address of Ann's lease. If Ann's session reports after that, two sessions use the address. If it stays silent, it
 * has ended. The lease has the time of each session's latest report, whichever node received it. Reads the store.
 */
final class ConflictClassifier {
    /** A BNG does not confirm the end of a refused session, so that conflict counts for a fixed time. */
    private static final long REFUSAL_MILLIS = Duration.ofMinutes(30).toMillis();

    private final UnitReader units;
    private final PoolDirectory directory;
    private final long nowMillis;

    /** The states in the order of their urgency. The names are part of the API. */
    enum State {
        LASTING,
        /** Nexus has told a BNG on the API to end the second session. */
        RECLAIM_REFUSED,
        HOLDER_SILENT,
        ENDED
    }

    /** Two sessions of one lease take turns as the reporter, so the parties have no order. */
    private record Key(String poolId, String address, Set<RadiusConflictParty> parties) {}

    ConflictClassifier(UnitReader units, PoolDirectory directory, long nowMillis) {
        this.units = units;
        this.directory = directory;
        this.nowMillis = nowMillis;
    }

    /** Returns each of the nodes' conflicts once, with its state; urgent and recent ones first. */
    List<RadiusConflict> classify(List<NodeCounters> nodes) {
        Map<Key, RadiusConflict> merged = new LinkedHashMap<>();
        for (NodeCounters node : nodes) {
            for (RadiusConflict conflict : node.getConflictsList()) {
                Set<RadiusConflictParty> parties = Set.copyOf(List.of(conflict.getHolder(), conflict.getReporter()));
                merged.merge(
                        new Key(conflict.getPoolId(), conflict.getAddress(), parties),
                        conflict,
                        ConflictClassifier::span);
            }
        }
        return merged.values().stream()
                .map(conflict ->
                        conflict.toBuilder().setState(state(conflict).name()).build())
                .sorted(Comparator.comparing((RadiusConflict conflict) -> State.valueOf(conflict.getState()))
                        .thenComparingLong(conflict -> -conflict.getLastMs()))
                .toList();
    }

    private static RadiusConflict span(RadiusConflict a, RadiusConflict b) {
        return (a.getFirstMs() <= b.getFirstMs() ? a : b)
                .toBuilder().setLastMs(Math.max(a.getLastMs(), b.getLastMs())).build();
    }

    private State state(RadiusConflict conflict) {
        if (conflict.getState().equals(State.RECLAIM_REFUSED.name())) {
            return nowMillis - conflict.getLastMs() < REFUSAL_MILLIS ? State.RECLAIM_REFUSED : State.ENDED;
        }
        AllocationRow lease = lease(conflict);
        if (lease == null
                || !lease.holder().subscriber().equals(conflict.getHolder().getSubscriberId())) {
            return State.ENDED;
        }
        List<AccountingSession> live = lease.usage().sessions().stream()
                .filter(session -> session.state() != AccountingSession.State.STOPPED && !session.hasLapsed(nowMillis))
                .toList();
        RadiusConflictParty reporter = conflict.getReporter();
        // A lease cannot list a session without an id.
        if (!reporter.getSessionId().isEmpty() && live.stream().noneMatch(session -> isOf(session, reporter))) {
            return State.ENDED;
        }
        boolean holderHasReported = live.stream()
                .anyMatch(session ->
                        session.isUser() && !isOf(session, reporter) && session.seenAtMillis() > conflict.getFirstMs());
        return holderHasReported || lease.usage().binding() == null ? State.LASTING : State.HOLDER_SILENT;
    }

    /** A lease may know more attributes of a BNG than one packet has, so one of them suffices. */
    private static boolean isOf(AccountingSession session, RadiusConflictParty party) {
        Bng bng = session.bng();
        return session.id().equals(party.getSessionId())
                && (bng.describe().equals(party.getBng()) || bng.hasLabel(party.getBng()));
    }

    private @Nullable AllocationRow lease(RadiusConflict conflict) {
        PoolEntry pool = directory.byId(conflict.getPoolId());
        if (pool == null) {
            return null;
        }
        OptionalLong unit = AddressPlan.unitContaining(
                pool.spec(),
                AddressText.parseAddressOrPrefix(conflict.getAddress()).get());
        return unit.isPresent() && units.row(pool, unit.getAsLong()) instanceof AllocationRow lease ? lease : null;
    }
}
