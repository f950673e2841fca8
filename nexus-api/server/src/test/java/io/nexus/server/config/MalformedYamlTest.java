package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Input on which the YAML library fails with something other than its own exception is an ordinary error. */
final class MalformedYamlTest {
    static Stream<Named<String>> files() {
        return Stream.of(
                Named.of("deep nesting", "- ".repeat(100_000)),
                Named.of("escape beyond an int", "a: \"\\UFFFFFFFF\""),
                Named.of("escape beyond Unicode", "a: \"\\U00110000\""),
                Named.of("truncated escape", "a: \"\\x"));
    }

    @ParameterizedTest
    @MethodSource("files")
    void file_isReportedAsInvalid(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("nexus.yaml"), text);

        assertThat(ConfigLoader.load(file, Map.of(), "localhost").errors())
                .singleElement()
                .asString()
                .startsWith(file.toString())
                .contains("not valid YAML");
    }
}
