package io.nexus.server.docs;

import static io.nexus.crdt.docs.Markdown.code;
import static io.nexus.crdt.docs.Markdown.link;
import static io.nexus.crdt.docs.Markdown.prose;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.crdt.docs.DocFile;
import io.nexus.crdt.docs.Markdown;
import io.nexus.server.transport.http.json.OpenApiDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/routes.md} from {@code openapi.yaml} and the access rules. */
final class RouteReferenceTest {
    /** With an error body, these statuses mean the same on every route, so a route only names them. */
    private static final Set<String> GENERAL_ERRORS =
            Set.of("400", "401", "403", "410", "413", "429", "500", "503", "504");

    private final Markdown page = new Markdown();

    @Test
    void page_matchesTheOpenApiDocument() {
        JsonNode document = OpenApiDocument.load("unversioned");
        Map<String, JsonNode> routes = new LinkedHashMap<>();
        document.get("paths")
                .forEachEntry((path, operations) -> operations.forEachEntry(
                        (method, operation) -> routes.put(method.toUpperCase(Locale.ROOT) + " " + path, operation)));
        page.table(
                routes.entrySet().stream()
                        .map(route -> List.of(
                                link(route.getKey()),
                                prose(route.getValue().get("summary").asText())))
                        .toList(),
                "Route",
                "Purpose");
        page.heading(2, "Routes");
        routes.forEach(this::route);
        page.heading(2, "Schemas");
        document.at("/components/schemas").forEachEntry((name, schema) -> {
            page.heading(3, name);
            page.paragraph(description(schema));
            page.table(fields("", schema), "Field", "Type", "Description");
        });
        DocFile.holdsPart("docs/reference/routes.md", page.toString());
    }

    private void route(String route, JsonNode operation) {
        page.heading(3, route);
        page.paragraph(prose(operation.get("summary").asText()) + ". " + description(operation));
        page.paragraph("Roles: " + RequiredRoles.of(route) + ".");
        page.table(
                operation
                        .path("parameters")
                        .valueStream()
                        .map(RouteReferenceTest::parameterRow)
                        .toList(),
                "Parameter",
                "In",
                "Type",
                "Description");
        if (operation.has("requestBody")) {
            JsonNode body = operation.get("requestBody");
            page.paragraph("Request body: " + content(body)
                    + required(body.path("required").asBoolean()) + ". " + description(jsonSchema(body)));
            page.table(fields("", jsonSchema(body)), "Request field", "Type", "Description");
        }
        responses(operation.get("responses"));
    }

    private static List<String> parameterRow(JsonNode parameter) {
        return List.of(
                code(parameter.get("name").asText()),
                parameter.get("in").asText(),
                type(parameter.get("schema"))
                        + required(parameter.path("required").asBoolean()),
                description(parameter));
    }

    private void responses(JsonNode responses) {
        List<List<String>> rows = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        responses.forEachEntry((status, response) -> {
            if (GENERAL_ERRORS.contains(status) && content(response).equals(link("Error"))) {
                errors.add(status);
            } else {
                rows.add(List.of(status, content(response), description(response)));
            }
        });
        page.table(rows, "Status", "Body", "Meaning");
        responses.forEach(
                response -> page.table(fields("", jsonSchema(response)), "Response field", "Type", "Description"));
        if (!errors.isEmpty()) {
            page.paragraph("General [errors](errors.md): " + String.join(", ", errors) + ".");
        }
    }

    /** Returns a row for each property. The properties of an unnamed schema follow their parent, as {@code nodes[].name}. */
    private static List<List<String>> fields(String path, JsonNode schema) {
        if (schema.has("items")) {
            return fields(path + "[]", schema.get("items"));
        }
        String prefix = path.isEmpty() ? "" : path + ".";
        List<List<String>> rows = new ArrayList<>();
        List<String> required =
                schema.path("required").valueStream().map(JsonNode::asText).toList();
        schema.path("properties").forEachEntry((name, property) -> {
            rows.add(List.of(
                    code(prefix + name), type(property) + required(required.contains(name)), description(property)));
            rows.addAll(fields(prefix + name, property));
        });
        if (schema.has("additionalProperties")) {
            rows.addAll(fields(prefix + "*", schema.get("additionalProperties")));
        }
        return rows;
    }

    private static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            return link(schema.get("$ref").asText().replace("#/components/schemas/", ""));
        }
        if (schema.has("anyOf")) {
            return schema.get("anyOf")
                    .valueStream()
                    .map(RouteReferenceTest::type)
                    .collect(Collectors.joining(" or "));
        }
        if (schema.has("enum")) {
            return schema.get("enum")
                    .valueStream()
                    .map(value -> value.asText().isEmpty() ? "empty" : code(value.asText()))
                    .collect(Collectors.joining(" or "));
        }
        if (schema.has("items")) {
            return "array of " + type(schema.get("items"));
        }
        if (schema.has("additionalProperties")) {
            return "map of " + type(schema.get("additionalProperties"));
        }
        return schema.path("format").asText(schema.path("type").asText("any value"))
                + (schema.has("maximum") ? ", at most " + schema.get("maximum").asText() : "")
                + (schema.has("default")
                        ? ", default " + code(schema.get("default").asText())
                        : "");
    }

    private static String content(JsonNode body) {
        return body.path("content")
                .propertyStream()
                .map(media -> media.getKey().equals("application/json") ? type(jsonSchema(body)) : code(media.getKey()))
                .collect(Collectors.joining(" or "));
    }

    private static JsonNode jsonSchema(JsonNode body) {
        return body.path("content").path("application/json").path("schema");
    }

    private static String required(boolean isRequired) {
        return isRequired ? ", required" : "";
    }

    private static String description(JsonNode node) {
        return prose(node.path("description").asText());
    }
}
