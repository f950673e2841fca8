package io.nexus.server.simulation;

import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The limits of an {@link OutageSchedule}. */
final class OutageLimits implements Limits {
    private final Run run;
    private final ApparentIntervals intervals = new ApparentIntervals();

    /** The running sessions of which only a Start with the line's former remote id has been committed. */
    private final Map<Connection, Set<String>> overtaken = new HashMap<>();

    OutageLimits(Run run) {
        this.run = run;
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isInterimUpdate() && answer.refusal() == null) {
            intervals.committed(packet, run.loop().now());
        }
        if (!packet.isAccessRequest() && answer.refusal() == null && packet.isOfRunningSession()) {
            Set<String> ids = overtaken.computeIfAbsent(packet.line().connection(), first -> new HashSet<>());
            if (packet.isStart() && packet.hasFormerRemoteId()) {
                ids.add(packet.sessionId());
            } else {
                ids.remove(packet.sessionId());
            }
        }
    }

    @Override
    public @Nullable Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row) {
        if (row instanceof FormerRow former
                && former.withholding() != null
                && run.loop().cause() != null
                && run.loop().cause().isStop()
                && use.connection.sessionIds().allMatch(overtaken.getOrDefault(use.connection, Set.of())::contains)) {
            return Exemption.UNREPORTED_SESSION;
        }
        boolean hasExpiredAsSuspect = run.loop().cause() == null && row != null && row.suspicion() != null;
        return hasExpiredAsSuspect
                        && intervals.hasLostTwoReports(
                                use.connection, run.loop().now())
                ? Exemption.REGULAR_OUTAGES
                : null;
    }

    @Override
    public @Nullable Exemption ofSilence(Packet report) {
        return report.line().hasHadFaultSince(run.loop().now() - Bng.DRAIN_MILLIS) ? Exemption.NO_QUORUM : null;
    }
}
