package io.nexus.cli.compat;

import io.nexus.cli.system.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that pin one release. */
record Fixtures(Path directory) {
    static List<Fixtures> all() {
        return Release.all().stream().map(Fixtures::of).toList();
    }

    static Fixtures of(Release release) {
        return new Fixtures(Path.of("src", "test", "fixtures", release.commit()));
    }

    Path dataArchive() {
        return directory.resolve("data.zip");
    }

    /** Returns the directory of the backup {@code full} or {@code incremental}. */
    Path backup(String name) {
        return directory.resolve("backups").resolve(name);
    }

    /** Returns the packed {@link SecurityFiles}, which the first release does not have. */
    Path securityArchive() {
        return directory.resolve("security.zip");
    }

    Path unit() {
        return directory.resolve("nexus.service");
    }

    Path export() {
        return directory.resolve("export.jsonl");
    }

    /** Returns the release's answers after it opened {@code data}, {@code full}, {@code incremental} or {@code export}. */
    Path answers(String source) {
        return directory.resolve("answers").resolve(source + ".jsonl");
    }

    /** Returns the names of the surfaces that the release has. */
    List<String> surfaces() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("surface"))) {
            return files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    Path surface(String name) {
        return directory.resolve("surface").resolve(name + ".txt");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
