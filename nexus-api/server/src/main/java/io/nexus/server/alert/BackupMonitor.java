package io.nexus.server.alert;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.catalogue.LastBackup;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.storage.NodeStore;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Records complete backups in the meta group, and reports when they have stopped or never begun.
 * Thread-safe; the metrics and the alert read one row.
 */
public final class BackupMonitor {
    private final NodeStore store;
    private final CommandRouter router;
    private final InstantSource wallClock;
    private final BooleanSupplier hasAllocations;

    public BackupMonitor(
            NodeStore store, CommandRouter router, InstantSource wallClock, BooleanSupplier hasAllocations) {
        this.hasAllocations = hasAllocations;
        this.store = store;
        this.router = router;
        this.wallClock = wallClock;
    }

    /** Records a backup that has just ended. {@link RecordBackup} explains {@code alertAfterSeconds}. */
    public CompletableFuture<Outcome> record(long alertAfterSeconds, CallContext context) {
        RecordBackup command = new RecordBackup(wallClock.instant().getEpochSecond(), alertAfterSeconds);
        return router.submit(META_SEGMENT, context.ids().next(), command, context)
                .thenApply(Outcomes::accepted);
    }

    public void registerGauges(Meters meters) {
        meters.gauge(MetricNames.LAST_BACKUP, () -> last().timeSeconds());
        meters.gauge(MetricNames.BACKUP_ALERT_AFTER, () -> last().alertAfterSeconds());
    }

    List<Alert> alerts() {
        LastBackup last = last();
        if (last.timeSeconds() == 0) {
            return hasAllocations.getAsBoolean() ? List.of(missing()) : List.of();
        }
        return last.isOverdue(wallClock.instant().getEpochSecond())
                ? List.of(overdue(last.timeSeconds(), last.alertAfterSeconds()))
                : List.of();
    }

    private static Alert missing() {
        return AlertKind.BACKUP_MISSING
                .alert(Severity.WARNING, "backup", "The cluster has allocations, but has never been backed up")
                .setAdvice("Take a backup now, and schedule more as docs/operations/scheduled-backups.md describes."
                        + " Replace DIRECTORY with a new directory.")
                .addCommands(Remedy.nexus("backup").operand("DIRECTORY").text())
                .build();
    }

    static Alert overdue(long lastSeconds, long limitSeconds) {
        return AlertKind.BACKUP_OVERDUE
                .alert(
                        Severity.WARNING,
                        "backup",
                        "The cluster has had no complete backup since " + Instant.ofEpochSecond(lastSeconds))
                .setAdvice("The limit is " + DurationText.describe(limitSeconds)
                        + ". Read the log of the unit or CronJob nexus-backup. A backup with --alert-after changes the limit."
                        + " Replace DIRECTORY with a new directory.")
                .addCommands(Remedy.nexus("backup").operand("DIRECTORY").text())
                .build();
    }

    private LastBackup last() {
        return LastBackup.read(store.segment(META_SEGMENT));
    }
}
