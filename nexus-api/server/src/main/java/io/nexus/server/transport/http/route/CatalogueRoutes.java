package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.CatalogueJson;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolGroupService.GroupView;
import io.nexus.server.transport.http.json.JsonFields;
import io.nexus.statemachine.model.IspEntry;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes for pool groups and ISP configurations. Responses carry the revision in the body and in the ETag
 * header. If-Match makes a write conditional on that revision, and {@code If-None-Match: *} writes an ISP only if it
 * does not exist.
 */
public final class CatalogueRoutes {
    private static final int ANY_REVISION = -1;
    /** Read-only response fields, which are ignored in a request. */
    private static final Set<String> READ_ONLY_GROUP_FIELDS = Set.of(
            "id", "revision", "instance", "home", "space", "size", "allocated", "utilization", "addresses", "as_of");

    private static final Set<String> READ_ONLY_ISP_FIELDS = Set.of("id", "revision", "warnings", "as_of");

    private final PoolGroupService groups;
    private final IspService isps;

    public CatalogueRoutes(CatalogueServices services) {
        this.groups = services.groups();
        this.isps = services.isps();
    }

    public void register(Routes routes) {
        routes.get("/api/v1/groups", this::listGroups);
        routes.post("/api/v1/groups", this::createGroup);
        routes.get("/api/v1/groups/{id}", this::getGroup);
        routes.put("/api/v1/groups/{id}", this::putGroup);
        routes.delete("/api/v1/groups/{id}", this::deleteGroup);
        routes.get("/api/v1/isps", this::listIsps);
        routes.get("/api/v1/isps/{id}", this::getIsp);
        routes.put("/api/v1/isps/{id}", this::putIsp);
        routes.delete("/api/v1/isps/{id}", this::deleteIsp);
    }

    /* --------------- pool groups --------------- */

    private void listGroups(Exchange exchange) {
        exchange.respond(groups.list(exchange.idPage(), exchange.freshness(), exchange.context()), result -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            ArrayNode list = json.putArray("groups");
            result.groups().forEach(group -> list.add(CatalogueJson.group(group)));
            exchange.page(json.put("count", list.size()).setAll(exchange.asOf(result.asOf())), result.next());
        });
    }

    private void createGroup(Exchange exchange) {
        JsonFields body = exchange.body();
        String id = body.text("id");
        List<String> pools = body.textList("pools");
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(READ_ONLY_GROUP_FIELDS);
        exchange.respond(
                groups.create(id, pools, idempotency, exchange.context()),
                created -> sendGroup(exchange, created.changed() ? 201 : 200, created));
    }

    private void getGroup(Exchange exchange) {
        exchange.respond(groups.get(exchange.path("id"), exchange.freshness(), exchange.context()), result -> {
            GroupView group = result.groups().get(0);
            exchange.etag(group.entry().revision());
            exchange.json(200, CatalogueJson.group(group).setAll(exchange.asOf(result.asOf())));
        });
    }

    private void putGroup(Exchange exchange) {
        if (!exchange.requestHeaders("If-None-Match").isEmpty()) {
            throw Problem.field("If-None-Match", "is not supported here; create a pool group with POST")
                    .exception();
        }
        Integer revision = expectedRevision(exchange);
        JsonFields body = exchange.body();
        List<String> pools = body.textList("pools");
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(READ_ONLY_GROUP_FIELDS);
        exchange.respond(
                groups.update(
                        exchange.path("id"),
                        pools,
                        revision == null ? ANY_REVISION : revision,
                        idempotency,
                        exchange.forcibleContext()),
                changed -> sendGroup(exchange, 200, changed));
    }

    private void deleteGroup(Exchange exchange) {
        if (expectedRevision(exchange) != null) {
            throw Problem.field(
                            "If-Match",
                            "is not supported here, because deleting a pool group does not check its revision")
                    .exception();
        }
        exchange.respond(
                groups.delete(exchange.path("id"), exchange.idempotency(), exchange.forcibleContext()), token -> {
                    exchange.token(token);
                    exchange.empty(204);
                });
    }

    private static void sendGroup(Exchange exchange, int status, PoolGroupService.Written written) {
        exchange.token(written.token());
        exchange.etag(written.group().entry().revision());
        exchange.json(status, CatalogueJson.group(written.group()));
    }

    /* --------------- ISPs --------------- */

    private void listIsps(Exchange exchange) {
        exchange.respond(isps.list(exchange.idPage(), exchange.freshness(), exchange.context()), listed -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            ArrayNode list = json.putArray("isps");
            listed.entries().forEach(isp -> list.add(ProtoJson.of(CatalogueMapper.isp(isp))));
            exchange.page(json.put("count", list.size()).setAll(exchange.asOf(List.of(listed.asOf()))), listed.next());
        });
    }

    private void getIsp(Exchange exchange) {
        exchange.respond(isps.get(exchange.path("id"), exchange.freshness(), exchange.context()), read -> {
            ObjectNode json = ispWithEtag(exchange, read.entry());
            json.setAll(exchange.asOf(List.of(read.asOf())));
            exchange.json(200, json);
        });
    }

    private void putIsp(Exchange exchange) {
        JsonFields body = exchange.body();
        IspService.Request request = new IspService.Request(
                exchange.path("id"),
                body.text("name"),
                body.text("realm"),
                body.textList("pools"),
                body.textList("dns"),
                body.textMap("radius_attributes"),
                body.text("second_line"),
                body.text("partial_login"));
        Idempotency idempotency = exchange.idempotency(body);
        body.rejectUnknownFields(READ_ONLY_ISP_FIELDS);
        exchange.respond(
                isps.put(request, expectedRevision(exchange), idempotency, exchange.forcibleContext()), written -> {
                    exchange.token(written.token());
                    exchange.json(
                            written.created() ? 201 : 200, ispWithEtag(exchange, written.entry()), written.warnings());
                });
    }

    private void deleteIsp(Exchange exchange) {
        exchange.respond(
                isps.delete(
                        exchange.path("id"),
                        expectedRevision(exchange),
                        exchange.idempotency(),
                        exchange.forcibleContext()),
                token -> {
                    exchange.token(token);
                    exchange.empty(204);
                });
    }

    private static ObjectNode ispWithEtag(Exchange exchange, IspEntry entry) {
        exchange.etag(entry.revision());
        return ProtoJson.of(CatalogueMapper.isp(entry));
    }

    /**
     * Returns the revision that the request expects: 0 if the entry must not exist, or null for an unconditional write.
     */
    private static @Nullable Integer expectedRevision(Exchange exchange) {
        if (exchange.requiresAbsence()) {
            return 0;
        }
        List<String> tags = exchange.requestHeaders("If-Match");
        if (tags.isEmpty() || tags.equals(List.of("*"))) {
            return null;
        }
        String tag = Exchange.versionOf(tags.get(0).strip());
        if (tags.size() > 1 || !tag.matches("[0-9]{1,9}")) {
            throw Problem.field("If-Match", "must be a single revision number").exception();
        }
        return Integer.parseInt(tag);
    }
}
