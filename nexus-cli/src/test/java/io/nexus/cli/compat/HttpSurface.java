package io.nexus.cli.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Describes the routes, parameters, statuses and JSON fields in a node's OpenAPI document. */
final class HttpSurface {
    private final Surface surface = new Surface();
    private final JsonNode document;
    private final Set<String> described = new HashSet<>();

    private HttpSurface(JsonNode document) {
        this.document = document;
    }

    static Surface of(String openApi) throws IOException {
        HttpSurface http = new HttpSurface(new ObjectMapper().readTree(openApi));
        for (Map.Entry<String, JsonNode> path : http.document.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                http.addRoute(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
            }
        }
        return http.surface;
    }

    private void addRoute(String route, JsonNode operation) {
        surface.add(route);
        for (JsonNode parameter : operation.path("parameters")) {
            String name =
                    parameter.get("in").asText() + " " + parameter.get("name").asText();
            addSchema(route + " " + name, parameter.get("schema"), true);
            if (parameter.path("required").asBoolean()) {
                surface.require(route, name);
            }
        }
        JsonNode body = operation.path("requestBody");
        addContent(route + " body", body, true);
        if (body.path("required").asBoolean()) {
            surface.require(route, "a body");
        }
        for (Map.Entry<String, JsonNode> response : operation.get("responses").properties()) {
            if (response.getValue().has("content")) {
                addContent(route + " " + response.getKey(), response.getValue(), false);
            } else {
                surface.add(route + " " + response.getKey());
            }
        }
    }

    private void addContent(String path, JsonNode message, boolean isRequest) {
        for (Map.Entry<String, JsonNode> media : message.path("content").properties()) {
            addSchema(path + " " + media.getKey(), media.getValue().get("schema"), isRequest);
        }
    }

    private void addSchema(String path, JsonNode schema, boolean isRequest) {
        if (schema.has("$ref")) {
            String reference = schema.get("$ref").asText();
            String name = reference.substring(reference.lastIndexOf('/') + 1);
            surface.add(path + ": " + name);
            String root = (isRequest ? "request " : "response ") + name;
            if (described.add(root)) {
                addSchema(root, document.at(reference.substring(1)), isRequest);
            }
            return;
        }
        surface.add((path + ": " + schema.path("type").asText("any") + " "
                        + schema.path("format").asText())
                .strip());
        schema.path("enum").forEach(value -> surface.add(path + " value " + value.asText()));
        schema.path("anyOf").forEach(choice -> addSchema(path, choice, isRequest));
        schema.path("properties")
                .properties()
                .forEach(field -> addSchema(path + "." + field.getKey(), field.getValue(), isRequest));
        if (schema.has("items")) {
            addSchema(path + "[]", schema.get("items"), isRequest);
        }
        if (schema.path("additionalProperties").isObject()) {
            addSchema(path + ".*", schema.get("additionalProperties"), isRequest);
        }
        if (isRequest && schema.has("properties")) {
            surface.add(path);
        }
        for (JsonNode field : schema.path("required")) {
            if (isRequest) {
                surface.require(path, field.asText());
            } else {
                surface.add(path + " always has " + field.asText());
            }
        }
    }
}
