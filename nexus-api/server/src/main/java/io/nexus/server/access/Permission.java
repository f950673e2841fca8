package io.nexus.server.access;

import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A class of operations, and the roles that may call them. {@link AccessRule#roles} adds the role {@code listing} to single operations. */
@SuppressWarnings("ImmutableEnumChecker") // the list of roles is unmodifiable
public enum Permission {
    /** Needs no credential. */
    PUBLIC(Role.values()),
    /** Status, metrics and pool utilization; no subscriber data. */
    MONITOR(Role.MONITOR, Role.READER, Role.BNG, Role.PROVISIONER, Role.ADMIN),
    READ(Role.READER, Role.BNG, Role.PROVISIONER, Role.ADMIN),
    /** Who had an address in the past. */
    HISTORY(Role.READER, Role.PROVISIONER, Role.ADMIN),
    ALLOCATE(Role.BNG, Role.PROVISIONER, Role.ADMIN),
    PROVISION(Role.PROVISIONER, Role.ADMIN),
    ADMINISTER(Role.ADMIN);

    private final List<Role> roles;

    Permission(Role... roles) {
        this.roles = List.of(roles);
    }

    public List<Role> roles() {
        return roles;
    }

    /** Tells whether an admitted caller has this permission. One that was admitted without a credential has all. */
    public boolean isGrantedTo(@Nullable Credential credential) {
        return credential == null || roles.contains(credential.role());
    }
}
