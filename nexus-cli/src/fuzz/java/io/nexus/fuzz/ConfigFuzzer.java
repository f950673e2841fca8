package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.server.config.ConfigKey;
import io.nexus.server.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The YAML configuration: loading never throws, and gives either a configuration or errors. */
final class ConfigFuzzer {
    private static final Path FILE = Inputs.scratchFile(".yaml");

    static Stream<byte[]> seeds() throws IOException {
        Stream<byte[]> eachKey = Stream.of(ConfigKey.values())
                .flatMap(key -> Inputs.of(
                        key.path().replace(".", ":\n  ") + ": " + key.defaultText(),
                        key.path().replace(".", ": {") + ": [\"a:1\"]}"));
        return Stream.concat(
                eachKey,
                Inputs.of(
                        "a: &a [*a]\n? [b]\n: !!int \"\\x41\\U00000041\"\n<<: *a",
                        "%YAML 1.2\n---\nb: |2\n  c",
                        "[".repeat(4_000)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        Files.write(FILE, input);
        ConfigLoader.Loaded loaded = ConfigLoader.load(FILE, Map.of(), "localhost");
        assertThat(loaded.config() != null).isEqualTo(loaded.errors().isEmpty());
    }
}
