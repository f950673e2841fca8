package io.nexus.cli.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that pin one release. */
record Fixtures(Path directory) {
    static List<Fixtures> all() throws IOException {
        try (Stream<Path> releases = Files.list(Path.of("src", "test", "fixtures"))) {
            return releases.filter(Files::isDirectory)
                    .sorted()
                    .map(Fixtures::new)
                    .toList();
        }
    }

    Path dataArchive() {
        return directory.resolve("data.zip");
    }

    /** Returns the directory of the backup {@code full} or {@code incremental}. */
    Path backup(String name) {
        return directory.resolve("backups").resolve(name);
    }

    Path export() {
        return directory.resolve("export.jsonl");
    }

    /** Returns the release's answers after it opened {@code data}, {@code full}, {@code incremental} or {@code export}. */
    Path answers(String source) {
        return directory.resolve("answers").resolve(source + ".jsonl");
    }

    Path surface(String name) {
        return directory.resolve("surface").resolve(name + ".txt");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
