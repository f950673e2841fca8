package io.nexus.server.simulation;

import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.SyncRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Records when the calls and the complete tables of each BNG have covered each pool. */
final class SyncProgress implements ApiObserver {
    /** @param pool the pool's instance */
    private record Key(ApiBng bng, int pool) {}

    private record Table(long id, long readMillis, long appliedMillis) {}

    private record Period(long fromMillis, long untilMillis) {}

    private record Caller(long process, long tenant, long sinceMillis) {}

    private final EventLoop loop;
    private final ApiTopology topology;
    private final Map<Key, List<Long>> calls = new HashMap<>();
    private final Map<Key, List<Table>> tables = new HashMap<>();
    private final Map<ApiBng, Caller> callers = new HashMap<>();

    /** The scope by which each pool knows each BNG: that of its first call, and then that of its latest correct table. */
    private final Map<Key, Long> knownTenants = new HashMap<>();

    /** The calls that had the scope by which the pool knew the BNG. */
    private final Map<Key, List<Long>> recognizedCalls = new HashMap<>();

    /** When each BNG got the token of its wrong table. */
    private final Map<ApiBng, Period> wrongTables = new HashMap<>();

    SyncProgress(EventLoop loop, SimulatedCluster cluster, ApiTopology topology) {
        this.loop = loop;
        this.topology = topology;
        cluster.listenToSyncCalls(this::called);
    }

    private void called(SyncCommand.Call call, SyncRow row) {
        ApiBng bng = topology.callerOf(call.gateway(), call.tenant());
        Caller last = callers.get(bng);
        if (last == null || last.process != call.process() || last.tenant != call.tenant()) {
            callers.put(bng, new Caller(call.process(), call.tenant(), loop.now()));
        }
        SyncRow.Table complete = row.complete();
        for (int pool : call.pools().instances()) {
            Key key = new Key(bng, pool);
            calls.computeIfAbsent(key, first -> new ArrayList<>()).add(loop.now());
            List<Table> known = tables.computeIfAbsent(key, first -> new ArrayList<>());
            if (complete != null
                    && call.page() != null
                    && call.page().table() == complete.id()
                    && known.stream().noneMatch(table -> table.id == complete.id())) {
                Table table = new Table(complete.id(), complete.token().atMillis(), loop.now());
                known.add(table);
                if (isCorrect(bng, table)) {
                    knownTenants.put(key, call.tenant());
                }
            }
            if (knownTenants.computeIfAbsent(key, first -> call.tenant()) == call.tenant()) {
                recognizedCalls.computeIfAbsent(key, first -> new ArrayList<>()).add(loop.now());
            }
        }
    }

    @Override
    public void readWrongly(ApiBng bng, long calledMillis) {
        wrongTables.put(bng, new Period(calledMillis, loop.now()));
    }

    /** True if the pool has got a table with all sessions that the BNG read after this time. */
    boolean hasTableAfter(ApiBng bng, PoolEntry pool, long millis) {
        return firstTableAfter(bng, pool, millis).isPresent();
    }

    private Optional<Table> firstTableAfter(ApiBng bng, PoolEntry pool, long millis) {
        return tables.getOrDefault(new Key(bng, pool.instance()), List.of()).stream()
                .filter(table -> table.readMillis > millis && isCorrect(bng, table))
                .findFirst();
    }

    private boolean isCorrect(ApiBng bng, Table table) {
        Period wrong = wrongTables.getOrDefault(bng, new Period(0, 0));
        return table.readMillis < wrong.fromMillis || table.readMillis > wrong.untilMillis;
    }

    /** Counts the tables, right or wrong, that the BNG read after the first time and that one pool had got by the second. */
    long countTables(ApiBng bng, long readAfterMillis, long appliedByMillis) {
        return tables.entrySet().stream()
                .filter(entry -> entry.getKey().bng.equals(bng))
                .mapToLong(entry -> entry.getValue().stream()
                        .filter(table -> table.readMillis > readAfterMillis && table.appliedMillis < appliedByMillis)
                        .count())
                .max()
                .orElse(0);
    }

    /**
     * True if the BNG has called the pool at each interval since this time, with one process and one key. A change of either costs
     * three call intervals, because Nexus cannot tell it from a second caller before then.
     */
    boolean isSteady(ApiBng bng, PoolEntry pool, long sinceMillis) {
        return longestSilenceMillis(bng, pool, sinceMillis) < 3 * SyncCommand.CALL_INTERVAL_MILLIS / 2
                && callers.get(bng).sinceMillis < sinceMillis;
    }

    /** Returns the longest time since the given one in which no call of the BNG has covered the pool. */
    long longestSilenceMillis(ApiBng bng, PoolEntry pool, long sinceMillis) {
        return longestGapMillis(calls, new Key(bng, pool.instance()), sinceMillis, loop.now());
    }

    /** Like {@link #longestSilenceMillis}, but the calls with a new key count only from the first correct table with that key. */
    long longestUnrecognizedMillis(ApiBng bng, PoolEntry pool, long sinceMillis) {
        return longestGapMillis(recognizedCalls, new Key(bng, pool.instance()), sinceMillis, loop.now());
    }

    /** Like {@link #longestSilenceMillis}, but only until the pool got the first table with all sessions that is newer than this time. */
    long longestSilenceBeforeTableMillis(ApiBng bng, PoolEntry pool, long sinceMillis) {
        long untilMillis = firstTableAfter(bng, pool, sinceMillis)
                .map(Table::appliedMillis)
                .orElse(loop.now());
        return longestGapMillis(calls, new Key(bng, pool.instance()), sinceMillis, untilMillis);
    }

    private static long longestGapMillis(Map<Key, List<Long>> calls, Key key, long sinceMillis, long untilMillis) {
        long previous = sinceMillis;
        long longest = 0;
        for (long call : calls.getOrDefault(key, List.of())) {
            longest = Math.max(longest, Math.min(call, untilMillis) - previous);
            previous = Math.max(previous, call);
        }
        return Math.max(longest, untilMillis - previous);
    }
}
