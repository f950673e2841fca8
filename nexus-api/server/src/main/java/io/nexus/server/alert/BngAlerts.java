package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.bng.BngEvidence;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.statemachine.model.Bng;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the BNGs whose calls are missing, or whose accounting is missing, late or misleading. */
final class BngAlerts {
    private static final int COMMANDS_MAX = 8;

    private BngAlerts() {}

    /** Returns the alerts, given the names of the nodes that are up. */
    static List<Alert> of(List<BngStatus> bngs, Set<String> runningNodes) {
        BngLabels labels = new BngLabels(bngs);
        List<Alert> alerts = new ArrayList<>();
        for (BngStatus bng : bngs) {
            Bng identity = bng.identities().get(0);
            String label = labels.of(bng);
            String name = "BNG " + (identity.isAnonymous() ? "at " + identity.source() : identity.describe());
            if (bng.state() == BngStatus.State.SILENT) {
                alerts.add(silent(bng, name, label, labels.unique(bng).isPresent()));
            } else if (bng.state() == BngStatus.State.NO_INTERIM_UPDATES) {
                alerts.add(warning(AlertKind.BNG_NO_INTERIM_UPDATES, label, name + " sends no Interim-Updates")
                        .setAdvice("Its leases cannot expire. Enable interim accounting on the BNG.")
                        .build());
            } else if (bng.isIntervalTooLong()) {
                alerts.add(warning(
                                AlertKind.BNG_SLOW_REPORTS, label, name + " sends accounting less often than requested")
                        .setAdvice("Its leases expire late. Shorten its interim interval, or raise the pool's ttl.")
                        .build());
            }
            if (!bng.silentPaths().isEmpty()) {
                alerts.add(silentPaths(bng.silentPaths(), runningNodes, name, label)
                        .addAllCommands(bng.pools().stream()
                                .map(part -> labels.syncCommand(
                                        bng, part.pool().spec().space()))
                                .distinct()
                                .toList())
                        .build());
            }
            alerts.addAll(SyncAlerts.of(bng, name, label));
            if (bng.evidence().isRecentlyDisproved()) {
                alerts.add(disproved(bng, name, label));
            }
        }
        return alerts.stream().distinct().toList(); // both users of a duplicate id raise the same alert
    }

    /**
     * A path is listed for as long as it has the last report of a session. If the BNG moves to another path, as with a virtual
     * address, a single lost Stop therefore leaves a healthy node silent.
     */
    private static Alert.Builder silentPaths(
            List<BngEvidence.Path> paths, Set<String> runningNodes, String name, String label) {
        long sessions = paths.stream().mapToLong(BngEvidence.Path::sessions).sum();
        String count = sessions == 1 ? "1 session" : sessions + " sessions";
        List<BngEvidence.Path> unverified = paths.stream()
                .filter(path -> runningNodes.stream().noneMatch(path::isNode))
                .toList();
        return unverified.isEmpty()
                ? warning(AlertKind.BNG_PATH_SILENT, label, name + " has stopped sending accounting for " + count)
                        .setAdvice("The last accounting packets came through " + names(paths)
                                + (paths.size() == 1 ? ", which is up." : ", which are up.")
                                + " The leases stay: either their Stops were lost, or the BNG's route has failed. "
                                + BngLabels.SYNC_ADVICE)
                : warning(
                                AlertKind.BNG_PATH_SILENT,
                                label,
                                name + " no longer sends accounting through " + names(unverified))
                        .setAdvice("Nexus keeps the leases of " + count
                                + ". If the BNG should still use that node or RADIUS server, repair it"
                                + " or the route to it. " + BngLabels.SYNC_ADVICE);
    }

    private static String names(List<BngEvidence.Path> paths) {
        return paths.get(0).name() + (paths.size() > 1 ? " and " + (paths.size() - 1) + " more" : "");
    }

    private static Alert disproved(BngStatus bng, String name, String label) {
        return warning(
                        AlertKind.BNG_INFERENCE_DISPROVED,
                        label,
                        name + " sent accounting for a session that Nexus took for ended")
                .setAdvice("Nexus restored the lease at "
                        + Instant.ofEpochSecond(bng.evidence().disprovedAtMillis() / 1_000)
                        + ", but a full pool could have reused its address. Look for lost accounting, or an"
                        + " Accounting-On without a restart.")
                .build();
    }

    private static Alert silent(BngStatus bng, String name, String label, boolean isLabelUnique) {
        Alert.Builder alert = warning(AlertKind.BNG_SILENT, label, name + " is silent");
        String verb = bng.isOnApi() ? "called" : "sent accounting";
        String advice = (bng.reportedAtMillis() == 0
                        ? (bng.isOnApi()
                                ? "It has no recorded call, as after a restore"
                                : "It has never sent accounting")
                        : "It last " + verb + " at " + Instant.ofEpochSecond(bng.reportedAtMillis() / 1_000))
                + effectOfSilence(bng);
        String caution = " Release its leases only if its own session table shows that the sessions have ended:"
                + " the release also frees addresses that are in use.";
        if (isLabelUnique) {
            return alert.setAdvice(advice + caution)
                    .addCommands(Remedy.nexus("release")
                            .option("--all-of-bng", label)
                            .option("--if-silent")
                            .text())
                    .build();
        }
        if (bng.isOnApi()) {
            return alert.setAdvice(advice + " Another BNG has the same id, so release this one pool by pool." + caution)
                    .addAllCommands(bng.pools().stream()
                            .limit(COMMANDS_MAX)
                            .map(part ->
                                    releaseIfSilent(label, part.pool().spec().id()))
                            .toList())
                    .build();
        }
        return alert.setAdvice(
                        advice + " It has no name or NAS address of its own, so only its subscribers can be released.")
                .build();
    }

    private static String effectOfSilence(BngStatus bng) {
        if (bng.isOnApi() && !bng.synchronizes()) {
            return (bng.mayHaveSynchronizedLeases()
                            ? ". Nexus has no record of a SyncGateway call from it. Leases that it requested with"
                                    + " `synchronizes` stay, but any others expire"
                            : ". It does not synchronize, so its leases expire")
                    + ", and a full pool may reuse their addresses."
                    + " If it is running, repair its connection to the API.";
        }
        return ", and keeps " + holdings(bng.leases(), bng.kept()) + "."
                + (bng.isOnApi()
                        ? " Even a full pool spares its addresses. If it is running, repair its"
                                + " connection to the API, and check that the scope of its key still has its pools."
                        : " If it is running, repair its accounting.");
    }

    /** Returns a text such as "2 leases and 1 address without a lease". */
    static String holdings(long leases, long kept) {
        String leased = leases + (leases == 1 ? " lease" : " leases");
        String unleased = kept + (kept == 1 ? " address" : " addresses") + " without a lease";
        return kept == 0 ? leased : leases == 0 ? unleased : leased + " and " + unleased;
    }

    static String releaseIfSilent(String label, String poolId) {
        return Remedy.nexus("release")
                .option("--bng", label)
                .option("--pool", poolId)
                .option("--if-silent")
                .text();
    }

    static Alert.Builder warning(AlertKind kind, String label, String summary) {
        Remedy show = label.isEmpty()
                ? Remedy.nexus("bng list")
                : Remedy.nexus("bng show").operand(label);
        return kind.alert(Severity.WARNING, label, summary).addCommands(show.text());
    }
}
