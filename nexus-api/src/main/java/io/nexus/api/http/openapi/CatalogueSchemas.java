package io.nexus.api.http.openapi;

import static io.nexus.api.http.openapi.Schemas.list;
import static io.nexus.api.http.openapi.Schemas.ref;
import static io.nexus.api.http.openapi.Schemas.text;
import static io.nexus.api.http.openapi.Schemas.texts;
import static io.nexus.api.http.openapi.Schemas.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.http.openapi.Schemas.Fields;

/** Pool groups and ISP configurations under their names, in bodies and answers. */
final class CatalogueSchemas {
    private CatalogueSchemas() {}

    static void addTo(Schemas schemas) {
        groups(schemas);
        isps(schemas);
    }

    private static void groups(Schemas schemas) {
        schemas.name(
                "GroupV1",
                new Fields()
                        .always("id", text())
                        .always("pools", pools())
                        .always("revision", whole("how often it was changed; for If-Match"))
                        .always("instance", whole("the life of this id"))
                        .always("home", whole("the segment whose log says where its subscribers sit"))
                        .always("space", text())
                        .always("size", whole("of its pools together, as this node knows them"))
                        .always("allocated", whole())
                        .always("utilization", Schemas.number())
                        .sometimes("as_of", ref("Freshness"))
                        .schema());
        schemas.name(
                "GroupList",
                new Fields()
                        .always("groups", list(ref("GroupV1")))
                        .always("count", whole())
                        .always("as_of", ref("Freshness"))
                        .schema());
        schemas.name(
                "GroupBody",
                new Fields()
                        .always("id", text())
                        .always("pools", pools())
                        .sometimes("request_id", text(ApiBodies.REQUEST_ID))
                        .schema());
        schemas.name(
                "GroupChange",
                new Fields()
                        .always("pools", pools())
                        .sometimes("request_id", text(ApiBodies.REQUEST_ID))
                        .schema());
    }

    private static ObjectNode pools() {
        return list(text()).put("description", "ids in their order: of one space and family, each once, at most 64");
    }

    private static void isps(Schemas schemas) {
        schemas.name(
                "IspBody",
                isp(new Fields(), false)
                        .sometimes("request_id", text(ApiBodies.REQUEST_ID))
                        .schema());
        schemas.name("IspV1", isp(new Fields().always("id", text()), true).schema());
        schemas.name(
                "FoundIsp",
                isp(new Fields().always("id", text()), true)
                        .always("as_of", ref("Freshness"))
                        .schema());
        schemas.name(
                "IspList",
                new Fields()
                        .always("isps", list(ref("IspV1")))
                        .always("count", whole())
                        .always("as_of", ref("Freshness"))
                        .schema());
    }

    /** What is not there is empty in an answer, and may be missing in a body. */
    private static Fields isp(Fields fields, boolean isAnswer) {
        String[] names = {"name", "realm", "pools", "dns", "radius_attributes", "second_line", "partial_login"};
        ObjectNode[] schemas = {
            text("for people"),
            text("what follows the @ of a user name; of one ISP only"),
            list(text("id of a pool or a group")),
            list(text()),
            texts().put("description", "of its replies, by name"),
            Schemas.oneOf("allow", "reject")
                    .put("description", "a second line under one user name; a write without it keeps the stored value"),
            Schemas.oneOf("reject", "admit")
                    .put(
                            "description",
                            "a login that gets only some address families; a write without it keeps the stored value")
        };
        for (int i = 0; i < names.length; i++) {
            if (isAnswer) {
                fields.always(names[i], schemas[i]);
            } else {
                fields.sometimes(names[i], schemas[i]);
            }
        }
        return isAnswer ? fields.always("revision", whole("for If-Match")) : fields;
    }
}
