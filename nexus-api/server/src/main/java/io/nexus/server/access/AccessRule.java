package io.nexus.server.access;

import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.stream.Stream;

/**
 * The conditions for calling one operation.
 *
 * @param appliesScope true if the operation restricts itself to the caller's scope, or reveals nothing about any pool.
 *     A limited credential cannot call any other operation.
 * @param audited true if the audit log records every call, and not only refusals
 * @param checksGateway true if the operation calls {@code Scope.requireGateway}. A credential that is bound to one BNG cannot call
 *     any other operation that needs {@link Permission#ALLOCATE}.
 * @param admitsListingRole true if the role {@code listing}, which has no permission, may call the operation too
 */
public record AccessRule(
        Permission permission,
        boolean appliesScope,
        boolean audited,
        boolean checksGateway,
        boolean admitsListingRole) {
    static AccessRule needs(Permission permission) {
        return new AccessRule(permission, false, false, false, false);
    }

    AccessRule scoped() {
        return new AccessRule(permission, true, audited, checksGateway, admitsListingRole);
    }

    AccessRule andAudited() {
        return new AccessRule(permission, appliesScope, true, checksGateway, admitsListingRole);
    }

    AccessRule checkingGateway() {
        return new AccessRule(permission, appliesScope, audited, true, admitsListingRole);
    }

    AccessRule alsoForListingRole() {
        return new AccessRule(permission, appliesScope, audited, checksGateway, true);
    }

    /** Returns the roles that may call the operation. */
    public List<Role> roles() {
        return admitsListingRole
                ? Stream.concat(permission.roles().stream(), Stream.of(Role.LISTING))
                        .toList()
                : permission.roles();
    }
}
