package io.nexus.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.crdt.docs.Markdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds <em>printed links</em>: the pages and sections of the manual that the sources, configuration files and scripts name. */
final class PrintedLinks {
    /** A path with an optional anchor, or a quoted heading with its page. */
    private static final Pattern LINK =
            Pattern.compile("(?:([\"'])([A-Z][\\w' -]+)\\1 in )?\\b(docs/[\\w/.-]+\\.(?:md|json)(?:#[\\w-]+)?)");

    /** A module can lie inside another one, as nexus-api/server does. */
    private static final int MODULE_DEPTH = 2;

    private PrintedLinks() {}

    static Set<String> inTree(Path root) throws IOException {
        List<Path> directories = new ArrayList<>(List.of(root.resolve("conf"), root.resolve("scripts")));
        try (Stream<Path> modules = Files.walk(root, MODULE_DEPTH)) {
            modules.filter(module -> Files.exists(module.resolve("pom.xml")))
                    .map(module -> module.resolve("src"))
                    .filter(Files::isDirectory)
                    .forEach(directories::add);
        }
        Set<String> links = new TreeSet<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.startsWith(directory.resolve("test"))) {
                        // Files.readString would reject a binary file.
                        links.addAll(inSource(new String(Files.readAllBytes(file), UTF_8)));
                    }
                }
            }
        }
        return links;
    }

    static List<String> inSource(String source) {
        String joinedLiterals = source.replaceAll("\"\\s+\\+ \"", "").replace("\\\"", "\"");
        return joinedLiterals
                .lines()
                .filter(line -> line.contains("docs/"))
                .flatMap(line -> LINK.matcher(line).results())
                .map(link -> link.group(3) + (link.group(2) == null ? "" : "#" + Markdown.anchor(link.group(2))))
                .toList();
    }
}
