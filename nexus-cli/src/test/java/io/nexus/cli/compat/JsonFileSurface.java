package io.nexus.cli.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;

/** Describes the field names of a JSON file. Jackson derives them from Java names, so a rename would change them. */
final class JsonFileSurface {
    private JsonFileSurface() {}

    static Surface of(Path file) throws IOException {
        Surface surface = new Surface();
        addFields(surface, "", new ObjectMapper().readTree(file.toFile()));
        return surface;
    }

    private static void addFields(Surface surface, String path, JsonNode node) {
        if (node.isArray()) {
            node.forEach(element -> addFields(surface, path + "[]", element));
        }
        node.properties().forEach(field -> {
            surface.add(path + "." + field.getKey());
            addFields(surface, path + "." + field.getKey(), field.getValue());
        });
    }
}
