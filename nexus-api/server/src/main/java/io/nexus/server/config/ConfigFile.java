package io.nexus.server.config;

import static io.nexus.server.config.YamlDocument.describe;
import static io.nexus.server.config.YamlDocument.isNull;
import static io.nexus.server.config.YamlDocument.scalar;

import io.nexus.statemachine.model.Parsed;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Parses a YAML configuration file, which consists of sections with keys.
 */
final class ConfigFile {
    private final YamlDocument yaml;
    private final Map<ConfigKey, Object> values = new EnumMap<>(ConfigKey.class);

    /**
     * @param errors the list to which error messages are added
     */
    ConfigFile(String file, String text, List<String> errors) {
        this.yaml = new YamlDocument(file, text, errors);
    }

    /** Returns the values that the file sets, without those that have an error. */
    Map<ConfigKey, Object> read() {
        yaml.compose().ifPresent(this::readSections);
        return values;
    }

    private void readSections(Node root) {
        Set<String> known = new LinkedHashSet<>();
        Stream.of(ConfigKey.values()).forEach(key -> known.add(key.section()));
        for (NodeTuple tuple : yaml.entries(root, "", "the file to hold sections like \"cluster:\"")) {
            String section = scalar(tuple.getKeyNode());
            if (!known.contains(section)) {
                yaml.reportUnknown(tuple.getKeyNode(), "section", section, known);
            } else if (!isNull(tuple.getValueNode())) {
                readKeys(section, tuple.getValueNode());
            }
        }
    }

    private void readKeys(String section, Node node) {
        Set<String> known = new LinkedHashSet<>();
        Stream.of(ConfigKey.values())
                .filter(key -> key.section().equals(section))
                .forEach(key -> known.add(key.leaf()));
        for (NodeTuple tuple : yaml.entries(node, section, "a section with keys below it")) {
            String path = section + "." + scalar(tuple.getKeyNode());
            Optional<ConfigKey> key = Stream.of(ConfigKey.values())
                    .filter(k -> k.path().equals(path))
                    .findFirst();
            if (key.isEmpty()) {
                yaml.reportUnknown(tuple.getKeyNode(), "key", path, known);
            } else if (!isNull(tuple.getValueNode())) {
                readValue(key.get(), tuple.getValueNode());
            }
        }
    }

    private void readValue(ConfigKey key, Node node) {
        Object value = key.kind().list() ? readList(key, node) : readScalar(key, node);
        if (value != null) {
            values.put(key, value);
        }
    }

    private @Nullable Object readList(ConfigKey key, Node node) {
        if (!(node instanceof SequenceNode sequence)) {
            yaml.error(node, key.path(), "expected a list, got " + describe(node));
            return null;
        }
        List<Object> elements = new ArrayList<>();
        boolean allValid = true;
        for (Node element : sequence.getValue()) {
            Object value = readScalar(key, element);
            allValid &= value != null;
            if (value != null) {
                elements.add(value);
            }
        }
        return allValid ? List.copyOf(elements) : null;
    }

    private @Nullable Object readScalar(ConfigKey key, Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            yaml.error(node, key.path(), "expected a " + key.kind().description() + ", got " + describe(node));
            return null;
        }
        if (key.kind().requiresNumber(scalar.getValue()) && !scalar.getTag().equals(Tag.INT)) {
            yaml.error(node, key.path(), "expected a " + key.kind().description() + ", got " + describe(node));
            return null;
        }
        Parsed<Object> parsed = key.kind().read().apply(scalar.getValue());
        if (parsed.problem() != null) {
            yaml.error(node, key.path(), parsed.problem());
        }
        return parsed.value();
    }
}
