package io.nexus.api.access;

/**
 * The conditions for calling one operation.
 *
 * @param appliesScope true if the operation restricts itself to the caller's scope, or reveals nothing about any pool.
 *     A limited credential cannot call any other operation.
 * @param audited true if the audit log records every call, and not only refusals
 * @param checksGateway true if the operation calls {@code Scope.requireGateway}. A credential that is bound to one BNG cannot call
 *     any other operation that needs {@link Permission#ALLOCATE}.
 */
public record AccessRule(Permission permission, boolean appliesScope, boolean audited, boolean checksGateway) {
    static AccessRule needs(Permission permission) {
        return new AccessRule(permission, false, false, false);
    }

    AccessRule scoped() {
        return new AccessRule(permission, true, audited, checksGateway);
    }

    AccessRule andAudited() {
        return new AccessRule(permission, appliesScope, true, checksGateway);
    }

    AccessRule checkingGateway() {
        return new AccessRule(permission, appliesScope, audited, true);
    }
}
