package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.FailedBngRelease;
import io.nexus.server.service.bng.FailoverEvidence;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import java.util.List;
import java.util.Optional;

/** Finds the BNGs that may have failed, and whose leases keep their subscribers from logging in at another BNG. */
final class FailoverAlerts {
    private FailoverAlerts() {}

    static List<Alert> of(List<BngStatus> bngs, PoolDirectory directory, long nowMillis) {
        return bngs.stream()
                .filter(bng -> !bng.isOnApi()
                        && FailoverEvidence.of(bng.identities(), directory, nowMillis)
                                .locksSubscribersOut())
                .map(bng -> alert(bng, bngs))
                .toList();
    }

    static Alert alert(BngStatus bng, List<BngStatus> all) {
        Bng identity = bng.identities().get(0);
        String name = identity.isAnonymous() ? "the BNG at " + identity.source() : "BNG " + identity.describe();
        Optional<String> release = FailedBngRelease.command(
                identity,
                all.stream().filter(other -> !other.equals(bng)).flatMap(other -> other.identities().stream()));
        return AlertKind.BNG_FAILOVER_BLOCKED
                .alert(
                        Severity.CRITICAL,
                        new BngLabels(all).of(bng),
                        "Subscribers of " + name + " are refused at another BNG")
                .setAdvice("It still has their leases, and has sent nothing since the last refusal. "
                        + (release.isPresent()
                                ? "If it has failed, release its leases."
                                : "Another BNG has the same name or address, so if it has failed, run the command in each refusal.")
                        + " Check the BNG first: the release also frees addresses that are in use.")
                .addCommands(release.orElse(Remedy.nexus("refusals").text()))
                .build();
    }
}
