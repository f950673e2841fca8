package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;

/** Meta group commands for the clients' credentials. Each returns {@link Outcome.CredentialAccepted}. */
public sealed interface CredentialCommand extends Command.Extension {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_1;
    }

    /**
     * Protects the last usable admin credential.
     *
     * @param force permits a change that leaves none
     * @param configuredHashes the admin keys in the proposing node's configuration, which the meta group does not know
     */
    record AdminGuard(boolean force, List<String> configuredHashes) {
        public AdminGuard {
            configuredHashes = List.copyOf(configuredHashes);
        }

        @Override
        public String toString() {
            return "AdminGuard[force=" + force + "]";
        }
    }

    /**
     * Adds a credential. A duplicate with equal settings is accepted.
     *
     * @param credential the settings; the engine replaces its three times
     */
    record CreateCredential(Credential credential, Expiry expiry) implements CredentialCommand {
        @Override
        public int requiredFeatureLevel() {
            return credential.requiredFeatureLevel();
        }
    }

    /** Sets or removes the expiry of a credential that is not revoked. It may have expired already. */
    record ExpireCredential(String name, Expiry expiry, AdminGuard guard) implements CredentialCommand {}

    /** Revokes a stored credential or a configured admin key. Also accepted if it is revoked already. */
    record RevokeCredential(String name, AdminGuard guard) implements CredentialCommand {}

    /** Adds a credential from a backup, with its times. It never changes a stored credential. */
    record RestoreCredential(Credential credential) implements CredentialCommand {
        @Override
        public int requiredFeatureLevel() {
            return credential.requiredFeatureLevel();
        }
    }
}
