package io.nexus.server.simulation;

import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/** The limits of an {@link OutageSchedule}. */
final class OutageLimits implements Limits {
    private final Run run;
    private final ApparentIntervals intervals = new ApparentIntervals();

    OutageLimits(Run run) {
        this.run = run;
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isInterimUpdate() && answer.refusal() == null) {
            intervals.committed(packet, run.loop().now());
        }
    }

    @Override
    public @Nullable Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row) {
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
