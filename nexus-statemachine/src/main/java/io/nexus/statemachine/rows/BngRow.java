package io.nexus.statemachine.rows;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.model.Bng;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Value of a BNG row: what one pool knows about the accounting of one BNG. The row exists while a lease of the pool lists a
 * session or a login at that BNG, and needs feature level 2. From level 6, it also exists while an
 * address is withheld for the BNG, so that its accounting in other pools can end that wait. While reports arrive, its times lag by up to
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
 * version 3 then appends | kept | count | tenants: u64 ... | has bound key: bool |, and needs feature level 5
 * version 4 then appends the {@link FailoverSigns}, and needs feature level 6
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
public record BngRow(
        Bng bng,
        @Nullable Bng alias,
        long leases,
        long conflicts,
        long reportedAtMillis,
        long requestedMillis,
        long observedMillis,
        Heard heard,
        BngPaths paths,
        OnApi onApi,
        FailoverSigns failover) {
    public static final long PRECISION_MILLIS = 5_000;

    private static final int VERSION = 1;
    private static final int VERSION_PATHS = 2;
    private static final int VERSION_ON_API = 3;
    private static final int VERSION_FAILOVER = 4;
    private static final int RELAY_LEASES_MAX = 32;

    /**
     * The latest period in which Interim-Updates of the BNG arrived without an outage. A new row starts a period.
     *
     * @param longestWaitMillis the longest that a live session has recently had to wait for its turn to report, because the
     *     BNG uses an interval of its own or because nothing arrived; 0 if unknown
     * @param longestWaitAtMillis when a wait of about that length was last seen
     */
    public record Heard(long sinceMillis, long untilMillis, long longestWaitMillis, long longestWaitAtMillis) {
        /** Returns the length in milliseconds of the part of the period that follows this time; negative if it has ended before. */
        public long lengthAfter(long millis) {
            return untilMillis - Math.max(sinceMillis, millis);
        }
    }

    /**
     * What a pool knows about a BNG on the API from feature level 5 on.
     *
     * @param kept the addresses that the BNG keeps from other subscribers although it has no lease of them. It lags like the leases.
     * @param tenants the scopes under which a caller with this gateway id has requested or listed addresses of the pool. It is
     *     empty until the first such call after an upgrade or a restore.
     * @param hasBoundKey the BNG's latest request came with a credential that is bound to its gateway id
     */
    public record OnApi(long kept, List<Long> tenants, boolean hasBoundKey) {
        public static final OnApi NONE = new OnApi(0, List.of(), false);

        /** A further scope replaces the oldest one. */
        public static final int TENANTS_MAX = 4;

        public OnApi {
            tenants = List.copyOf(tenants);
        }

        /** True if only callers with other scopes have used the pool under this gateway id, so that the claims are theirs. */
        public boolean belongsToOtherThan(long tenant) {
            return !tenants.isEmpty() && !tenants.contains(tenant);
        }

        /** True if a credential with this scope that is not bound to a gateway id may be the BNG's own. */
        public boolean mayHaveUnboundKeyOf(long tenant) {
            return !hasBoundKey && tenants.contains(tenant);
        }

        /** True if a caller with another scope has used the pool under this gateway id, so that some claims may be its own. */
        public boolean isUsedByOtherThan(long tenant) {
            return tenants.size() > (tenants.contains(tenant) ? 1 : 0);
        }
    }

    public BngRow(
            Bng bng,
            @Nullable Bng alias,
            long leases,
            long conflicts,
            long reportedAtMillis,
            long requestedMillis,
            long observedMillis,
            Heard heard,
            BngPaths paths) {
        this(
                bng,
                alias,
                leases,
                conflicts,
                reportedAtMillis,
                requestedMillis,
                observedMillis,
                heard,
                paths,
                OnApi.NONE,
                FailoverSigns.NONE);
    }

    public BngRow withPaths(BngPaths next) {
        return with(next, onApi, failover);
    }

    public BngRow with(OnApi next) {
        return with(paths, next, failover);
    }

    public BngRow with(FailoverSigns next) {
        return with(paths, onApi, next);
    }

    private BngRow with(BngPaths nextPaths, OnApi nextOnApi, FailoverSigns nextFailover) {
        return new BngRow(
                bng,
                alias,
                leases,
                conflicts,
                reportedAtMillis,
                requestedMillis,
                observedMillis,
                heard,
                nextPaths,
                nextOnApi,
                nextFailover);
    }

    /** Returns when the latest packet of the BNG that this row records arrived. */
    public long heardAtMillis() {
        return Math.max(Math.max(reportedAtMillis, heard.untilMillis), failover.loginAtMillis());
    }

    /** False for a RADIUS BNG without leases, whose row only receives relayed heartbeats. No accounting is due from it. */
    public boolean usesPool() {
        return leases > 0 || bng.isOnApi();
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
        int version = !failover.equals(FailoverSigns.NONE)
                ? VERSION_FAILOVER
                : !onApi.equals(OnApi.NONE) ? VERSION_ON_API : !paths.equals(BngPaths.NONE) ? VERSION_PATHS : VERSION;
        ByteWriter out = new ByteWriter().u8(version);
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
        if (version >= VERSION_PATHS) {
            paths.write(out);
        }
        if (version >= VERSION_ON_API) {
            out.vint(onApi.kept).vint(onApi.tenants.size());
            onApi.tenants.forEach(out::u64);
            out.bool(onApi.hasBoundKey);
        }
        if (version >= VERSION_FAILOVER) {
            failover.write(out);
        }
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static BngRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version < VERSION || version > VERSION_FAILOVER) {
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
                version == VERSION ? BngPaths.NONE : BngPaths.read(in),
                version >= VERSION_ON_API ? readOnApi(in) : OnApi.NONE,
                version >= VERSION_FAILOVER ? FailoverSigns.read(in) : FailoverSigns.NONE);
        in.end();
        return row;
    }

    private static OnApi readOnApi(ByteReader in) {
        long kept = in.vint();
        List<Long> tenants = new ArrayList<>();
        for (int left = in.vint(OnApi.TENANTS_MAX); left > 0; left--) {
            tenants.add(in.u64());
        }
        return new OnApi(kept, tenants, in.bool());
    }
}
