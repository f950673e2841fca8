package io.nexus.api.access;

import io.nexus.statemachine.model.Role;
import java.util.List;

/** A class of operations, and the roles that may call them. */
@SuppressWarnings("ImmutableEnumChecker") // the list of roles is unmodifiable
public enum Permission {
    /** Needs no credential. */
    PUBLIC(Role.values()),
    /** Status, metrics and pool utilization; no subscriber data. */
    MONITOR(Role.values()),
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
}
