package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.catalogue.CredentialTable.Row;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.ExpireCredential;
import io.nexus.statemachine.command.CredentialCommand.RestoreCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.CredentialAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.CredentialRules;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.storage.Rows;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link CredentialCommand}. Among the credentials that are not revoked, names and verifiers are unique. A
 * revoked row stays and blocks its key's hash, but frees its name, common name or networks. Single-threaded, like the
 * engine.
 */
final class CredentialRegistry {
    /** The maximum number of rows, revoked ones included. Every node keeps them all in memory. */
    static final int CREDENTIALS_MAX = 10_000;

    /** The maximum number of signing keys that are not revoked. A node may try each of them on one signature. */
    static final int SIGNING_KEYS_MAX = 100;

    private final CredentialTable table = new CredentialTable();

    void load(Rows rows) {
        table.load(rows);
    }

    Outcome decide(CredentialCommand command, long clockMillis, PendingRows pending) {
        long now = Math.max(1, clockMillis); // 0 stands for "never" in a credential
        if (command instanceof CreateCredential create) {
            return create(create, now, pending);
        } else if (command instanceof ExpireCredential expire) {
            return expire(expire, now, pending);
        } else if (command instanceof RevokeCredential revoke) {
            return revoke(revoke, now, pending);
        }
        return restore(((RestoreCredential) command).credential(), pending);
    }

    private Outcome create(CreateCredential command, long now, PendingRows pending) {
        Row existing = table.live(command.credential().name());
        if (existing != null
                && existing.credential()
                        .equals(createdAt(command, existing.credential().createdMillis()))) {
            return new CredentialAccepted(false, existing.credential());
        }
        Credential credential = createdAt(command, now);
        if (credential.isExpired(now)) {
            return invalid(new FieldProblem("expiry", "The time must be in the future."));
        }
        Rejected refusal = checkNew(credential);
        if (refusal != null) {
            return refusal;
        }
        if (table.size() >= CREDENTIALS_MAX && !purgeOneRevoked(pending)) {
            return refused(
                    "The cluster has %d credentials, which is the limit. Revoke one that is no longer used.",
                    CREDENTIALS_MAX);
        }
        table.add(credential, pending);
        return new CredentialAccepted(true, credential);
    }

    private static Credential createdAt(CreateCredential command, long millis) {
        return command.credential().withTimes(millis, command.expiry().resolve(millis), 0);
    }

    /** Returns the reason why a credential cannot be added, apart from the size of the table, or null if it can. */
    private @Nullable Rejected checkNew(Credential credential) {
        FieldProblem problem = CredentialRules.problem(credential);
        if (problem != null) {
            return invalid(problem);
        }
        if (credential.isRevoked()) {
            return null;
        }
        if (table.live(credential.name()) != null) {
            return Rejected.because(
                    Reason.CREDENTIAL_EXISTS,
                    "Credential '%s' already exists. Use another name, or revoke it first.",
                    credential.name());
        }
        for (Credential other : table.sharingVerifier(credential)) {
            if (!other.isRevoked()) {
                return Rejected.because(
                        Reason.CREDENTIAL_EXISTS,
                        "Credential '%s' already has this %s. Revoke it first.",
                        other.name(),
                        verifierName(credential));
            }
            // Only a restored credential can be older than a revocation.
            if (credential.isKey() || other.revokedMillis() > credential.createdMillis()) {
                return refused("This %s was revoked with credential '%s'.", verifierName(credential), other.name());
            }
        }
        boolean isOneTooMany = isLiveSigningKey(credential)
                && credentials().filter(CredentialRegistry::isLiveSigningKey).count() >= SIGNING_KEYS_MAX;
        return isOneTooMany
                ? refused(
                        "The cluster has %d signing keys, which is the limit. Revoke one that is no longer used.",
                        SIGNING_KEYS_MAX)
                : null;
    }

    /**
     * Deletes the row that has been revoked for the longest time, and returns false if there is none. The row of a
     * configured key stays, because the key would be valid without it.
     */
    private boolean purgeOneRevoked(PendingRows pending) {
        Row oldest = table.rows()
                .filter(row -> row.credential().isRevoked()
                        && !row.credential().name().startsWith(Credential.CONFIGURED_PREFIX))
                .min(Comparator.comparingLong((Row row) -> row.credential().revokedMillis())
                        .thenComparingLong(Row::number))
                .orElse(null);
        if (oldest != null) {
            table.remove(oldest, pending);
        }
        return oldest != null;
    }

