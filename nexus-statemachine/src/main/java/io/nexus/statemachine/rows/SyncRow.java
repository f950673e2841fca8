package io.nexus.statemachine.rows;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.SyncCodec;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.TableToken;
import org.jspecify.annotations.Nullable;

/**
 * Value of a SYNC row: what one segment knows of a BNG that synchronizes. Needs feature level 4. A backup omits the row, so
 * that no {@link TableToken} outlasts a restore. The encoding is a version, and then the components in their order.
 *
 * @param wantedAtMillis a table has to be read after this time
 * @param current the table that is under way, or else the last one
 * @param complete the last table that was complete; null if none was
 */
@Internal
public record SyncRow(
        Key key,
        Caller caller,
        long wantedAtMillis,
        Table current,
        @Nullable Table complete) {
    private static final int VERSION = 1;

    /** Identifies a BNG. Two tenants may use the same gateway id. */
    public record Key(String gateway, long tenant) {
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
    public record Table(long id, TableToken token, Phase phase, int pages, long cursor, Differences differences) {
        public Table in(Phase next, int nextPages, long nextCursor, Differences more) {
            return new Table(id, token, next, nextPages, nextCursor, differences.plus(more));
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
        return new SyncRow(key, caller, wantedAtMillis, next, complete);
    }

    public SyncRow wantingTable(long nowMillis) {
        return new SyncRow(key, caller, nowMillis, current, complete);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).string(key.gateway).u64(key.tenant);
        out.u64(caller.process)
                .vint(caller.calledAtMillis)
                .vint(caller.otherCalledAtMillis)
                .vint(caller.switches);
        write(out.vint(wantedAtMillis), current).bool(complete != null);
        return (complete == null ? out : write(out, complete)).toByteArray();
    }

    private static ByteWriter write(ByteWriter out, Table table) {
        SyncCodec.writeToken(out.u64(table.id), table.token)
                .vint(table.phase.ordinal())
                .vint(table.pages)
                .vint(table.cursor);
        return out.vint(table.differences.added).vint(table.differences.removed).vint(table.differences.conflicts);
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes} or IllegalArgumentException if the value is invalid. */
    public static SyncRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        if (in.u8() != VERSION) {
            throw in.malformed("sync row has an unknown version");
        }
        SyncRow row = new SyncRow(
                new Key(in.string(Attachment.GATEWAY_BYTES_MAX), in.u64()),
                new Caller(in.u64(), in.vint(), in.vint(), in.vint(Integer.MAX_VALUE)),
                in.vint(),
                read(in),
                in.bool() ? read(in) : null);
        in.end();
        return row;
    }

    private static Table read(ByteReader in) {
        return new Table(
                in.u64(),
                SyncCodec.readToken(in),
                SyncCodec.readEnum(in, Phase.values()),
                in.vint(SyncCommand.PAGES_MAX),
                in.vint(),
                new Differences(in.vint(), in.vint(), in.vint()));
    }
}
