package io.nexus.api.service.alert;

import io.nexus.api.common.Remedy;
import io.nexus.api.service.alert.AlertKind.Severity;
import io.nexus.api.service.bng.BngEvidence;
import io.nexus.api.service.bng.BngStatus;
import io.nexus.api.v1.Alert;
import io.nexus.statemachine.model.Bng;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the BNGs whose calls are missing, or whose accounting is missing, late or misleading. */
final class BngAlerts {
    private BngAlerts() {}

    static List<Alert> of(List<BngStatus> bngs) {
        Map<String, Long> countByLabel = bngs.stream()
                .flatMap(bng ->
                        bng.identities().stream().flatMap(BngAlerts::labels).distinct())
                .collect(Collectors.groupingBy(label -> label, Collectors.counting()));
        List<Alert> alerts = new ArrayList<>();
        for (BngStatus bng : bngs) {
            Bng identity = bng.identities().get(0);
            Optional<String> unique = labels(identity)
                    .filter(text -> countByLabel.getOrDefault(text, 0L) == 1)
                    .findFirst();
            String label = unique.or(() -> labels(identity).findFirst()).orElse(identity.source());
            String name = "BNG " + (identity.isAnonymous() ? "at " + identity.source() : identity.describe());
            if (bng.state() == BngStatus.State.SILENT) {
                alerts.add(silent(bng, name, label, unique.isPresent()));
            } else if (bng.state() == BngStatus.State.NO_INTERIM_UPDATES) {
                alerts.add(warning(AlertKind.BNG_NO_INTERIM_UPDATES, label, name + " sends no Interim-Updates")
                        .setAdvice("Its leases cannot expire. Enable interim accounting on the BNG.")
                        .build());
            } else if (bng.isIntervalTooLong()) {
                alerts.add(warning(AlertKind.BNG_SLOW_REPORTS, label, name + " reports less often than requested")
                        .setAdvice("Its leases expire late. Shorten its interim interval, or raise the pool's ttl.")
                        .build());
            }
            if (!bng.silentPaths().isEmpty()) {
                alerts.add(silentPaths(bng.silentPaths(), name, label));
            }
            if (bng.sync().hasRival()) {
                alerts.add(warning(AlertKind.BNG_DUPLICATE_ID, label, "Two processes call as " + name)
                        .setAdvice(
                                "Neither one's table frees an address. Let only the active BNG of a pair call, or give each BNG its own gateway id.")
                        .build());
            }
            if (bng.evidence().isRecentlyDisproved()) {
                alerts.add(disproved(bng, name, label));
            }
        }
        return alerts;
    }

    private static Alert silentPaths(List<BngEvidence.Path> paths, String name, String label) {
        String through = paths.get(0).name() + (paths.size() > 1 ? " and " + (paths.size() - 1) + " more" : "");
        long sessions = paths.stream().mapToLong(BngEvidence.Path::sessions).sum();
        return warning(AlertKind.BNG_PATH_SILENT, label, name + " no longer reports through " + through)
                .setAdvice((sessions == 1 ? "1 session keeps its" : sessions + " sessions keep their")
                        + " leases. Repair that node or RADIUS server, or the BNG's route to it.")
                .build();
    }

    private static Alert disproved(BngStatus bng, String name, String label) {
        return warning(AlertKind.BNG_INFERENCE_DISPROVED, label, name + " reported a session that Nexus took for ended")
                .setAdvice("Nexus restored the lease at "
                        + Instant.ofEpochSecond(bng.evidence().disprovedAtMillis() / 1_000)
                        + ", but a full pool could have reused its address. Look for lost accounting, or an"
                        + " Accounting-On without a restart.")
                .build();
    }

    /** Returns the texts that select the BNG in a release. The release covers all BNGs that share the text. */
    private static Stream<String> labels(Bng bng) {
        return Stream.of(bng.name(), bng.ipv4(), bng.ipv6()).filter(text -> !text.isEmpty());
    }

    private static Alert silent(BngStatus bng, String name, String label, boolean isLabelUnique) {
        Alert.Builder alert = warning(AlertKind.BNG_SILENT, label, name + " is silent");
        String advice = (bng.reportedAtMillis() == 0
                        ? "It has never reported"
                        : "It last reported at " + Instant.ofEpochSecond(bng.reportedAtMillis() / 1_000))
                + (bng.isOnApi() && !bng.synchronizes()
                        ? ". Unless it synchronizes, its leases expire, and a full pool may reuse their addresses. If it is running, repair its connection to the API."
                        : ", and keeps " + bng.leases() + (bng.leases() == 1 ? " lease." : " leases.")
                                + (bng.isOnApi()
                                        ? " Even a full pool spares its addresses for silent_bng_max. If it is running, repair its connection to the API."
                                        : " If it is running, repair its accounting."));
        if (!isLabelUnique) {
            return alert.setAdvice(advice
                            + " It has no name or NAS address of its own, so only its subscribers can be released.")
                    .build();
        }
        return alert.setAdvice(
                        advice + " Release its leases only if its own session table shows that the sessions have ended:"
                                + " the release also frees addresses that are in use.")
                .addCommands(Remedy.nexus("release")
                        .option("--all-of-gateway", label)
                        .option("--if-silent")
                        .text())
                .build();
    }

    private static Alert.Builder warning(AlertKind kind, String label, String summary) {
        Remedy show = label.isEmpty()
                ? Remedy.nexus("bng list")
                : Remedy.nexus("bng show").operand(label);
        return kind.alert(Severity.WARNING, label, summary).addCommands(show.text());
    }
}
