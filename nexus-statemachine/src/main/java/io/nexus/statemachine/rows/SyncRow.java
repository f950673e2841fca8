package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.SyncCodec;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Value of a SYNC row: what one segment knows of a BNG that synchronizes. Needs feature level 4. A backup omits the row, so
 * that no {@link TableToken} outlasts a restore. The encoding is a version, and then the components in their order.
 * Version 1 lacks the components that need feature level 5.
 *
 * @param wantedAtMillis a table has to be read after this time
 * @param current the table that is under way, or else the last one
 * @param complete the last table that was complete; null if none was
 */
public record SyncRow(
        Key key,
        Caller caller,
        long wantedAtMillis,
        Table current,
        @Nullable Table complete,
        TableChecks checks) {
    private static final int VERSION = 1;
    private static final int VERSION_CHECKS = 2;
    private static final long OWED_MILLIS_MAX = 600_000;

    /** Identifies a BNG. Two tenants may use the same gateway id. */
    public record Key(String gateway, long tenant) {
        public static final Comparator<Key> ORDER =
                Comparator.comparing(Key::gateway).thenComparingLong(Key::tenant);

        public byte[] ofRow() {
            return begin(RowKeys.SYNC).toByteArray();
        }

        public byte[] ofPage(int number) {
            return begin(RowKeys.TABLE_PAGE).u32(number).toByteArray();
        }

        private ByteWriter begin(byte kind) {
            return new ByteWriter().u8(kind).u64(tenant).string(gateway);
        }
    }

    /**
     * The process that called last.
     *
     * @param otherCalledAtMillis the last call of another process; 0 if none is known
     * @param switches how often the process has changed without a quiet time in between
     */
    public record Caller(long process, long calledAtMillis, long otherCalledAtMillis, int switches) {
        /** A restart, and then one late call of the old process, switch this often. */
        private static final int SWITCHES_OF_RESTART = 3;

        public Caller after(long next, long nowMillis) {
            int recent = isAloneAt(nowMillis) ? 0 : Math.min(switches, SWITCHES_OF_RESTART + 1);
            return next == process
                    ? new Caller(process, nowMillis, otherCalledAtMillis, recent)
                    : new Caller(next, nowMillis, calledAtMillis, recent + 1);
        }

        /** Returns the state at the first call after two processes have fallen silent together. The other one gets time to call again, once. */
        public static Caller firstOfTwo(long process, long nowMillis) {
            return new Caller(process, nowMillis, nowMillis, SWITCHES_OF_RESTART);
        }

        /** True if no other process has called since shortly before this time, so that a table of this time has all sessions. */
        public boolean isAloneAt(long millis) {
            return otherCalledAtMillis == 0 || millis - otherCalledAtMillis >= SyncCommand.OUTAGE_MILLIS;
        }

        /** True if two processes keep calling. */
        public boolean hasRival() {
            return switches > SWITCHES_OF_RESTART;
        }
    }

    /** The order is part of the durable format. */
    public enum Phase {
        /** The BNG's earlier leases lose their deadlines. */
        OPTING_IN,
        COLLECTING,
        /** The claims that the table lacks end. */
        SWEEPING,
        /** All pages have been applied. */
        DONE,
        VOID
    }

    /**
     * One reading of the BNG's sessions.
     *
     * @param pages one more than the highest number of a stored page
     * @param cursor the pool instance and, in the lower 32 bits, the unit at which the phase continues
     */
    public record Table(
            long id,
            TableToken token,
            Phase phase,
            int pages,
            long cursor,
            Differences differences,
            TableContent content) {
        /** Returns a table without pages. */
        public static Table begin(long id, TableToken token, Phase phase) {
            return new Table(id, token, phase, 0, 0, Differences.NONE, TableContent.NONE);
        }

        public Table in(Phase next, int nextPages, long nextCursor, Differences more) {
            return new Table(id, token, next, nextPages, nextCursor, differences.plus(more), content);
        }

        public Table with(TableContent next) {
            return new Table(id, token, phase, pages, cursor, differences, next);
        }
    }

    /** How many sessions only the BNG had, only Nexus had, and were on the address of another subscriber. */
    public record Differences(long added, long removed, long conflicts) {
        public static final Differences NONE = new Differences(0, 0, 0);

        public Differences plus(Differences more) {
            return new Differences(added + more.added, removed + more.removed, conflicts + more.conflicts);
        }
    }

    public SyncRow with(Table next) {
        return new SyncRow(key, caller, wantedAtMillis, next, complete, checks);
    }

    public SyncRow with(TableChecks next) {
        return new SyncRow(key, caller, wantedAtMillis, current, complete, next);
    }

    public SyncRow wantingTable(long nowMillis) {
        return new SyncRow(key, caller, nowMillis, current, complete, checks);
    }

    /** Returns the time of the last complete table's token, or 0. */
    public long completeAtMillis() {
        return complete == null ? 0 : complete.token.atMillis();
    }

    /**
     * True if an unscheduled table is due from the BNG, for example after a restart. The BNG may be a standby with sessions that the pools do not
     * know. It may also be unable to upload a table, so it owes none once it has kept calling for ten minutes.
     */
    public boolean owesTable() {
        return completeAtMillis() < wantedAtMillis && caller.calledAtMillis - wantedAtMillis < OWED_MILLIS_MAX;
    }

    /** Counts how many of the last two complete tables speak for the pool and were read after this time. */
    public long tablesAfter(int instance, long millis) {
        return Stream.of(complete, checks.previous())
                .filter(table -> table != null
                        && table.token.atMillis() > millis
                        && table.content.pools().contains(instance))
                .count();
    }

    /** Returns the ranges of the sessions that the latest tables could not place. One table may be wrong, so it erases none. */
    public UnplacedSessions unplacedRanges() {
        return new UnplacedSessions(
                0,
                0,
                tables().flatMap(table -> table.content.unplaced().ranges().stream())
                        .toList());
    }

    private Stream<Table> tables() {
        return Stream.of(current, complete, checks.previous()).filter(Objects::nonNull);
    }

    public byte[] encode() {
        boolean hasChecks = !checks.equals(TableChecks.NONE)
                || tables().anyMatch(table -> !table.content.equals(TableContent.NONE));
        int version = hasChecks ? VERSION_CHECKS : VERSION;
        ByteWriter out = new ByteWriter().u8(version).string(key.gateway).u64(key.tenant);
        out.u64(caller.process)
                .vint(caller.calledAtMillis)
                .vint(caller.otherCalledAtMillis)
                .vint(caller.switches);
        write(out.vint(wantedAtMillis), current, version);
        writeOptional(out, complete, version);
        if (hasChecks) {
            TablePageRow.write(out, checks.pools());
            out.vint(checks.askedAtMillis())
                    .vint31(checks.denial().incarnation())
                    .vint(checks.denial().seq());
            writeOptional(out, checks.previous(), version);
            out.vint(checks.shrinkage().atMillis()).vint(checks.shrinkage().removed());
        }
        return out.toByteArray();
    }

    private static void writeOptional(ByteWriter out, @Nullable Table table, int version) {
        out.bool(table != null);
        if (table != null) {
            write(out, table, version);
        }
    }

    private static void write(ByteWriter out, Table table, int version) {
        SyncCodec.writeToken(out.u64(table.id), table.token)
                .vint(table.phase.ordinal())
                .vint(table.pages)
                .vint(table.cursor);
        out.vint(table.differences.added).vint(table.differences.removed).vint(table.differences.conflicts);
        if (version == VERSION_CHECKS) {
            table.content.write(out);
        }
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static SyncRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION && version != VERSION_CHECKS) {
            throw in.malformed("sync row has an unknown version");
        }
        SyncRow row = new SyncRow(
                new Key(in.string(Attachment.GATEWAY_BYTES_MAX), in.u64()),
                new Caller(in.u64(), in.vint(), in.vint(), in.vint(Integer.MAX_VALUE)),
                in.vint(),
                read(in, version),
                in.bool() ? read(in, version) : null,
                version == VERSION ? TableChecks.NONE : readChecks(in));
        in.end();
        return row;
    }

    private static TableChecks readChecks(ByteReader in) {
        return new TableChecks(
                TablePageRow.read(in),
                in.vint(),
                new TableChecks.Position(in.vint31(), in.vint()),
                in.bool() ? read(in, VERSION_CHECKS) : null,
                new TableChecks.Shrinkage(in.vint(), in.vint()));
    }

    private static Table read(ByteReader in, int version) {
        return new Table(
                in.u64(),
                SyncCodec.readToken(in),
                SyncCodec.readEnum(in, Phase.values()),
                in.vint(SyncCommand.PAGES_MAX),
                in.vint(),
                new Differences(in.vint(), in.vint(), in.vint()),
                version == VERSION ? TableContent.NONE : TableContent.read(in));
    }
}
