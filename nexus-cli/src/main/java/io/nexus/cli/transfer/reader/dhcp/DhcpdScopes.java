package io.nexus.cli.transfer.reader.dhcp;

import java.util.Set;

/** Reads the blocks of {@code dhcpd.conf}, and the statements that say which clients may use their ranges. */
final class DhcpdScopes {
    private static final Set<String> NEWCOMERS = Set.of("unknown", "unknown-clients", "all", "unauthenticated");

    private DhcpdScopes() {}

    /** Returns the scope that a block opens. Any other statement applies to the enclosing scope, which is returned. */
    static RangeScope read(DhcpdStatement statement, RangeScope enclosing) {
        if (statement.block() == null) {
            readRule(statement, enclosing);
            return enclosing;
        }
        RangeScope scope = new RangeScope(enclosing);
        scope.keyword = statement.keyword(0);
        if (scope.keyword.equals("shared-network")) {
            scope.name = statement.word(1).replace("\"", "");
        }
        return scope;
    }

    /** In a pool, {@code allow} and {@code deny} form lists. Elsewhere they set a flag that an inner scope can override. */
    private static void readRule(DhcpdStatement statement, RangeScope scope) {
        String verb = statement.keyword(0);
        String clients = statement.keyword(1);
        String rule = String.join(" ", statement.words());
        boolean isPool = scope.keyword.startsWith("pool");
        if (isPool && verb.equals("allow")) {
            if (clients.equals("all")) {
                scope.permitAll();
            } else {
                scope.permit(rule, NEWCOMERS.contains(clients));
            }
        } else if (isPool && verb.equals("deny")) {
            if (!clients.equals("dynamic")) { // Every failover pool denies dynamic BOOTP clients.
                scope.deny(rule, NEWCOMERS.contains(clients) || clients.equals("after"));
            }
        } else if (verb.equals("boot-unknown-clients")) {
            scope.unknownClientRule = clients.equals("true") || clients.equals("on") ? "" : rule;
        } else if (clients.equals("unknown-clients")) {
            scope.unknownClientRule = verb.equals("allow") ? "" : rule;
        } else if (clients.equals("booting") && !verb.equals("allow")) {
            scope.unknownClientRule = rule;
        }
    }
}
