package io.nexus.server.transport.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Converts the {@code openapi.yaml} resource to the JSON document that a node serves. */
public final class OpenApiDocument {
    public static final String RESOURCE = "/io/nexus/server/http/openapi.yaml";

    private OpenApiDocument() {}

    /**
     * Returns the document with the given {@code info.version}. Shared parameters and responses are inlined, so a client
     * that reads an operation has to resolve only schema references.
     */
    public static ObjectNode load(String version) {
        ObjectNode document = parseResource();
        document.withObjectProperty("info").put("version", version);
        for (JsonNode path : document.required("paths")) {
            for (JsonNode operation : path) {
                operation.path("parameters").forEach(parameter -> inline(document, (ObjectNode) parameter));
                operation.path("responses").forEach(response -> inline(document, (ObjectNode) response));
            }
        }
        document.withObjectProperty("components").remove(List.of("parameters", "responses"));
        return document;
    }

    /** Replaces a reference with its target. A description next to the reference overrides that of the target. */
    private static void inline(JsonNode document, ObjectNode node) {
        JsonNode reference = node.remove("$ref");
        if (reference != null) {
            JsonNode target = document.requiredAt(reference.asText().substring("#".length()));
            target.properties().forEach(field -> node.putIfAbsent(field.getKey(), field.getValue()));
        }
    }

    private static ObjectNode parseResource() {
        try (InputStream in = Objects.requireNonNull(OpenApiDocument.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            return new ObjectMapper()
                    .valueToTree(new Load(LoadSettings.builder().build()).loadFromInputStream(in));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + RESOURCE + " from the class path.", e);
        }
    }
}
