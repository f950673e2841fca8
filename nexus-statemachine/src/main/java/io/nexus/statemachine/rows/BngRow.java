package io.nexus.statemachine.rows;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Internal;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.model.Bng;
import org.jspecify.annotations.Nullable;

/**
 * Value of a BNG row: what one pool knows about the accounting of one BNG. The row exists while a lease of the pool lists a
 * session or a login at that BNG, and needs feature level 2. While reports arrive, its times lag by up to
 * {@link #PRECISION_MILLIS}.
 *
 * <p>From level 4, a BNG on the API has a row while a lease or a suspect address has its claim. Each of its calls counts as a
 * report, and its requested interval is half its longest lease time, or 0 if it has nothing to renew. Above 64
 * leases, its count lags like its times.
 *
 * <pre>
 * | version | bng | has alias: bool | [alias] | leases | conflicts | reported at | requested interval | observed interval |
 * | heard since | heard until | longest wait | longest wait at |          numbers are vints, times in ms
 * version 2 appends the {@link BngPaths}
 * </pre>
 *
 * @param bng exactly as the sessions store it, so a BNG behind two proxies has two rows
 * @param alias how another packet of one of these sessions identified the BNG, if that differs; null otherwise
 * @param leases the leases with a session or a login at the BNG
 * @param conflicts the reports from the BNG that showed two sessions on one address
 * @param reportedAtMillis when the BNG's latest report arrived; 0 if none has arrived since the row was created
 * @param requestedMillis the Acct-Interim-Interval that fits the pool's lease time
 * @param observedMillis the latest regular time between two reports of one session; 0 if unknown
 */
@Internal
public record BngRow(
        Bng bng,
        @Nullable Bng alias,
        long leases,
        long conflicts,
        long reportedAtMillis,
        long requestedMillis,
        long observedMillis,
        Heard heard,
        BngPaths paths) {
    public static final long PRECISION_MILLIS = 5_000;

    private static final int VERSION = 1;
    private static final int VERSION_PATHS = 2;
    private static final int RELAY_LEASES_MAX = 32;

    /**
     * The latest period in which Interim-Updates of the BNG arrived without an outage. A new row starts a period.
     *
     * @param longestWaitMillis the longest that a live session has recently had to wait for its turn to report, because the
     *     BNG uses an interval of its own or because nothing arrived; 0 if unknown
     * @param longestWaitAtMillis when a wait of about that length was last seen
     */
    public record Heard(long sinceMillis, long untilMillis, long longestWaitMillis, long longestWaitAtMillis) {}

    public BngRow withPaths(BngPaths next) {
        return new BngRow(
                bng, alias, leases, conflicts, reportedAtMillis, requestedMillis, observedMillis, heard, next);
    }

    /** The time within which a live session of the pool is expected to report. */
    public long expectedMillis() {
        return Math.max(requestedMillis, heard.longestWaitMillis);
    }

    /**
     * True if the BNG's reports in other pools count as evidence in this one. If many sessions fall silent together, their
     * accounting is more likely down, as for one realm, than that all their Stops were lost.
     */
    public boolean acceptsRelays() {
        return leases <= RELAY_LEASES_MAX;
    }

    /** True if the BNG has sent no report for two intervals. No call is due from a BNG on the API that has nothing to renew. */
    public boolean isSilent(long nowMillis) {
        return (requestedMillis > 0 || !bng.isOnApi())
                && nowMillis - Math.max(reportedAtMillis, heard.untilMillis) > 2 * expectedMillis();
    }

    /** The row's key: the kind, the pool instance, and a digest of the BNG. */
    public static byte[] key(int instance, Bng bng) {
        ByteWriter identity = new ByteWriter();
        LeaseUsageCodec.writeBng(identity, bng);
        Digest digest = Digest.of(identity.toByteArray(), new byte[0]);
        return new ByteWriter()
                .u8(RowKeys.BNG)
                .u32(Integer.toUnsignedLong(instance))
                .u64(digest.hi())
                .u64(digest.lo())
                .toByteArray();
    }

    public byte[] encode() {
        boolean hasPaths = !paths.equals(BngPaths.NONE);
        ByteWriter out = new ByteWriter().u8(hasPaths ? VERSION_PATHS : VERSION);
        LeaseUsageCodec.writeBng(out, bng);
        out.bool(alias != null);
        if (alias != null) {
            LeaseUsageCodec.writeBng(out, alias);
        }
        out.vint(leases)
                .vint(conflicts)
                .vint(reportedAtMillis)
                .vint(requestedMillis)
                .vint(observedMillis)
                .vint(heard.sinceMillis)
                .vint(heard.untilMillis)
                .vint(heard.longestWaitMillis)
                .vint(heard.longestWaitAtMillis);
        if (hasPaths) {
            paths.write(out);
        }
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} or IllegalArgumentException if the value is invalid. */
    public static BngRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_PATHS) {
            throw in.malformed("BNG row has unknown version " + version);
        }
        BngRow row = new BngRow(
                LeaseUsageCodec.readBng(in),
                in.bool() ? LeaseUsageCodec.readBng(in) : null,
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint(),
                new Heard(in.vint(), in.vint(), in.vint(), in.vint()),
                version == VERSION ? BngPaths.NONE : BngPaths.read(in));
        in.end();
        return row;
    }
}
