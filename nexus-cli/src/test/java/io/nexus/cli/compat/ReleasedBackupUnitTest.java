package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator may keep a copy of a release's {@code nexus-backup.service}, or a drop-in that sets its variables. */
class ReleasedBackupUnitTest {
    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    void releasedCommand_writesABackup(Fixtures release, @TempDir Path work) throws Exception {
        List<String> unit = Files.readAllLines(release.backupUnit());
        Path backups = Files.createDirectory(work.resolve("backups"));
        Map<String, String> variables = variables(unit);
        variables.put("${BACKUP_DIR}", backups.toString());
        Object[] arguments = values(unit, "ExecStart=/opt/nexus/bin/nexus backup ")
                .flatMap(line -> Stream.of(line.split(" ", -1)))
                .map(word -> variables.getOrDefault(word, word))
                .toArray();

        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            node.caller().requireCommand("nexus backup", arguments);
        }

        assertThat(backups).isDirectoryRecursivelyContaining("glob:**/manifest.json");
    }

    @ParameterizedTest
    @MethodSource(Fixtures.FROM_LEVEL_3)
    void currentUnit_keepsTheVariables(Fixtures release) throws Exception {
        assertThat(variables(Files.readAllLines(release.backupUnit())).keySet())
                .isNotEmpty()
                .isSubsetOf(variables(Files.readAllLines(Path.of("../scripts/nexus-backup.service")))
                        .keySet());
    }

    /** Returns the unit's variables by their references, such as <code>${BACKUP_KEEP}</code>. */
    private static Map<String, String> variables(List<String> unit) {
        Map<String, String> variables = new HashMap<>();
        values(unit, "Environment=")
                .map(line -> line.split("=", 2))
                .forEach(pair -> variables.put("${" + pair[0] + "}", pair[1]));
        return variables;
    }

    private static Stream<String> values(List<String> unit, String prefix) {
        return unit.stream().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length()));
    }
}
