package io.nexus.api.service.access;

import io.nexus.statemachine.model.Credential;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The credentials of a node that may have started with an empty disk. Such a node replays the meta group's log from its
 * beginning, and must not call a key unknown before it has caught up. Thread-safe.
 */
public final class NewReplicaCredentials implements CredentialSource {
    private final CredentialSource source;
    private final BooleanSupplier isCaughtUp;
    private volatile boolean isComplete;

    /** Call it before the source receives a change set. */
    public NewReplicaCredentials(CredentialSource source, BooleanSupplier isCaughtUp) {
        this.source = source;
        this.isCaughtUp = isCaughtUp;
        this.isComplete = source.isLoaded();
    }

    @Override
    public List<Credential> credentials() {
        return source.credentials();
    }

    @Override
    public boolean isLoaded() {
        if (!isComplete && isCaughtUp.getAsBoolean()) {
            isComplete = true;
        }
        return isComplete && source.isLoaded();
    }
}
