package io.nexus.server.service.access;

import io.nexus.statemachine.model.Credential;
import java.util.List;

/** The credentials in the local replica of the meta group. Thread-safe; never blocks. */
public interface CredentialSource {
    /**
     * Returns all credentials, including expired and revoked ones. The list is immutable, and the same instance is
     * returned until a credential changes.
     */
    List<Credential> credentials();
}
