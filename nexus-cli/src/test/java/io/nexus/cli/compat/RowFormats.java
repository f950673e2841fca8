package io.nexus.cli.compat;

import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.RestartCodec;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.IdleOptInsRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableFailureRow;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.rows.UnitRow;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The formats of the segments' rows in the build on the class path. A format is the kind with which the key starts, and the
 * version with which the value starts, as in {@code SYNC 1}.
 */
final class RowFormats {
    /** Only the meta group has rows of these kinds. */
    private static final Set<String> OF_THE_META_GROUP = Set.of("PLAN", "ENTRY", "NEXT_INSTANCE");

    /** The two values of a unit row's flags that select its decoder: a former allocation, and a current one. */
    private static final byte[] FLAGS = {0, 1};

    private static final Map<Byte, String> KINDS = kinds();

    private RowFormats() {}

    /** Finds every format that the build can read, by offering each version to the decoder of each kind in {@link RowKeys}. */
    static Surface readable() {
        Surface formats = new Surface();
        KINDS.forEach((kind, name) -> {
            for (int version = 0; version <= Byte.MAX_VALUE; version++) {
                for (byte flags : FLAGS) {
                    byte[] start = {(byte) version, flags};
                    if (hasKnownVersion(kind, start)) {
                        formats.add(of(kind, start));
                    }
                }
            }
        });
        return formats;
    }

    static Set<Byte> allKinds() {
        return Set.copyOf(KINDS.keySet());
    }

    static String of(byte kind, byte[] value) {
        return KINDS.get(kind) + " " + value[0];
    }

    /** Decodes a value and encodes it again. */
    static byte[] roundTrip(byte kind, byte[] value) {
        return switch (KINDS.get(kind)) {
            case "POOL" -> PoolRow.decode(value).encode();
            case "COUNTERS" -> CountersRow.decode(value).encode();
            case "ALLOCATION" -> UnitRow.decode(value).encode();
            case "RECENT" -> RecentRow.decode(value).encode();
            case "BRANCHES" -> BranchesRow.encode(BranchesRow.decode(value));
            case "HISTORY" -> HistoryRow.decode(value).encode();
            case "RESERVATION", "PAST_RESERVATION" ->
                ReservationRow.decode(value).encode();
            case "RECOVERY" -> RecoveryRow.decode(value).encode();
            case "CUTOFFS" -> CutoffsRow.decode(value).encode();
            case "RESTORATION" -> RestorationRow.decode(value).encode();
            case "COLLISION" -> CollisionRow.decode(value).encode();
            case "BNG" -> BngRow.decode(value).encode();
            case "EXPIRY_GUARD" -> ExpiryGuardRow.decode(value).encode();
            case "CLOCK" -> ClockRow.decode(value).encode();
            case "RESTARTS" -> RestartCodec.encodeRow(RestartCodec.decodeRow(value));
            case "BLOCK" -> BlockRow.decode(value).encode();
            case "BLOCK_SUMMARY" -> BlockSummaryRow.decode(value).encode();
            case "LEARNING" -> LearningRow.decode(value).encode();
            case "HISTORY_NOTE" -> HistoryNoteRow.decode(value).encode();
            case "SYNC" -> SyncRow.decode(value).encode();
            case "AWAITED_TABLES" -> AwaitedTablesRow.decode(value).encode();
            case "TABLE_FAILURE" -> TableFailureRow.decode(value).encode();
            case "IDLE_OPT_INS" -> IdleOptInsRow.decode(value).encode();
            case "OPT_IN" -> OptInRow.decode(value).encode();
            case "REUSE_WAIT" -> ReuseWaitRow.decode(value).encode();
            case "TABLE_PAGE" -> TablePageRow.decode(value).encode();
            case "GROUP_BINDING" -> BindingRow.decode(value).encode();
            default -> throw new AssertionError("RowFormats needs the codec of RowKeys." + KINDS.get(kind));
        };
    }

    /** A decoder checks the version first, so any other complaint about the truncated value shows that it knows the version. */
    private static boolean hasKnownVersion(byte kind, byte[] start) {
        try {
            roundTrip(kind, start);
            return true;
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return !String.valueOf(e.getMessage()).contains("unknown version");
        }
    }

    private static Map<Byte, String> kinds() {
        Map<Byte, String> kinds = new HashMap<>();
        for (Field field : RowKeys.class.getFields()) {
            if (field.getType() == byte.class
                    && Modifier.isStatic(field.getModifiers())
                    && !OF_THE_META_GROUP.contains(field.getName())) {
                try {
                    kinds.put(field.getByte(null), field.getName());
                } catch (IllegalAccessException e) {
                    throw new LinkageError(e.getMessage(), e);
                }
            }
        }
        return kinds;
    }
}
