package io.nexus.cli.apply;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.YamlDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** The objects in a set of YAML files, and the errors that have been found in them so far. */
public final class ConfigFiles {
    private static final int FILES_MAX = 10_000;
    private static final long TOTAL_CHARACTERS_MAX = 2L * YamlDocument.FILE_BYTES_MAX;

    private final List<String> errors = new ArrayList<>();
    private final Map<ObjectKind, List<Definition>> definitions = new EnumMap<>(ObjectKind.class);
    private final Set<Definition> poolsBesideReservations = new HashSet<>();
    private long totalCharacters;

    private ConfigFiles() {}

    /**
     * Reads files, and the YAML files below directories. The path {@code -} is standard input.
     *
     * @throws CommandException with one line for each error of syntax or type
     */
    public static ConfigFiles read(List<Path> paths) {
        ConfigFiles config = new ConfigFiles();
        Set<Path> seen = new HashSet<>();
        for (Path path : paths) {
            try {
                for (Path file : Files.isDirectory(path) ? yamlFilesBelow(path) : List.of(path)) {
                    if (seen.add(file.toAbsolutePath().normalize())) {
                        config.readFile(file);
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                config.errors.add(path + ": cannot be read: " + e);
            }
        }
        if (config.errors.isEmpty() && config.definitions.isEmpty()) {
            config.errors.add(paths.get(0) + ": describes nothing; expected pools, groups, isps or reservations"
                    + (Files.isDirectory(paths.get(0)) ? " in files whose names end with .yaml or .yml" : ""));
        }
        config.requireNoErrors();
        return config;
    }

    /** Skips hidden files and directories, such as {@code .github} in a repository and {@code ..data} in a mounted ConfigMap. */
    private static List<Path> yamlFilesBelow(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                directory, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                        return !path.equals(directory) && name(path).startsWith(".")
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                        if (name(path).matches("(?i)[^.].*\\.ya?ml")) {
                            files.add(path);
                        }
                        if (files.size() > FILES_MAX) {
                            throw new CommandException(
                                    ExitCode.USAGE,
                                    directory + ": has more than " + FILES_MAX + " YAML files, which is the limit");
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        Collections.sort(files);
        return files;
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    private void readFile(Path file) {
        YamlDocument yaml = YamlDocument.read(file, errors);
        List<Node> documents = yaml.composeAll();
        totalCharacters += yaml.expandedLength();
        if (totalCharacters > TOTAL_CHARACTERS_MAX) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The files are larger than " + (TOTAL_CHARACTERS_MAX >> 20)
                            + " MiB together. Apply them in several runs.");
        }
        documents.forEach(root -> readSections(yaml, root));
    }

    private void readSections(YamlDocument yaml, Node root) {
        Map<String, ObjectKind> sections = new LinkedHashMap<>();
        Arrays.stream(ObjectKind.values()).forEach(kind -> sections.put(kind.section, kind));
        int earlierPools = of(ObjectKind.POOL).size();
        boolean hasReservations = false;
        for (NodeTuple section : yaml.entries(root, "", "the sections " + String.join(", ", sections.keySet()))) {
            String name = YamlDocument.scalar(section.getKeyNode());
            ObjectKind kind = sections.get(name);
            if (kind == null) {
                yaml.reportUnknown(section.getKeyNode(), "section", name, sections.keySet());
                continue;
            }
            hasReservations |= kind == ObjectKind.RESERVATION;
            List<Definition> ofKind = definitions.computeIfAbsent(kind, absent -> new ArrayList<>());
            Node value = section.getValueNode();
            if (value instanceof SequenceNode list) {
                int index = 0;
                for (Node entry : list.getValue()) {
                    ofKind.add(new Definition(kind, yaml, entry, index++));
                }
            } else if (!Definition.isNull(value)) {
                yaml.error(
                        value,
                        name,
                        "expected a list whose entries begin with \"- \", got " + YamlDocument.describe(value));
            }
        }
        if (hasReservations) {
            List<Definition> pools = of(ObjectKind.POOL);
            poolsBesideReservations.addAll(pools.subList(earlierPools, pools.size()));
        }
    }

    /** Returns whether the YAML document that defines the pool has the section {@code reservations}, even an empty one. */
    boolean isBesideReservations(Definition pool) {
        return poolsBesideReservations.contains(pool);
    }

    List<Definition> of(ObjectKind kind) {
        return definitions.getOrDefault(kind, List.of());
    }

    /** Ends the command if any check has reported an error. Each round of checks relies on the one before it. */
    void requireNoErrors() {
        if (!errors.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, String.join("\n", errors) + "\nNothing was changed.");
        }
    }
}
