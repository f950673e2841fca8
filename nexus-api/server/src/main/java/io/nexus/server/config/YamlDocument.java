package io.nexus.server.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

/** Parses a YAML file into nodes, and collects up to 100 errors about them, each with its line and column. */
public final class YamlDocument {
    private static final int ERRORS_MAX = 100;
    /** Every entry of the RADIUS clients file may refer to shared lists. The parser does not copy them. */
    private static final int ALIASES_MAX = 4_096;

    private final String file;
    private final String text;
    private final List<String> errors;

    /** @param errors the list to which error messages are added */
    public YamlDocument(String file, String text, List<String> errors) {
        this.file = file;
        this.text = text;
        this.errors = errors;
    }

    /** Returns the document, or nothing if the text is empty or is not YAML. */
    public Optional<Node> compose() {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setCodePointLimit(Integer.MAX_VALUE) // whoever reads the file has limited its size
                .setUseMarks(true)
                .setAllowNonScalarKeys(true)
                .setMaxAliasesForCollections(ALIASES_MAX)
                .build();
        try {
            return new Compose(settings).composeString(text).filter(node -> !isNull(node));
        } catch (MarkedYamlEngineException e) {
            String problem = e.getProblem() == null ? e.getContext() : e.getProblem();
            errors.add(position(e.getProblemMark().or(e::getContextMark)) + " not valid YAML: " + explain(problem));
        } catch (YamlEngineException e) {
            errors.add(file + ": not valid YAML: " + e.getMessage());
        } catch (NumberFormatException e) {
            errors.add(file + ": not valid YAML: a number in an escape or a directive is incomplete or too large");
        } catch (StackOverflowError e) { // the parser is recursive and has no limit on the depth
            errors.add(file + ": not valid YAML: lists or sections are nested too deeply");
        }
        return Optional.empty();
    }

    /** Removes the text that the parser repeats, which may be a secret, and adds the remedy for common mistakes. */
    private String explain(String problem) {
        if (problem.equals("but found another document")) {
            return "a file can have only one document; remove this \"---\" or split the file";
        }
        if (text.contains(":\u00A0") && problem.startsWith("mapping values")) {
            return problem + "; the file has a no-break space after a colon, which must be a plain space";
        }
        return problem.replaceFirst("(?s)(undefined alias|undefined tag handle) .*", "$1")
                + (problem.startsWith("expected ',' or ']'") ? "; quote each value that contains [ ] { or }" : "");
    }

    /** Returns the entries of a mapping. An entry with a duplicate or non-scalar key is reported and skipped. */
    public List<NodeTuple> entries(Node node, String path, String expected) {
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

    /**
     * Like {@link #entries}, but also returns the entries of the mappings that the merge key {@code <<} names, unless an earlier one has the
     * same key. The parser's own merging is not used, because it never ends for a mapping that merges itself.
     */
    public List<NodeTuple> mergedEntries(Node node, String path, String expected) {
        Map<String, NodeTuple> entries = new LinkedHashMap<>();
        Set<Node> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Node> mappings = new ArrayDeque<>(List.of(node));
        while (!mappings.isEmpty()) {
            Node mapping = mappings.pop();
            for (NodeTuple entry : visited.add(mapping) ? entries(mapping, path, expected) : List.<NodeTuple>of()) {
                if (!(entry.getKeyNode() instanceof ScalarNode key
                        && key.isPlain()
                        && key.getValue().equals("<<"))) {
                    entries.putIfAbsent(scalar(entry.getKeyNode()), entry);
                } else if (entry.getValueNode() instanceof SequenceNode list) {
                    new ArrayDeque<>(list.getValue()).descendingIterator().forEachRemaining(mappings::push);
                } else {
                    mappings.push(entry.getValueNode());
                }
            }
        }
        return List.copyOf(entries.values());
    }

    public void reportUnknown(Node node, String kind, String path, Set<String> known) {
        String suggestion = SpellingSuggester.suggest(path.substring(path.lastIndexOf('.') + 1), known);
        String hint = suggestion == null
                ? "; expected one of " + String.join(", ", known)
                : "; did you mean " + suggestion + "?";
        error(node, path, "unknown " + kind + hint);
    }

    public void error(Node node, String path, String message) {
        if (errors.size() < ERRORS_MAX) {
            errors.add(position(node.getStartMark()) + (path.isEmpty() ? " " : " " + path + ": ") + message);
        } else if (errors.size() == ERRORS_MAX) {
            errors.add(file + ": further errors are not shown");
        }
    }

    /** Returns the file, line and column at which a node begins. */
    public String position(Node node) {
        return position(node.getStartMark());
    }

    private String position(Optional<Mark> mark) {
        return mark.map(m -> file + ":" + (m.getLine() + 1) + ":" + (m.getColumn() + 1))
                .orElse(file);
    }

    public static String scalar(Node node) {
        return ((ScalarNode) node).getValue();
    }

    static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    public static String describe(Node node) {
        if (node instanceof ScalarNode scalar) {
            String value = ValueKind.quoted(scalar.getValue());
            return scalar.isPlain() ? value : "the string " + value;
        }
        return node instanceof SequenceNode ? "a list" : "a section";
    }
}
