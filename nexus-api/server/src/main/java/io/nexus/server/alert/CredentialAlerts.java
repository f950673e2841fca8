package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CredentialExpiry;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** Describes the credentials that expire soon or have just expired. */
final class CredentialAlerts {
    /** Logins fail once a BNG's credential has expired, so its last days are critical. */
    private static final Duration IMMINENT = Duration.ofDays(2);

    private CredentialAlerts() {}

    static List<Alert> of(CredentialExpiry expiry, Predicate<Credential> isVisible, Instant now) {
        return expiry.due(now).stream()
                .filter(isVisible)
                .map(credential -> alert(credential, now))
                .toList();
    }

    static Alert alert(Credential credential, Instant now) {
        boolean isCritical = credential.role() == Role.BNG
                && credential.isExpired(now.plus(IMMINENT).toEpochMilli());
        return AlertKind.CREDENTIAL_EXPIRY
                .alert(
                        isCritical ? Severity.CRITICAL : Severity.WARNING,
                        credential.name(),
                        CredentialExpiry.describe(credential, now))
                .setAdvice("An administrator can extend it, or revoke it once no client uses it.")
                .addCommands(CredentialExpiry.extension(credential))
                .build();
    }
}
