package io.nexus.statemachine.codec;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.NoteRecords;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreGroup;
import io.nexus.statemachine.command.RestoreCommand.RestoreIsp;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import java.util.List;
import java.util.Objects;

/** Encodes the commands that restore a backup for {@link CommandCodec}, and their outcome for {@link OutcomeCodec}. */
final class RestoreCodec {
    /** The type of all restore commands. A second byte holds the subtype. */
    static final int TYPE = 30;

    private static final int BEGIN = 1;
    private static final int ROWS = 2;
    private static final int PLACE_POOL = 3;
    // Subtype 4 is retired and must not be reused.
    private static final int GROUP = 5;
    private static final int ISP = 6;
    private static final int RECORDS = 7;
    /**
     * Like {@link #BEGIN}, followed by the time from which history is complete. It has its own subtype, so that
     * existing log entries keep their encoding.
     */
    private static final int BEGIN_HISTORY = 8;

    private static final int ROW_BYTES_MIN = 2;
    private static final int LEFT_OUT_BYTES_MIN = 3;

    private RestoreCodec() {}

    static void write(ByteWriter writer, RestoreCommand command) {
        if (command instanceof BeginRestore begin) {
            writeBegin(writer, begin);
        } else if (command instanceof RestoreRows restore) {
            writer.u8(ROWS).vint31(restore.instance()).u64(restore.backup());
            writer.vint(restore.first()).vint(restore.next());
            ListCodec.write(
                    writer,
                    restore.rows(),
                    (out, row) -> out.bytes(row.key())
                            .bytes(Objects.requireNonNull(row.value(), "A restored row must have a value")));
            writer.u8(restore.then().ordinal());
        } else if (command instanceof PlacePool place) {
            PoolEntryCodec.write(writer.u8(PLACE_POOL).u64(place.origin()), place.pool());
            writer.bool(place.ended());
            if (place.pool().spec().isSingleReplica()) {
                ListCodec.write(writer, place.nodes(), ByteWriter::string);
            }
        } else if (command instanceof RestoreGroup restore) {
            GroupEntryCodec.write(writer.u8(GROUP), restore.group());
        } else if (command instanceof RestoreIsp restore) {
            IspEntryCodec.write(writer.u8(ISP), restore.isp());
        } else if (command instanceof NoteRecords note) {
            writer.u8(RECORDS).u64(note.backup()).bool(note.complete());
        }
    }

    static RestoreCommand read(ByteReader reader) {
        int kind = reader.u8();
        return switch (kind) {
            case BEGIN, BEGIN_HISTORY -> readBegin(reader, kind == BEGIN_HISTORY);
            case ROWS ->
                new RestoreRows(
                        reader.vint31(),
                        reader.u64(),
                        reader.vint(),
                        reader.vint(),
                        ListCodec.read(reader, ROW_BYTES_MIN, in -> new RowChange(in.bytes(), in.bytes())),
                        readStage(reader));
            case PLACE_POOL -> readPlace(reader);
            case GROUP -> new RestoreGroup(GroupEntryCodec.read(reader));
            case ISP -> new RestoreIsp(IspEntryCodec.read(reader));
            case RECORDS -> new NoteRecords(reader.u64(), reader.bool());
            default -> throw reader.malformed("Unknown restore command subtype " + kind);
        };
    }

    private static void writeBegin(ByteWriter writer, BeginRestore begin) {
        boolean hasFullHistory = begin.historyFromMillis() == 0;
        PoolEntryCodec.write(writer.u8(hasFullHistory ? BEGIN : BEGIN_HISTORY), begin.pool());
        writer.bool(begin.ended()).u64(begin.backup());
        writer.vint31(begin.floor()).vint(begin.cursor()).vint31(begin.crossed());
        if (!hasFullHistory) {
            writer.vint(begin.historyFromMillis());
        }
    }

    private static BeginRestore readBegin(ByteReader reader, boolean hasHistoryFrom) {
        PoolEntry pool = PoolEntryCodec.read(reader);
        boolean ended = reader.bool();
        long backup = reader.u64();
        int floor = reader.vint31();
        long cursor = reader.vint();
        int crossed = reader.vint31();
        long historyFromMillis = hasHistoryFrom ? reader.vint() : 0;
        if (hasHistoryFrom && historyFromMillis == 0) { // that is BEGIN; each command has one encoding
            throw reader.malformed("The command subtype requires a history start time other than 0");
        }
        return new BeginRestore(pool, ended, backup, floor, cursor, crossed, historyFromMillis);
    }

    private static PlacePool readPlace(ByteReader reader) {
        long origin = reader.u64();
        PoolEntry pool = PoolEntryCodec.read(reader);
        boolean ended = reader.bool();
        List<String> nodes = pool.spec().isSingleReplica() ? ListCodec.read(reader, 1, ByteReader::string) : List.of();
        return new PlacePool(origin, pool, ended, nodes);
    }

    private static Restoration.Stage readStage(ByteReader reader) {
        int stage = reader.u8();
        if (stage >= Restoration.Stage.values().length) {
            throw reader.malformed("Unknown restore stage " + stage);
        }
        return Restoration.Stage.values()[stage];
    }

    /* Outcome */

    static void writeOutcome(ByteWriter writer, Restored restored) {
        Restoration restoration = restored.restoration();
        writer.u64(restoration.backup()).u8(restoration.stage().ordinal()).bool(restoration.exact());
        writer.vint(restoration.entered()).vint(restoration.leftOut());
        ListCodec.write(
                writer,
                restored.leftOut(),
                (out, skipped) ->
                        out.vint31(skipped.row()).u8(skipped.why().ordinal()).string(skipped.by()));
    }

    static Restored readOutcome(ByteReader reader) {
        long backup = reader.u64();
        Restoration.Stage stage = readStage(reader);
        Restoration restoration = new Restoration(backup, stage, reader.bool(), reader.vint(), reader.vint());
        return new Restored(restoration, ListCodec.read(reader, LEFT_OUT_BYTES_MIN, RestoreCodec::readLeftOut));
    }

    private static LeftOut readLeftOut(ByteReader reader) {
        int row = reader.vint31();
        int reason = reader.u8();
        if (reason >= LeftOut.Why.values().length) {
            throw reader.malformed("Unknown reason for a skipped row: " + reason);
        }
        return new LeftOut(row, LeftOut.Why.values()[reason], reader.string());
    }
}
