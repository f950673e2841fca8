package io.nexus.server.simulation;

import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The limits of an {@link OutageSchedule}. */
final class OutageLimits implements Limits {
    private final Run run;
    private final ApparentIntervals intervals = new ApparentIntervals();

    /** Tells for each session whether all its committed reports were Starts that a similar line could have sent. */
    private final Map<Connection, Map<String, Boolean>> isAmbiguous = new HashMap<>();

    OutageLimits(Run run) {
        this.run = run;
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isInterimUpdate() && answer.refusal() == null) {
            intervals.committed(packet, run.loop().now());
        }
        if (!packet.isAccessRequest() && answer.refusal() == null && packet.isOfRunningSession()) {
            boolean mayBeOfOtherLine = packet.isStart()
                    && packet.hasFormerRemoteId()
                    && packet.addresses().isEmpty()
                    && !packet.attributes().containsKey("NAS-Port");
            isAmbiguous
                    .computeIfAbsent(packet.line().connection(), first -> new HashMap<>())
                    .merge(packet.sessionId(), mayBeOfOtherLine, Boolean::logicalAnd);
        }
    }

    @Override
    public @Nullable Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row) {
        Map<String, Boolean> sessions = isAmbiguous.getOrDefault(use.connection, Map.of());
        if (row instanceof FormerRow former
                && former.withholding() != null
                && run.loop().cause() != null
                && run.loop().cause().isStop()
                && use.line.equals(run.loop().cause().line())
                && use.connection.sessionIds().allMatch(id -> sessions.getOrDefault(id, false))) {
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
