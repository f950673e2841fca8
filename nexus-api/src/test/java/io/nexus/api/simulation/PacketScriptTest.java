package io.nexus.api.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each {@link PacketScript}. Those in {@code level3} assert faults of that closed feature level, and run only there. Those in
 * {@code tables} run only at the highest level. All others run at both, and at level 4 if they state a result for it.
 * {@code -Dnexus.scripts=TEXT} selects the scripts whose path contains the text.
 */
final class PacketScriptTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/radius-scripts");

    static List<Arguments> scripts() throws IOException {
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            return files.filter(Files::isRegularFile)
                    .map(SCRIPTS::relativize)
                    .filter(script -> script.toString().contains(System.getProperty("nexus.scripts", "")))
                    .sorted()
                    .flatMap(script -> levelsOf(script).map(level -> Arguments.of(script, level)))
                    .toList();
        }
    }

    private static Stream<Integer> levelsOf(Path script) {
        if (script.startsWith("level3")) {
            return Stream.of(FeatureLevel.LEVEL_3);
        }
        if (script.startsWith("tables")) {
            return Stream.of(FeatureLevel.HIGHEST);
        }
        try {
            return Files.readString(SCRIPTS.resolve(script)).contains(PacketScript.UP_TO_LEVEL_4)
                    ? Stream.of(FeatureLevel.LEVEL_3, FeatureLevel.LEVEL_4, FeatureLevel.HIGHEST)
                    : Stream.of(FeatureLevel.LEVEL_3, FeatureLevel.HIGHEST);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest(name = "{0} at level {1}")
    @MethodSource("scripts")
    void script_getsItsExpectedResults(Path script, int level) throws IOException {
        PacketScript.play(script.toString(), Files.readAllLines(SCRIPTS.resolve(script)), level);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            login a => 10.0.0.3                 | expected 10.0.0.3, but got 10.0.0.2
            wait 1 => ok                        | expected ok, but got no result
            login a                             | the script expects nothing
            dial a                              | unknown step dial
            login b                             | unknown session b
            login a twice                       | unknown word twice
            login a max=1                       | unknown key max
            login a NAS-Prot=1                  | NAS-Prot
            login a node=n4                     | unknown node n4
            start a class=own                   | class=own needs an accepted login
            start a => ok; command v4 fails     | a planned fault has hit no command
            """)
    void wrongScript_failsWithFileAndLine(String steps, String message) {
        List<String> lines = List.of(("pool v4 10.0.0.0/29; isp v4; session a; " + steps).split(";", -1));

        assertThatThrownBy(() -> PacketScript.play("wrong.txt", lines, FeatureLevel.HIGHEST))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("wrong.txt:" + lines.size() + ": ")
                .hasMessageContaining(message);
    }
}
