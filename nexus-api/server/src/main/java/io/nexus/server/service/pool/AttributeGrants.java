package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps a limited credential from setting, changing or removing a RADIUS attribute of its ISP that the operator did not
 * allow. The check lists what is allowed, because vendor attributes and aliases such as {@code Attr-8} can also assign
 * addresses, routes and privileges. Pure.
 */
final class AttributeGrants {
    /** These attributes affect only the ISP's own sessions, and need no grant. */
    private static final List<String> HARMLESS = List.of(
            "Session-Timeout",
            "Idle-Timeout",
            "Acct-Interim-Interval",
            "MS-Primary-DNS-Server",
            "MS-Secondary-DNS-Server",
            "DNS-Server-IPv6-Address");

    private AttributeGrants() {}

    /**
     * Returns the requested ISP with those stored attributes that the caller cannot set. The request may omit or repeat
     * such an attribute; any other value throws PERMISSION_DENIED.
     */
    static IspSpec merge(Grants grants, Map<String, String> stored, IspSpec requested) {
        Map<String, String> merged = new TreeMap<>(stored);
        merged.keySet().removeIf(name -> allows(grants, name));
        requested.attributes().forEach((name, value) -> {
            if (!allows(grants, name) && !value.equals(stored.get(name))) {
                throw refusal("set", name, requested.id());
            }
            merged.put(name, value);
        });
        return new IspSpec(
                requested.id(),
                requested.name(),
                requested.realm(),
                requested.pools(),
                requested.dns(),
                merged,
                requested.loginPolicy());
    }

    /** Throws PERMISSION_DENIED if deleting the ISP would remove an attribute that the caller cannot set. */
    static void requireRemovable(Grants grants, IspSpec stored) {
        for (String name : stored.attributes().keySet()) {
            if (!allows(grants, name)) {
                throw refusal("remove", name, stored.id());
            }
        }
    }

    private static boolean allows(Grants grants, String name) {
        return Stream.concat(HARMLESS.stream(), grants.attributes().stream()).anyMatch(name::equalsIgnoreCase);
    }

    private static RuntimeException refusal(String verb, String name, String ispId) {
        return Problem.of(
                        Reason.PERMISSION_DENIED,
                        "This credential cannot %s the RADIUS attribute %s of ISP %s."
                                + " An admin grants that with `nexus key create --allow-attribute %s`.",
                        verb,
                        name,
                        ispId,
                        name)
                .exception();
    }
}
