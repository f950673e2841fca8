package io.nexus.server.docs;

import io.nexus.crdt.docs.Markdown;
import io.nexus.server.access.AccessRule;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import java.util.stream.Collectors;

/** Describes who may call a route or RPC. */
final class RequiredRoles {
    private RequiredRoles() {}

    static String of(String operation) {
        if (operation.contains("PeerService/")) {
            return "only nodes, on the peer port";
        }
        AccessRule rule = AccessRules.of(operation);
        if (rule.permission() == Permission.PUBLIC) {
            return "no credential needed";
        }
        String roles =
                rule.roles().stream().map(role -> Markdown.code(role.text())).collect(Collectors.joining(", "));
        // An admin never has a scope.
        return rule.appliesScope() || rule.permission() == Permission.ADMINISTER ? roles : roles + " (without a scope)";
    }
}
