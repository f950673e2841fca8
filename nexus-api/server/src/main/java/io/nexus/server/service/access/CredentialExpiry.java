package io.nexus.server.service.access;

import io.nexus.cluster.common.ExpiryNotice;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.statemachine.model.Credential;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports the credentials that expire, as a gauge and as status warnings. Thread-safe; never blocks. */
public final class CredentialExpiry {
    /** A credential that nobody has extended within this time after its expiry was meant to end. */
    private static final Duration REPORTED_AFTER_EXPIRY = Duration.ofDays(7);

    /** At its own limit, {@link Meters} would keep the highest values, which are the least urgent. */
    private static final int SERIES_MAX = 1_000;

    private static final int NAMED_IN_WARNINGS_MAX = 5;

    private final Supplier<List<Credential>> credentials;
    private final InstantSource clock;

    public CredentialExpiry(Supplier<List<Credential>> credentials, InstantSource clock) {
        this.credentials = credentials;
        this.clock = clock;
    }

    public void registerGauge(Meters meters) {
        meters.family(
                MetricNames.CREDENTIAL_EXPIRY,
                samples -> earliestFirst(clock.instant())
                        .limit(SERIES_MAX)
                        .forEach(credential -> samples.add(
                                (double) expiry(credential).getEpochSecond(),
                                "credential",
                                credential.name(),
                                "role",
                                role(credential))));
    }

    /** Returns a warning for each of the first credentials to expire, and one that counts the others. */
    public List<Warning> warnings() {
        Instant now = clock.instant();
        List<Credential> due = due(now);
        List<Warning> warnings = new ArrayList<>();
        due.stream().limit(NAMED_IN_WARNINGS_MAX).forEach(credential -> warnings.add(warning(credential, now)));
        if (due.size() > NAMED_IN_WARNINGS_MAX) {
            warnings.add(Kind.CREDENTIAL_EXPIRY
                    .of(due.size() + " credentials in all expire soon or have expired")
                    .withRemedy("`nexus key list` shows them."));
        }
        return warnings;
    }

    /** Returns the credentials that expire soon or have recently expired, earliest first. */
    public List<Credential> due(Instant now) {
        return earliestFirst(now)
                .filter(credential ->
                        ExpiryNotice.isDue(Instant.ofEpochMilli(credential.createdMillis()), expiry(credential), now))
                .toList();
    }

    /** Returns a sentence, without its period, that says when the credential expires. */
    public static String describe(Credential credential, Instant now) {
        return "The " + role(credential) + " credential '" + credential.name()
                + (credential.isExpired(now.toEpochMilli()) ? "' expired at " : "' expires at ")
                + expiry(credential).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns the command that extends the credential. */
    public static String extension(Credential credential) {
        return Remedy.nexus("key expire")
                .operand(credential.name())
                .option("--in", "90d")
                .text();
    }

    private static Warning warning(Credential credential, Instant now) {
        return Kind.CREDENTIAL_EXPIRY
                .of(describe(credential, now))
                .withRemedy("Extend it with `" + extension(credential) + "`, or revoke it once no client uses it.");
    }

    private Stream<Credential> earliestFirst(Instant now) {
        long cutoffMillis = now.minus(REPORTED_AFTER_EXPIRY).toEpochMilli();
        return credentials.get().stream()
                .filter(credential -> credential.expiresMillis() != 0
                        && !credential.isRevoked()
                        && !credential.isExpired(cutoffMillis))
                .sorted(Comparator.comparingLong(Credential::expiresMillis));
    }

    private static Instant expiry(Credential credential) {
        return Instant.ofEpochMilli(credential.expiresMillis());
    }

    private static String role(Credential credential) {
        return credential.role().name().toLowerCase(Locale.ROOT);
    }
}
