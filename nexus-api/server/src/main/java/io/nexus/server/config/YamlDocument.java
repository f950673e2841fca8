package io.nexus.server.config;

import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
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
    /** The limit for a file that a command reads. A node's own files have lower limits. */
    public static final int FILE_BYTES_MAX = 32 << 20;

    private static final int ERRORS_MAX = 100;
    private static final Pattern UNQUOTED_IPV6 = Pattern.compile("::([\\s,\\]}]|$)");

    private final String file;
    private final String text;
    private final List<String> errors;
    private long aliasedCharacters;

    /** @param errors the list to which error messages are added */
    public YamlDocument(String file, String text, List<String> errors) {
        this.file = file;
        this.text = text;
        this.errors = errors;
    }

    /** Reads a file, or standard input for {@code -}. If that fails, it adds an error and returns an empty document. */
    public static YamlDocument read(Path file, List<String> errors) {
        Parsed<String> text;
        try {
            text = ConfigText.read(file.toString().equals("-") ? Path.of("/dev/stdin") : file, FILE_BYTES_MAX);
        } catch (NoSuchFileException e) {
            text = Parsed.bad("does not exist");
        } catch (IOException e) {
            text = Parsed.bad("cannot be read: %s", e);
        }
        if (!text.isOk()) {
            errors.add(file + ": " + text.problem());
        }
        return new YamlDocument(file.toString(), text.isOk() ? text.get() : "", errors);
    }

    /** Returns the only document, or nothing if the text is empty or is not YAML. */
    public Optional<Node> compose() {
        List<Node> documents = composeAll();
        if (documents.size() > 1) {
            error(
                    documents.get(1),
                    "",
                    "this file can have only one document; move the settings after the \"---\" into the first one");
            return Optional.empty();
        }
        return documents.stream().findFirst();
    }

    /** Returns the documents that are not empty, or none if the text is not YAML. */
    public List<Node> composeAll() {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file)
                .setCodePointLimit(Integer.MAX_VALUE) // whoever reads the file has limited its size
                .setUseMarks(true)
                .setAllowNonScalarKeys(true)
                .setMaxAliasesForCollections(Integer.MAX_VALUE) // CheckedYamlParser limits what they repeat
                .build();
        CheckedYamlParser parser = new CheckedYamlParser(settings, text);
        try {
            List<Node> documents = new ArrayList<>();
            new Composer(settings, parser).forEachRemaining(documents::add);
            documents.removeIf(YamlDocument::isNull);
            aliasedCharacters = parser.aliasedCharacters();
            return documents;
        } catch (CheckedYamlParser.RefusedException e) {
            errors.add(position(e.line, e.column) + " " + e.getMessage());
        } catch (MarkedYamlEngineException e) {
            String problem = e.getProblem() == null ? e.getContext() : e.getProblem();
            Optional<Mark> mark = e.getProblemMark().or(e::getContextMark);
            String line = mark.map(Mark::getLine).map(parser::line).orElse("");
            errors.add(position(mark) + " not valid YAML: " + explain(problem, line));
        } catch (YamlEngineException e) {
            errors.add(file + ": not valid YAML: " + e.getMessage());
        } catch (NumberFormatException e) {
            errors.add(file + ": not valid YAML: a number in an escape or a directive is incomplete or too large");
        }
        return List.of();
    }

    /** Returns the length that the composed text would have if each alias were replaced by its value. */
    public long expandedLength() {
        return text.length() + aliasedCharacters;
    }

    /** Removes the text that the parser repeats, which may be a secret, and adds the remedy for common mistakes. */
    private String explain(String problem, String line) {
        if (text.contains(":\u00A0") && problem.startsWith("mapping values")) {
            return problem + "; the file has a no-break space after a colon, which must be a plain space";
        }
        String shown = problem.replaceFirst("(?s)(undefined alias|undefined tag handle) .*", "$1");
        if (UNQUOTED_IPV6.matcher(line).find()) {
            return shown + "; quote a value that ends with a colon, as in \"2001:db8::\"";
        }
        return shown + (problem.startsWith("expected ',' or ']'") ? "; quote each value that contains [ ] { or }" : "");
    }

    /** Returns the entries that are written in a mapping. An entry with a duplicate or non-scalar key is reported and skipped. */
    private List<NodeTuple> ownEntries(Node node, String path, String expected) {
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
                error(tuple.getKeyNode(), full, "duplicate key; combine the two, or remove one");
            } else {
                entries.add(tuple);
            }
        }
        return entries;
    }

    /**
     * Returns the entries of a mapping, and those of the mappings that its merge key {@code <<} names, unless an earlier one has the
     * same key. The parser's own merging is not used, because it would hide a duplicate key.
     */
    public List<NodeTuple> entries(Node node, String path, String expected) {
        Map<String, NodeTuple> entries = new LinkedHashMap<>();

        Deque<Node> mappings = new ArrayDeque<>(List.of(node));
        while (!mappings.isEmpty()) {
            for (NodeTuple entry : ownEntries(mappings.pop(), path, expected)) {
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
        return mark.map(m -> position(m.getLine(), m.getColumn())).orElse(file);
    }

    private String position(int line, int column) {
        return file + ":" + (line + 1) + ":" + (column + 1);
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
