package io.nexus.statemachine.allocator.recovery;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.Outcome.Restored;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The rows of a segment as a backup has them, and their way into another one. */
public final class Backed {
    private final Map<Integer, PoolRow> pools = new TreeMap<>();
    private final Map<Integer, CountersRow> counters = new TreeMap<>();
    private final Map<Integer, List<RowChange>> holdings = new TreeMap<>();
    private final Map<Integer, List<RowChange>> history = new TreeMap<>();

    public static Backed of(TestSegment segment) {
        Backed backed = new Backed();
        segment.rows.scan(new byte[0], (key, value) -> backed.add(key.clone(), value.clone()));
        return backed;
    }

    private void add(byte[] key, byte[] value) {
        switch (RowKeys.kind(key)) {
            case RowKeys.POOL -> pools.put(RowKeys.instance(key), PoolRow.decode(value));
            case RowKeys.COUNTERS -> counters.put(RowKeys.instance(key), CountersRow.decode(value));
            case RowKeys.ALLOCATION, RowKeys.RESERVATION -> add(holdings, key, value);
            case RowKeys.HISTORY, RowKeys.PAST_RESERVATION -> add(history, key, value);
            default -> {}
        }
    }

    private static void add(Map<Integer, List<RowChange>> to, byte[] key, byte[] value) {
        to.computeIfAbsent(RowKeys.instance(key), instance -> new ArrayList<>()).add(new RowChange(key, value));
    }

    List<Integer> instances() {
        return List.copyOf(pools.keySet());
    }

    BeginRestore begin(int instance, long backup) {
        PoolRow pool = Objects.requireNonNull(pools.get(instance));
        CountersRow row = Objects.requireNonNull(counters.get(instance));
        PoolEntry was = pool.entry();
        PoolEntry here = new PoolEntry(was.spec(), was.instance(), was.segment(), was.revision(), true);
        return new BeginRestore(
                here, pool.sealed(), backup, row.floor(), row.cursor(), row.crossed(), pool.historyFromMillis());
    }

    List<RowChange> holdings(int instance) {
        return holdings.getOrDefault(instance, List.of());
    }

    List<RowChange> history(int instance) {
        return history.getOrDefault(instance, List.of());
    }

    /** Everything at once; answers what was left out. */
    public List<LeftOut> into(TestSegment segment, long backup) {
        List<LeftOut> leftOut = new ArrayList<>();
        for (int instance : pools.keySet()) {
            long first = ((Restored) segment.apply(begin(instance, backup)))
                    .restoration()
                    .entered();
            List<RowChange> some = holdings(instance);
            List<RowChange> rest = history(instance);
            if (first == 0) {
                leftOut.addAll(send(segment, new RestoreRows(instance, backup, 0, some.size(), some, Stage.SERVING)));
                long all = some.size() + (long) rest.size();
                leftOut.addAll(
                        send(segment, new RestoreRows(instance, backup, some.size(), all, rest, Stage.COMPLETE)));
            }
        }
        return leftOut;
    }

    static List<LeftOut> send(TestSegment segment, RestoreRows rows) {
        return ((Restored) segment.apply(rows)).leftOut();
    }

    /** All that a user could ask about, by key; without where in the log it was written. */
    static Map<String, String> answers(TestSegment segment) {
        Map<String, String> answers = new TreeMap<>();
        segment.rows.scan(new byte[0], (key, value) -> {
            String name = HexFormat.of().formatHex(key);
            switch (RowKeys.kind(key)) {
                case RowKeys.COUNTERS ->
                    answers.put(name, CountersRow.decode(value).toString());
                case RowKeys.ALLOCATION -> answers.put(name, text(UnitRow.decode(value)));
                case RowKeys.POOL -> {
                    PoolRow pool = PoolRow.decode(value); // but not whether it came out of a backup
                    answers.put(
                            name,
                            pool.sealed() + " " + pool.entry().revision() + " "
                                    + pool.entry().spec());
                }
                case RowKeys.HISTORY, RowKeys.PAST_RESERVATION ->
                    answers.put(name, HexFormat.of().formatHex(value));
                case RowKeys.RESERVATION -> {
                    PoolState pool = segment.engine.pool(RowKeys.instance(key));
                    if (!pool.isSealed() && !pool.plan().isGivenUp(RowKeys.unit(key))) {
                        answers.put(name, HexFormat.of().formatHex(value));
                    }
                }
                default -> {}
            }
        });
        return answers;
    }

    private static String text(UnitRow row) {
        if (row instanceof FormerRow left) {
            return left.kind() + " " + text(left.holder()) + " " + left.generation() + " " + left.endedAtMillis() + " "
                    + left.heldMillis() + " " + left.restMillis();
        }
        AllocationRow held = (AllocationRow) row;
        return held.type() + " " + text(held.holder()) + " " + held.generation() + " " + held.commandId() + " "
                + Arrays.toString(held.mac()) + " " + held.allocatedAtMillis() + " " + held.renewedAtMillis()
                + " " + held.expiresAtMillis() + " " + held.stage() + " " + held.attachment();
    }

    private static String text(Identity owner) {
        return owner.subscriber() + "/" + HexFormat.of().formatHex(owner.duid()) + "/" + owner.iaid();
    }
}
