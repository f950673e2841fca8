package io.nexus.api.service.alert;

import io.nexus.api.common.Remedy;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.alert.AlertKind.Severity;
import io.nexus.api.service.bng.BngStatus;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.pool.LearningStatus;
import io.nexus.api.service.pool.TableWaitStatus;
import io.nexus.api.v1.Alert;
import io.nexus.api.v1.Learning;
import io.nexus.api.v1.TableWait;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the pools that keep addresses from new sessions until they know which of them are in use. */
final class LearningAlerts {
    /** A BNG that calls sends the awaited table within a few calls. */
    private static final long TABLE_WAIT_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

    private static final int NAMED_MAX = 3;

    private LearningAlerts() {}

    /** @param bngs the BNGs that the caller may know of */
    static List<Alert> of(CallContext context, List<BngStatus> bngs, long nowMillis) {
        PoolDirectory directory = context.directory();
        Set<Bng> overdue = bngs.stream()
                .filter(bng -> bng.sync().isTableOverdue())
                .flatMap(bng -> bng.identities().stream())
                .collect(Collectors.toSet());
        List<Alert> alerts = new ArrayList<>();
        LearningStatus.waitingPools(directory, context.scope(), nowMillis)
                .forEach((id, status) -> alerts.add(learning(id, status, awaitedAmong(overdue, id, directory))));
        for (PoolEntry pool : directory.all()) {
            TableWait wait = TableWaitStatus.of(pool, directory, context.scope());
            if (wait != null && nowMillis - wait.getSinceMs() > TABLE_WAIT_MILLIS_MAX) {
                PoolDirectory.PoolUsage usage = directory.usage(pool.instance());
                boolean hasOtherRoom = usage != null && usage.size() - usage.allocated() > wait.getAddresses();
                alerts.add(awaitsTable(pool.spec().id(), wait, hasOtherRoom ? Severity.WARNING : Severity.CRITICAL));
            }
        }
        return alerts;
    }

    private static List<String> awaitedAmong(Set<Bng> bngs, String poolId, PoolDirectory directory) {
        PoolEntry pool = directory.byId(poolId);
        LearningRow row = pool == null ? null : directory.learning(pool.instance());
        return row == null
                ? List.of()
                : row.bngs().stream()
                        .filter(each -> each.bng().isOnApi() && !each.isDone() && bngs.contains(each.bng()))
                        .map(each -> each.bng().name())
                        .toList();
    }

    /** @param overdue the awaited BNGs that call without completing a table */
    private static Alert learning(String id, Learning status, List<String> overdue) {
        String outlook = overdue.isEmpty()
                ? " A pool that is not shared resumes by itself once its BNGs have reported. After an early"
                        + " `nexus pool resume`, a pool may give out an address that is in use."
                : " The table of " + TableWaitStatus.describe(overdue) + " is overdue, and the pool does not resume"
                        + " without it. Repair the BNG, or waive it. After a waiver, the pool may give out an address"
                        + " that is in use at that BNG.";
        return AlertKind.POOL_LEARNING
                .alert(Severity.CRITICAL, id, "Pool " + id + " is learning which addresses are in use")
                .setAdvice(status.getSummary() + outlook)
                .addAllCommands(commands(id, overdue))
                .build();
    }

    static Alert awaitsTable(String id, TableWait wait, Severity severity) {
        return AlertKind.POOL_AWAITS_TABLE
                .alert(severity, id, "The new addresses of pool " + id + " wait for a session table")
                .setAdvice(wait.getSummary()
                        + " Check that the BNG calls and completes its tables, and that the scope of its key has this"
                        + " pool. If you waive the BNG instead, the pool may give out an address that is in use there.")
                .addAllCommands(commands(id, wait.getBngsList()))
                .build();
    }

    private static List<String> commands(String id, List<String> waivable) {
        return Stream.concat(
                        Stream.of(Remedy.nexus("pool show").operand(id).text()),
                        waivable.stream().limit(NAMED_MAX).map(bng -> TableWaitStatus.waiveCommand(id, bng)))
                .toList();
    }
}
