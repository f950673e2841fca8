package io.nexus.server.service.pool;

import io.nexus.api.v1.AwaitedBng;
import io.nexus.api.v1.Learning;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngWait;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Phase;
import io.nexus.statemachine.rows.OptInRow;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes to the operator how far a pool has <em>learned</em> which addresses are in use, after a restore or recovery has lost
 * writes. Reads only memory.
 */
public final class LearningStatus {
    private static final int LISTED_MAX = 100;
    private static final int NAMED_MAX = 3;
    private static final long SILENCE_MILLIS = 2 * SyncCommand.OUTAGE_MILLIS;

    private LearningStatus() {}

    /** Returns null for a pool that behaves as usual. A limited caller may lack the right to list BNGs, so it gets no names. */
    public static @Nullable Learning of(PoolEntry pool, PoolDirectory pools, Scope scope, long nowMillis) {
        LearningRow row = pools.learning(pool.instance());
        if (row == null || row.phase() == Phase.OVER) {
            return null;
        }
        List<AwaitedBng> awaited = row.decidingBngs(nowMillis).stream()
                .filter(bng -> !bng.isDone())
                .map(bng -> awaited(bng, nowMillis))
                .sorted(Comparator.comparingInt(bng -> bng.getSilent() ? -1 : bng.getPercent()))
                .toList();
        OptInStatus tables = OptInStatus.of(pool, pools);
        List<String> awaitedTables =
                tables.awaitedAfterLoss(nowMillis).stream().map(OptInRow::label).toList();
        long endMillis = Math.max(row.expectedEndMillis(nowMillis), tables.expectedEndMillis(nowMillis));
        Learning.Builder status = Learning.newBuilder()
                .setPhase(row.phase().name())
                .setExpectedEnd(row.untilMillis() == Long.MAX_VALUE ? 0 : endMillis / 1_000)
                .setLossEndedMs(row.loss().endedMillis())
                .setBngs((int) row.decidingBngs(nowMillis).stream()
                        .filter(each -> !(each instanceof BngWait.FirstCall))
                        .count())
                .setAwaitedBngs(awaited.size());
        if (scope.isUnlimited()) {
            awaited.stream().limit(LISTED_MAX).forEach(status::addAwaited);
        }
        String resume = "`" + TableWaitStatus.resumeCommand(pool.spec().id()) + "`";
        String summary = summary(
                pool.spec().id(),
                row.phase(),
                status.build(),
                !bngsWithoutCalls(row, nowMillis).isEmpty());
        if (!awaitedTables.isEmpty()) {
            summary += " The pool needs two session tables of "
                    + (scope.isUnlimited() ? TableWaitStatus.describe(awaitedTables) : "each opted-in BNG")
                    + " that were begun after " + Instant.ofEpochSecond((tables.tablesCountFromMillis() + 999) / 1_000)
                    + ", and waits longer if they are late.";
        }
        if (row.awaitsFirstTables(nowMillis)) {
            summary +=
                    " New sessions of BNGs wait for 30 seconds from the first call, and for the tables of those that synchronize.";
        } else if (row.phase() == Phase.LEARNING && pool.spec().options().sharedRange() != null) {
            boolean hasLearned = awaited.isEmpty() && awaitedTables.isEmpty() && row.untilMillis() <= nowMillis;
            summary = (hasLearned ? "The pool awaits no BNG." : summary)
                    + " It does not resume by itself, because the old allocator's share ("
                    + pool.spec().options().sharedRange()
                    + ") may be outdated. Restate it with `"
                    + Remedy.nexus("pool share")
                            .operand(pool.spec().id())
                            .option("--old", "SHARE")
                            .text() + "`, and run " + resume
                    + (hasLearned ? "." : " after the wait.");
        }
        if (pools.awaitedTables(pool.instance()).isProvisioned()) {
            summary = (row.phase() == Phase.LEARNING ? summary + " Even then, the" : "The")
                    + " pool chooses no address for new subscribers, because a client without a BNG, such as billing,"
                    + " allocates in it, and no BNG knows that client's lost allocations. Repeat them with their"
                    + " addresses, and run " + resume
                    + (row.phase() == Phase.LEARNING ? " once the BNGs have sent accounting." : ".");
        } else if (row.isFull()) {
            summary += " It does not resume by itself, because it can follow only " + LearningRow.FOLLOWED_MAX
                    + " BNGs. Run " + resume + " once all its BNGs have sent accounting.";
        } else if (row.phase() != Phase.LEARNING
                && !pools.awaitedTables(pool.instance()).unconfirmed().isEmpty()) {
            summary += " A request without a BNG must name its address until you run " + resume + ".";
        }
        return status.setSummary((row.phase() == Phase.AVOIDING ? "" : evidence(row)) + summary)
                .build();
    }

