package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.Learning;
import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.pool.LearningStatus;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the pools that keep addresses from new sessions until they know which of them are in use. */
final class LearningAlerts {
    /** A BNG that calls sends the awaited table within a few calls. */
    private static final long TABLE_WAIT_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

    private static final int NAMED_MAX = 3;

    private LearningAlerts() {}

    /** @param bngs the BNGs that the caller may know of */
    static List<Alert> of(CallContext context, List<BngStatus> bngs, long nowMillis) {
        PoolDirectory directory = context.directory();
        List<Alert> alerts = new ArrayList<>();
        LearningStatus.waitingPools(directory, context.scope(), nowMillis)
                .forEach((id, status) -> alerts.add(learning(id, status, context, bngs, nowMillis)));
        for (PoolEntry pool : directory.all()) {
            TableWait wait = TableWaitStatus.of(pool, directory, context.scope());
            AwaitedTablesRow waiting = directory.awaitedTables(pool.instance());
            if (awaitsOnlyOperator(pool, waiting, directory)) {
                alerts.add(awaitsOperator(pool.spec().id(), waiting, directory.learning(pool.instance())));
            }
            if (wait != null && nowMillis - wait.getSinceMs() > TABLE_WAIT_MILLIS_MAX) {
                PoolDirectory.PoolUsage usage = directory.usage(pool.instance());
                boolean hasOtherRoom = usage != null && usage.size() - usage.allocated() > wait.getAddresses();
                Severity severity = hasOtherRoom ? Severity.WARNING : Severity.CRITICAL;
                alerts.add(
                        waiting.reports() == null
                                ? awaitsTable(pool.spec().id(), wait, severity)
                                : awaitsReports(pool.spec().id(), wait, severity));
            }
        }
        return alerts;
    }

    /**
     * True if the pool has refused a request that waits for the operator, or will probably do so because it has allocations but no BNG,
     * or because its BNGs wait too. A learning pool has its own alert.
     */
    private static boolean awaitsOnlyOperator(PoolEntry pool, AwaitedTablesRow waiting, PoolDirectory directory) {
        LearningRow row = directory.learning(pool.instance());
        PoolDirectory.PoolUsage usage = directory.usage(pool.instance());
        if (waiting.hasRefused()) {
            return row == null || row.phase() != LearningRow.Phase.LEARNING;
        }
        return !waiting.unconfirmed().isEmpty()
                && row != null
                && (row.phase() == LearningRow.Phase.WATCHING || row.phase() == LearningRow.Phase.AVOIDING)
                && usage != null
                && (usage.allocated() > 0 || !LearningStatus.evidence(row).isEmpty())
                && (waiting.isProvisioned() || directory.bngsIn(pool.instance()).isEmpty());
    }

    private static Alert awaitsOperator(String id, AwaitedTablesRow waiting, @Nullable LearningRow row) {
        String whom = waiting.isProvisioned() ? " or for new subscribers of BNGs" : "";
        return AlertKind.POOL_LEARNING
                .alert(Severity.CRITICAL, id, "Pool " + id + " chooses no address for clients without a BNG" + whom)
                .setAdvice((row == null ? "" : LearningStatus.evidence(row))
                        + (waiting.isProvisioned()
                                ? "A client without a BNG, such as billing, allocates in this pool. "
                                : "")
                        + "No BNG can tell the pool which addresses the lost writes have allocated. Repeat those"
                        + " allocations with their addresses, and then resume the pool.")
                .addCommands(TableWaitStatus.resumeCommand(id))
                .build();
    }

    private static Alert awaitsReports(String id, TableWait wait, Severity severity) {
        return AlertKind.POOL_AWAITS_TABLE
                .alert(severity, id, "The new addresses of pool " + id + " wait for accounting from its BNGs")
                .setAdvice(wait.getSummary())
                .addAllCommands(commands(id, wait.getBngsList()))
                .build();
    }

    /** @param bngs the BNGs that the caller may know of */
    private static Alert learning(
            String id, Learning status, CallContext context, List<BngStatus> bngs, long nowMillis) {
        PoolEntry pool = context.directory().byId(id);
        LearningRow row = pool == null ? null : context.directory().learning(pool.instance());
        List<Bng> withoutCalls = row == null ? List.of() : LearningStatus.bngsWithoutCalls(row, nowMillis);
        Set<Bng> known = identities(bngs.stream());
        List<String> unreached = withoutCalls.stream()
                .filter(bng -> context.scope().isUnlimited() || known.contains(bng))
                .map(Bng::name)
                .toList();
        Set<Bng> late = identities(bngs.stream().filter(bng -> bng.sync().isTableOverdue()));
        List<String> overdue = row == null
                ? List.of()
                : row.bngs().stream()
                        .filter(each -> each.bng().isOnApi() && !each.isDone() && late.contains(each.bng()))
                        .filter(each -> !withoutCalls.contains(each.bng()))
                        .map(each -> each.bng().name())
                        .toList();
        String causes = "";
        if (!withoutCalls.isEmpty()) {
            causes += " No call of " + TableWaitStatus.describe(unreached) + " has reached this pool for over a minute,"
                    + " and the pool needs its table. Check that the BNG runs, and that the scope of its key has this"
                    + " pool.";
        }
        if (!overdue.isEmpty()) {
            causes += " The table of " + TableWaitStatus.describe(overdue) + " is overdue, and the pool does not resume"
                    + " without it.";
        }
        String outlook = causes.isEmpty()
                ? " A pool that only BNGs use resumes by itself once they have sent accounting. If you resume a pool"
                        + " earlier, it may give out an address that is in use."
                : causes + " Repair the BNG, or waive it. After a waiver, the pool may give out an address that is in"
                        + " use at that BNG.";
        return AlertKind.POOL_LEARNING
                .alert(Severity.CRITICAL, id, "Pool " + id + " is learning which addresses are in use")
                .setAdvice(status.getSummary() + outlook)
                .addAllCommands(commands(
                        id, Stream.concat(unreached.stream(), overdue.stream()).toList()))
                .addAllCommands(
                        pool == null
                                        || row == null
                                        || (LearningStatus.evidence(row).isEmpty()
                                                && !context.directory()
                                                        .awaitedTables(pool.instance())
                                                        .isProvisioned())
                                ? List.of()
                                : List.of(TableWaitStatus.resumeCommand(id)))
                .build();
    }

    private static Set<Bng> identities(Stream<BngStatus> bngs) {
        return bngs.flatMap(bng -> bng.identities().stream()).collect(Collectors.toSet());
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