    private Outcome expire(ExpireCredential command, long now, PendingRows pending) {
        String name = command.name();
        Row row = table.live(name);
        if (row == null) {
            if (configuredKey(name, command.guard()) != null) {
                return refused(
                        "Credential '%s' comes from security.admin_key_hashes and cannot expire. Revoke it instead.",
                        name);
            }
            return table.named(name).isEmpty()
                    ? noSuchCredential(name)
                    : refused("Credential '%s' is revoked, which is permanent. Create a new one.", name);
        }
        Credential before = row.credential();
        long expires = command.expiry().resolve(now);
        if (expires != 0 && isLastAdmin(before, Math.max(expires, now), command.guard())) {
            return lastAdmin(name);
        }
        Credential after = before.withTimes(before.createdMillis(), expires, 0);
        table.update(row, after, pending);
        return new CredentialAccepted(!after.equals(before), after);
    }

    private Outcome revoke(RevokeCredential command, long now, PendingRows pending) {
        String name = command.name();
        Row row = table.live(name);
        Credential before = row != null ? row.credential() : configuredKey(name, command.guard());
        if (before == null) {
            List<Row> revoked = table.named(name);
            return revoked.isEmpty()
                    ? noSuchCredential(name)
                    : new CredentialAccepted(
                            false, revoked.get(revoked.size() - 1).credential());
        }
        if (isLastAdmin(before, now, command.guard())) {
            return lastAdmin(name);
        }
        Credential after = before.withTimes(before.createdMillis(), before.expiresMillis(), now);
        if (row != null) {
            table.update(row, after, pending);
        } else {
            table.add(after, pending); // even beyond the limit, because a revocation must not fail
        }
        return new CredentialAccepted(true, after);
    }

    /** A restore purges no row, because that could let a later one of its credentials revive a revoked key. */
    private Outcome restore(Credential credential, PendingRows pending) {
        for (Credential stored : table.sharingVerifier(credential)) {
            if (stored.equals(credential)) {
                return new CredentialAccepted(false, stored);
            }
            boolean isSame = credential.isKey()
                    || (stored.name().equals(credential.name())
                            && stored.createdMillis() == credential.createdMillis());
            if (isSame) {
                return stored.isRevoked() && credential.isRevoked()
                        ? new CredentialAccepted(false, stored)
                        : refused("Credential '%s' %s.", stored.name(), difference(stored, credential));
            }
        }
        Rejected refusal = checkNew(credential);
        if (refusal != null) {
            return refusal;
        }
        if (table.size() >= CREDENTIALS_MAX) {
            return refused("The cluster has %d credentials, which is the limit.", CREDENTIALS_MAX);
        }
        table.add(credential, pending);
        return new CredentialAccepted(true, credential);
    }

    private static String difference(Credential stored, Credential backup) {
        if (backup.isRevoked()) {
            return "is revoked in the backup, but not in this cluster. Revoke it";
        }
        return stored.isRevoked() ? "is revoked in this cluster" : "has other settings in this cluster";
    }

    /** Returns true if the credential is the only admin that is usable at the given time, unless the guard is off. */
    private boolean isLastAdmin(Credential credential, long millis, AdminGuard guard) {
        return !guard.force()
                && isUsableAdmin(credential, millis)
                && Stream.concat(credentials(), configuredKeys(guard))
                        .noneMatch(other -> isUsableAdmin(other, millis) && !other.equals(credential));
    }

    private static boolean isUsableAdmin(Credential credential, long millis) {
        return credential.role() == Role.ADMIN && !credential.isRevoked() && !credential.isExpired(millis);
    }

    private static boolean isLiveSigningKey(Credential credential) {
        return credential.kind() == Credential.Kind.SIGNING_KEY && !credential.isRevoked();
    }

    private Stream<Credential> credentials() {
        return table.rows().map(Row::credential);
    }

    /** Returns the configured admin keys that no stored row overrides. */
    private Stream<Credential> configuredKeys(AdminGuard guard) {
        return guard.configuredHashes().stream()
                .map(Credential::configuredAdmin)
                .filter(key -> table.sharingVerifier(key).isEmpty());
    }

    private @Nullable Credential configuredKey(String name, AdminGuard guard) {
        return configuredKeys(guard)
                .filter(key -> key.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static String verifierName(Credential credential) {
        return switch (credential.kind()) {
            case API_KEY, SIGNING_KEY -> "key";
            case CERTIFICATE -> "common name";
            case NETWORK -> "network";
        };
    }

    private static Rejected noSuchCredential(String name) {
        return new Rejected(
                Reason.NO_SUCH_RECORD, "name", "Credential '" + name + "' does not exist. See `nexus key list`.");
    }

    private static Rejected lastAdmin(String name) {
        return refused(
                "Without credential '%s', the cluster would have no usable admin. Create another admin first, or use --force.",
                name);
    }

    private static Rejected refused(String format, Object... args) {
        return Rejected.because(Reason.CREDENTIAL_REFUSED, format, args);
    }

    private static Rejected invalid(FieldProblem problem) {
        return new Rejected(Reason.INVALID_FIELD, problem.field(), problem.field() + ": " + problem.message());
    }
}
