package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.server.simulation.PacketScript.Variant;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each {@link PacketScript}. {@code -Dnexus.scripts=TEXT} selects the scripts whose path contains the text. The scripts in
 * the directory {@code withheld} run through the routes of {@code rlm_rest}, and again over UDP.
 */
final class PacketScriptTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/radius-scripts");

    static List<Arguments> scripts() throws IOException {
        List<Arguments> runs = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SCRIPTS)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                Path script = SCRIPTS.relativize(file);
                if (script.toString().contains(System.getProperty("nexus.scripts", ""))) {
                    variantsOf(script).forEach(variant -> runs.add(Arguments.of(script, variant)));
                }
            }
        }
        return runs;
    }

    private static List<Variant> variantsOf(Path script) throws IOException {
        List<Variant> variants = new ArrayList<>(List.of(Variant.DEFAULT));
        if (script.startsWith("withheld")) {
            variants.add(new Variant(FeatureLevel.HIGHEST, "udp"));
        }
        if (Files.readString(SCRIPTS.resolve(script)).contains(ScriptStep.LEVEL_5_MARK)) {
            variants.add(new Variant(FeatureLevel.LEVEL_5, "http"));
        }
        return variants;
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("scripts")
    void script_getsItsExpectedResults(Path script, Variant variant) throws IOException {
        PacketScript.play(script.toString(), Files.readAllLines(SCRIPTS.resolve(script)), variant);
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

        assertThatThrownBy(() -> PacketScript.play("wrong.txt", lines, Variant.DEFAULT))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("wrong.txt:" + lines.size() + ": ")
                .hasMessageContaining(message);
    }
}