    /** Returns a sentence and a space that name the proof of the loss, or nothing if an operator has reported the loss. */
    public static String evidence(LearningRow row) {
        String proof = switch (row.loss().cause()) {
            case UNSTATED, OPERATOR -> "";
            case CLASS ->
                "an accounting packet had a Class attribute whose lease this cluster has granted and forgotten";
            case TOKEN ->
                "a lookup had the consistency token of a write that this cluster has acknowledged and forgotten";
            case DISKS -> "a node found that the disks of most nodes were rolled back";
        };
        return proof.isEmpty()
                ? ""
                : "Writes were lost: at " + Instant.ofEpochSecond(row.loss().endedMillis() / 1_000) + ", " + proof
                        + ". ";
    }

    /**
     * Returns the BNGs whose table the pool awaits, although none of their calls has reached it for a minute. Such a
     * BNG has failed, or the pool has left the scope of its key, so the wait has no expected end.
     */
    public static List<Bng> bngsWithoutCalls(LearningRow row, long nowMillis) {
        return row.bngs().stream()
                .filter(each -> each instanceof BngWait.Table)
                .filter(each -> nowMillis - Math.max(row.loss().endedMillis(), each.lastCallMillis()) > SILENCE_MILLIS)
                .map(BngWait::bng)
                .toList();
    }

    private static AwaitedBng awaited(BngWait wait, long nowMillis) {
        Bng bng = wait.bng();
        boolean isSilent = wait.isSilent(nowMillis);
        return AwaitedBng.newBuilder()
                .setName(bng.isAnonymous() ? bng.source() : bng.describe())
                .setSilent(isSilent)
                .setAwaitsTable(!(wait instanceof BngWait.Reports))
                .setPercent(
                        wait instanceof BngWait.Reports period && !isSilent
                                ? (int) (100 * (period.lastMillis() - period.firstMillis()) / period.neededMillis())
                                : 0)
                .build();
    }

    private static String summary(String poolId, Phase phase, Learning status, boolean lacksCalls) {
        Instant end = Instant.ofEpochSecond(status.getExpectedEnd());
        if (phase == Phase.WATCHING) {
            return "The pool serves the API. A RADIUS packet before " + end + " makes it learn first.";
        } else if (phase == Phase.AVOIDING) {
            return "The pool serves, and avoids the likely choices of lost writes until "
                    + (status.getExpectedEnd() == 0
                            ? "you confirm with `"
                                    + Remedy.nexus("pool resume")
                                            .operand(poolId)
                                            .option("--complete")
                                            .option("--accept-risk")
                                            .text()
                                    + "` that no write is missing"
                            : end)
                    + ".";
        }
        String wait = "New sessions wait until about " + end;
        if (status.getAwaitedBngs() == 0) {
            return wait + ".";
        }
        String names = status.getAwaitedList().stream()
                .limit(NAMED_MAX)
                .map(LearningStatus::describe)
                .collect(Collectors.joining(", "));
        return (lacksCalls
                        ? "New sessions wait until the BNGs have sent accounting or are waived"
                        : wait + ", if the BNGs send accounting")
                + ". The pool awaits " + status.getAwaitedBngs() + " of " + status.getBngs()
                + (names.isEmpty() ? "" : ": " + names) + ".";
    }

    /** A pool cannot tell a failed BNG from one whose key no longer has the pool, so it calls neither silent. */
    private static String describe(AwaitedBng bng) {
        if (bng.getAwaitsTable()) {
            return bng.getSilent()
                    ? "the calls of " + bng.getName() + " do not reach this pool"
                    : bng.getName() + " has yet to send its table";
        }
        return bng.getName() + (bng.getSilent() ? " is silent" : " is at " + bng.getPercent() + " %");
    }

    /** Returns the pools that refuse new sessions, by id. */
    public static Map<String, Learning> waitingPools(PoolDirectory pools, Scope scope, long nowMillis) {
        Map<String, Learning> waiting = new TreeMap<>();
        for (PoolEntry pool : pools.all()) {
            LearningRow row = pools.learning(pool.instance());
            if (row != null && row.phase() == Phase.LEARNING) {
                waiting.put(pool.spec().id(), Objects.requireNonNull(of(pool, pools, scope, nowMillis)));
            }
        }
        return waiting;
    }

    /** Returns one warning for all waiting pools, with the details of the slowest. */
    public static Optional<Warning> warning(PoolDirectory pools, long nowMillis) {
        Map<String, Learning> waiting = waitingPools(pools, Scope.ALL, nowMillis);
        String others = waiting.size() > 1 ? " (the slowest of " + waiting.size() + ")" : "";
        return waiting.entrySet().stream()
                .max(Comparator.comparingLong(pool -> pool.getValue().getExpectedEnd()))
                .map(pool -> Warning.Kind.POOL_LEARNING
                        .of("pool " + pool.getKey() + others + " is learning which addresses are in use")
                        .withRemedy(pool.getValue().getSummary()));
    }

    public static void register(Meters meters, PoolDirectory pools, InstantSource clock) {
        meters.family(
                MetricNames.POOL_LEARNING_END,
                samples -> waitingPools(pools, Scope.ALL, clock.millis())
                        .forEach((id, status) -> samples.add((double) status.getExpectedEnd(), "pool", id)));
    }
}
