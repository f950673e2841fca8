package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;

/**
 * Value of a segment's EXPIRY_GUARD row. The segment's first command of feature level 2 creates the row. From then on, the
 * clock alone ends neither a RADIUS session nor a lease that ran out during an outage.
 *
 * <pre>
 * | version | silence limit | grace | outage began | outage ended | grace ends |          vints, in ms
 * the version is the feature level minus 1; from version 2 on, it adds | is suspended: bool | resumed at | unheard since |
 * version 5 has | is silence configured: bool | before those
 * </pre>
 *
 * @param outageBeganMillis the last log entry before the segment's latest outage; earlier if that has inherited a longer one's length
 * @param outageEndedMillis the first log entry after that outage; 0 if the segment has had none
 * @param graceEndsMillis until when the leases that ran out during the outage are kept; 0 once that time is over
 * @param resumedMillis when the latest suspension of expiry by silence ended; 0 if there was none
 * @param unheardSinceMillis when the latest <em>unheard period</em> began, in which a node may have acknowledged reports that the
 *     segment never got; 0 if there was none. It is an outage or a suspension, or several that are less than the silence limit apart.
 */
public record ExpiryGuardRow(
        ExpiryLimits limits,
        long outageBeganMillis,
        long outageEndedMillis,
        long graceEndsMillis,
        long resumedMillis,
        long unheardSinceMillis) {
    private static final int VERSION = 1;
    private static final int VERSION_LEVEL_6 = 5;

    public ExpiryGuardRow(ExpiryLimits limits) {
        this(limits, 0, 0, 0, 0, 0);
    }

    public ExpiryGuardRow withOutage(long beganMillis, long endedMillis, long graceEnds) {
        return new ExpiryGuardRow(limits, beganMillis, endedMillis, graceEnds, resumedMillis, unheardSinceMillis);
    }

    /** Begins an unheard period, or continues a recent one. Feature level 2 records none. */
    public ExpiryGuardRow unheardSince(long millis) {
        boolean continues = unheardSinceMillis != 0 && millis - unheardUntilMillis(millis) <= limits.silenceMillis();
        return continues || limits.featureLevel() < FeatureLevel.LEVEL_3
                ? this
                : new ExpiryGuardRow(
                        limits, outageBeganMillis, outageEndedMillis, graceEndsMillis, resumedMillis, millis);
    }

    /** Returns the end of the latest unheard period, or the given time if it goes on. */
    public long unheardUntilMillis(long nowMillis) {
        return limits.isSuspended() ? nowMillis : Math.max(resumedMillis, outageEndedMillis);
    }

    /** Returns the row with other limits. Its feature level never goes down, although a leader may lag. */
    public ExpiryGuardRow withLimits(ExpiryLimits given, long nowMillis) {
        ExpiryLimits next = given.featureLevel() < limits.featureLevel()
                ? given.at(limits.featureLevel(), limits.isSuspended())
                : given;
        long resumed = limits.isSuspended() && !next.isSuspended() ? nowMillis : resumedMillis;
        long unheardSince = unheardSinceMillis;
        if (next.isSuspended()) {
            unheardSince = unheardSinceMillis == 0 ? nowMillis : unheardSince(nowMillis).unheardSinceMillis;
        }
        return new ExpiryGuardRow(next, outageBeganMillis, outageEndedMillis, graceEndsMillis, resumed, unheardSince);
    }

    public byte[] encode() {
        boolean isLevel2 = limits.featureLevel() == FeatureLevel.LEVEL_2;
        ByteWriter out = new ByteWriter()
                .u8(limits.featureLevel() - 1)
                .vint(limits.silenceMillis())
                .vint(limits.graceMillis())
                .vint(outageBeganMillis)
                .vint(outageEndedMillis)
                .vint(graceEndsMillis);
        if (limits.featureLevel() >= FeatureLevel.LEVEL_6) {
            out.bool(limits.isSilenceConfigured());
        }
        return (isLevel2
                        ? out
                        : out.bool(limits.isSuspended()).vint(resumedMillis).vint(unheardSinceMillis))
                .toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static ExpiryGuardRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION || version > VERSION_LEVEL_6) {
            throw in.malformed("expiry guard row has unknown version " + version);
        }
        long silence = in.vint();
        long grace = in.vint();
        long began = in.vint();
        long ended = in.vint();
        long graceEnds = in.vint();
        ExpiryLimits limits =
                new ExpiryLimits(silence, grace, FeatureLevel.LEVEL_2, false, version == VERSION_LEVEL_6 && in.bool());
        ExpiryGuardRow row = version == VERSION
                ? new ExpiryGuardRow(limits, began, ended, graceEnds, 0, 0)
                : new ExpiryGuardRow(limits.at(version + 1, in.bool()), began, ended, graceEnds, in.vint(), in.vint());
        in.end();
        return row;
    }
}
