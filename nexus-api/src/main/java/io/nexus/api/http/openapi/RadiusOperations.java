package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.anything;
import static io.nexus.api.http.openapi.Schemas.byName;
import static io.nexus.api.http.openapi.Schemas.flag;
import static io.nexus.api.http.openapi.Schemas.list;
import static io.nexus.api.http.openapi.Schemas.oneOf;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.http.openapi.Schemas.Fields;
import java.util.Map;

/** What FreeRADIUS asks through rlm_rest, for {@link ApiOperations}. */
final class RadiusOperations {
    private static final String RADIUS = "radius";

    private final Map<String, Operation> all;

    RadiusOperations(Map<String, Operation> all) {
        this.all = all;
    }

    void add() {
        all.put(
                "POST /api/v1/radius/access",
                packet("radiusAccess", "Give whoever is let in addresses, for the Access-Accept")
                        .query("pool_id", text(), "pools and groups, with commas; missing: those of the realm's ISP")
                        .query("space", text(), "address space of static addresses; missing: that of the pools")
                        .query("unmanaged", oneOf("accept", "reject"), "a user without pools; default: reject")
                        .query("class", flag(), "add a Class attribute; default: true")
                        .query("second_line", oneOf("allow", "reject"), "missing: the ISP's policy")
                        .query("partial_login", oneOf("reject", "admit"), "missing: the ISP's policy")
                        .empty(204, "with unmanaged=accept: Nexus has nothing to add")
                        .json(200, "attributes of the reply", byName(attribute()))
                        .fails(ApiOperations.GRANTS)
                        .decided());
        all.put(
                "POST /api/v1/radius/accounting",
                packet("radiusAccounting", "Keep or release addresses as Acct-Status-Type says")
                        .query("space", text(), "address space of the packet's addresses, default: default")
                        .query("received_at", whole(), "when the RADIUS server received it, Unix seconds; missing: now")
                        .query("event_at", whole(), "Event-Timestamp in Unix seconds; missing: that of the body")
                        .empty(204, "done")
                        .fails(ApiOperations.GRANTS)
                        .decided());
    }

    private static Operation packet(String id, String summary) {
        return new Operation(RADIUS, id, summary)
                .query("subscriber_id", text(), "missing: User-Name")
                .query("gateway_id", text(), "missing: NAS-Identifier, else the NAS' address")
                .query("source", text(), "the source address of the RADIUS packet")
                .takes(byName(anything()).put("description", "attributes: values, or objects with a list \"value\""));
    }

    private static ObjectNode attribute() {
        return new Fields()
                .always("value", list(text()))
                .always("op", oneOf(":=", "+="))
                .always("do_xlat", flag())
                .schema();
    }
}
