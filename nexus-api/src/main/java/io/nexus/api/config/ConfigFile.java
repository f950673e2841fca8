package io.nexus.api.config;

import io.nexus.statemachine.model.Parsed;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Parses a YAML configuration file, which consists of sections with keys. It reports up to 100 errors in one pass, each with
 * its line and column.
 */
final class ConfigFile {
    private static final int ERRORS_MAX = 100;

    private final String file;
    private final String text;
    private final List<String> errors;
    private final Map<ConfigKey, Object> values = new EnumMap<>(ConfigKey.class);

    /**
     * @param errors the list to which error messages are added
     */
    ConfigFile(String file, String text, List<String> errors) {
        this.file = file;
        this.text = text;
        this.errors = errors;
    }

    /** Returns the values that the file sets, without those that have an error. */
    Map<ConfigKey, Object> read() {
        compose().filter(node -> !isNull(node)).ifPresent(this::readSections);
        return values;
    }

    /** Returns the document, or nothing if the text is empty or is not YAML. */
    private Optional<Node> compose() {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setUseMarks(true)
                .setAllowNonScalarKeys(true)
                .build();
        try {
            return new Compose(settings).composeString(text);
        } catch (MarkedYamlEngineException e) {
            String problem = e.getProblem() == null ? e.getContext() : e.getProblem();
            errors.add(position(e.getProblemMark().or(e::getContextMark)) + " not valid YAML: " + problem);
        } catch (YamlEngineException e) {
            errors.add(file + ": not valid YAML: " + e.getMessage());
        } catch (NumberFormatException e) {
            errors.add(file + ": not valid YAML: a number in an escape or a directive is incomplete or too large");
        } catch (StackOverflowError e) { // the parser is recursive and has no limit on the depth
            errors.add(file + ": not valid YAML: lists or sections are nested too deeply");
        }
        return Optional.empty();
    }

    private void readSections(Node root) {
        Set<String> known = new LinkedHashSet<>();
        Stream.of(ConfigKey.values()).forEach(key -> known.add(key.section()));
        for (NodeTuple tuple : entries(root, "", "the file to hold sections like \"cluster:\"")) {
            String section = scalar(tuple.getKeyNode());
            if (!known.contains(section)) {
                reportUnknown(tuple.getKeyNode(), "section", section, known);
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
        for (NodeTuple tuple : entries(node, section, "a section with keys below it")) {
            String path = section + "." + scalar(tuple.getKeyNode());
            Optional<ConfigKey> key = Stream.of(ConfigKey.values())
                    .filter(k -> k.path().equals(path))
                    .findFirst();
            if (key.isEmpty()) {
                reportUnknown(tuple.getKeyNode(), "key", path, known);
            } else if (!isNull(tuple.getValueNode())) {
                readValue(key.get(), tuple.getValueNode());
            }
        }
    }

    /** Returns the entries of a mapping. An entry with a duplicate or non-scalar key is reported and skipped. */
    private List<NodeTuple> entries(Node node, String path, String expected) {
        if (!(node instanceof MappingNode mapping)) {
            error(node, path, "expected " + expected + ", got " + describe(node));
            return List.of();
        }
        Set<String> seen = new HashSet<>();
        List<NodeTuple> entries = new ArrayList<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String name = tuple.getKeyNode() instanceof ScalarNode ? scalar(tuple.getKeyNode()) : null;
            String full = path.isEmpty() || name == null ? String.valueOf(name) : path + "." + name;
            if (name == null) {
                error(tuple.getKeyNode(), path, "expected a name as key, got " + describe(tuple.getKeyNode()));
            } else if (!seen.add(name)) {
                error(tuple.getKeyNode(), full, "duplicate key; remove one of the two");
            } else {
                entries.add(tuple);
            }
        }
        return entries;
    }

    private void readValue(ConfigKey key, Node node) {
        Object value = key.kind().list() ? readList(key, node) : readScalar(key, node);
        if (value != null) {
            values.put(key, value);
        }
    }

    private @Nullable Object readList(ConfigKey key, Node node) {
        if (!(node instanceof SequenceNode sequence)) {
            error(node, key.path(), "expected a list, got " + describe(node));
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
            error(node, key.path(), "expected a " + key.kind().description() + ", got " + describe(node));
            return null;
        }
        if (key.kind().requiresNumber(scalar.getValue()) && !scalar.getTag().equals(Tag.INT)) {
            error(node, key.path(), "expected a " + key.kind().description() + ", got " + describe(node));
            return null;
        }
        Parsed<Object> parsed = key.kind().read().apply(scalar.getValue());
        if (parsed.problem() != null) {
            error(node, key.path(), parsed.problem());
        }
        return parsed.value();
    }

    private void reportUnknown(Node node, String kind, String path, Set<String> known) {
        String suggestion = SpellingSuggester.suggest(path.substring(path.indexOf('.') + 1), known);
        String hint = suggestion == null
                ? "; expected one of " + String.join(", ", known)
                : "; did you mean " + suggestion + "?";
        error(node, path, "unknown " + kind + hint);
    }

    private void error(Node node, String path, String message) {
        if (errors.size() < ERRORS_MAX) {
            errors.add(position(node.getStartMark()) + (path.isEmpty() ? " " : " " + path + ": ") + message);
        } else if (errors.size() == ERRORS_MAX) {
            errors.add(file + ": further errors are not shown");
        }
    }

    private String position(Optional<Mark> mark) {
        return mark.map(m -> file + ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1))
                .orElse(file);
    }

    private static String scalar(Node node) {
        return ((ScalarNode) node).getValue();
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private static String describe(Node node) {
        if (node instanceof ScalarNode scalar) {
            String value = ValueKind.quoted(scalar.getValue());
            return scalar.isPlain() ? value : "the string " + value;
        }
        return node instanceof SequenceNode ? "a list" : "a section";
    }
}
