package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.flag;
import static io.nexus.api.http.openapi.Schemas.list;
import static io.nexus.api.http.openapi.Schemas.oneOf;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.texts;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.http.openapi.Schemas.Fields;

/** The bodies of requests in both dialects under their names. */
final class ApiBodies {
    static final String REQUEST_ID = "up to 64 bytes; a retry with the same id has no second effect";
    private static final String TTL = "seconds; 0 or missing: as the pool says";

    private ApiBodies() {}

    static void addTo(Schemas schemas) {
        for (String ttl : new String[] {"ttl", "ttl_seconds"}) {
            String suffix = ttl.equals("ttl") ? "V1" : "";
            schemas.name(
                    "AllocateBody" + suffix,
                    claim(new Fields().always("subscriber_id", text()).always("pool_id", text()), ttl)
                            .sometimes("mac", text("in any usual notation"))
                            .sometimes(
                                    suffix.isEmpty() ? "prefix_length" : "prefix",
                                    whole("of a group's pools those of this length first"))
                            .schema());
            schemas.name("ConfirmBody" + suffix, claim(subject(suffix), ttl).schema());
            schemas.name(
                    "EndBody" + suffix,
                    subject(suffix)
                            .sometimes("ip", text("only this one"))
                            .sometimes("duid", text())
                            .sometimes("iaid", whole())
                            .sometimes("generation", whole("only this holding"))
                            .sometimes("gateway_id", text("not if it is used at another gateway by now"))
                            .sometimes("request_id", text())
                            .schema());
        }
        schemas.name(
                "RenewBody",
                subject("")
                        .sometimes("duid", text())
                        .sometimes("iaid", whole())
                        .sometimes("ttl_seconds", whole(TTL))
                        .sometimes("generation", whole("only this holding"))
                        .sometimes("request_id", text())
                        .sometimes("gateway_id", text("through which gateway; missing: as it was"))
                        .sometimes("circuit_id", text("on which circuit; missing: as it was"))
                        .schema());
        schemas.name(
                "RenewBodyV1",
                new Fields()
                        .sometimes("ttl", whole(TTL))
                        .sometimes("request_id", text(REQUEST_ID))
                        .schema());
        schemas.name(
                "PoolBody",
                poolFields(new Fields()
                                .always("id", text())
                                .sometimes(
                                        "cidr",
                                        text("a CIDR or first-last; next to range, the subnet. Required without range"))
                                .sometimes(
                                        "replicas",
                                        whole(
                                                "0 or missing: as many as the cluster's segments have. 1: the pool lives on"
                                                        + " one node alone, which goes on in any partition; what it has answered"
                                                        + " is on one disk only. Stays for good"))
                                .sometimes(
                                        "node",
                                        text("with replicas 1: where, name or id; missing: the cluster chooses")))
                        .schema());
        schemas.name(
                "PoolChange", poolFields(new Fields().sometimes("cidr", text())).schema());
        schemas.name(
                "ReleaseGatewayBody",
                new Fields()
                        .sometimes("pool_id", text("only in this pool"))
                        .sometimes("request_id", text("repeated under it, it releases nothing else"))
                        .schema());
        schemas.name(
                "VerifyBody",
                new Fields()
                        .sometimes("segments", list(whole("0 is the meta group")))
                        .schema());
        schemas.name(
                "ReservationBody",
                new Fields()
                        .always("ip", text())
                        .sometimes("request_id", text(REQUEST_ID))
                        .sometimes("subscriber_id", text())
                        .sometimes("mac", text())
                        .sometimes("duid", text())
                        .sometimes("iaid", whole())
                        .schema());
    }

    /** In the short routes the subscriber is in the body, under /api/v1 in the path. */
    private static Fields subject(String suffix) {
        Fields fields = suffix.isEmpty() ? new Fields().always("subscriber_id", text()) : new Fields();
        return fields.always("pool_id", text());
    }

    private static Fields claim(Fields fields, String ttl) {
        return fields.sometimes("ip", text("exactly this one"))
                .sometimes("duid", text("in hex"))
                .sometimes("iaid", whole())
                .sometimes(ttl, whole(TTL))
                .sometimes("alloc_type", oneOf("session", "sticky", "permanent"))
                .sometimes("request_id", text("names the request: repeated under it, it is done once"))
                .sometimes("gateway_id", text("through which gateway"))
                .sometimes("circuit_id", text("on which circuit"));
    }

    private static Fields poolFields(Fields fields) {
        terms(
                fields.sometimes("request_id", text(REQUEST_ID))
                        .sometimes("prefix", whole("length of what is handed out; needed for IPv6"))
                        .sometimes("gateway", text())
                        .sometimes("exclusions", list(text("an address, a prefix, or first-last")))
                        .sometimes("dns", list(text()))
                        .sometimes("space", text())
                        .sometimes("ttl", whole("seconds; 0: for good"))
                        .sometimes("metadata", texts()),
                false);
        return thresholds(poolOptions(fields));
    }

    /** The pool settings that need feature level 1. */
    static Fields poolOptions(Fields fields) {
        return fields.sometimes(
                        "range", text("first-last: the pool owns exactly these addresses, and cidr is their subnet"))
                .sometimes(
                        "all_addresses",
                        Schemas.flag()
                                .put("description", "no network, broadcast or implied gateway address is withheld"))
                .sometimes(
                        "radius_attribute",
                        text("Framed-IP-Address, Framed-IPv6-Address, Framed-IPv6-Prefix or Delegated-IPv6-Prefix;"
                                + " missing: the default for the length that is handed out"));
    }

    /** Where watchers are told of how full a pool is. */
    static Fields thresholds(Fields fields) {
        return fields.sometimes("thresholds", list(whole("percent in use")))
                .sometimes("threshold_hysteresis", whole("they count as crossed until so many points below"));
    }

    /** How a pool gives out and takes back. */
    static Fields terms(Fields fields, boolean always) {
        ObjectNode[] schemas = {
            oneOf("rotate", "lowest", "lru", "random"),
            oneOf("soft", "strict"),
            whole(),
            whole(),
            whole(),
            whole(),
            whole(),
            whole(),
            flag()
        };
        String[] names = {
            "policy",
            "hold_policy",
            "hold_seconds",
            "quarantine_seconds",
            "decline_seconds",
            "offer_seconds",
            "subscriber_limit",
            "history_seconds",
            "draining"
        };
        for (int i = 0; i < names.length; i++) {
            if (always) {
                fields.always(names[i], schemas[i]);
            } else {
                fields.sometimes(names[i], schemas[i]);
            }
        }
        return fields;
    }
}
