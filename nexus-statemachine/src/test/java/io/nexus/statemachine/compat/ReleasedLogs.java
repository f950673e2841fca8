package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The command logs in the fixture directory of one release. */
record ReleasedLogs(String commit, List<CommandLog> logs) {
    private static final Path FIXTURES = Path.of("../nexus-cli/src/test/fixtures");

    static List<ReleasedLogs> all() {
        List<ReleasedLogs> releases = new ArrayList<>();
        try (Stream<Path> directories = Files.list(FIXTURES)) {
            for (Path directory :
                    directories.filter(Files::isDirectory).sorted().toList()) {
                List<CommandLog> logs = CommandLog.read(directory.resolve(CommandLogGenerator.FILE));
                releases.add(new ReleasedLogs(directory.getFileName().toString(), logs));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return releases;
    }

    /** Returns the release's highest feature level, to which {@link CatalogueWorkload} raises its cluster. */
    int featureLevel() {
        return logs.stream()
                .filter(log -> log.segment() == 0)
                .flatMap(CommandLog::acceptedCommands)
                .mapToInt(command ->
                        command instanceof Command.RaiseFeatureLevel raise ? raise.level() : FeatureLevel.BASE)
                .max()
                .orElseThrow();
    }

    Stream<Command> acceptedCommands() {
        return logs.stream().flatMap(CommandLog::acceptedCommands);
    }

    @Override
    public String toString() {
        return commit;
    }
}
