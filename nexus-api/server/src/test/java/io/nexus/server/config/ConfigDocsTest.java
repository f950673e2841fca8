package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.docs.DocFile;
import io.nexus.server.config.ConfigLoader.Loaded;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConfigDocsTest {
    private static final int SAMPLE_WIDTH = 100;
    private static final int PAGE_WIDTH = 140;

    @Test
    void configurationReference_isTheKeys() {
        StringBuilder out = new StringBuilder("\n");
        String section = "";
        for (ConfigKey key : ConfigKey.values()) {
            if (!key.section().equals(section)) {
                section = key.section();
                out.append("## Section `").append(section).append("`\n\n");
            }
            out.append(entry(key));
        }
        DocFile.holdsPart("docs/reference/configuration.md", out.toString());
    }

    @Test
    void sampleFile_hasEveryKeyWithItsDefault() {
        StringBuilder out = new StringBuilder(
                "# All Nexus configuration keys with their defaults. See docs/reference/configuration.md.\n");
        String section = "";
        for (ConfigKey key : ConfigKey.values()) {
            if (!key.section().equals(section)) {
                section = key.section();
                out.append('\n').append(section).append(":\n");
            }
            String comment = key.help() + " (" + key.kind().description() + "; " + key.env() + ")";
            out.append(wrapped(comment, "  # ", SAMPLE_WIDTH));
            out.append("  ").append(key.leaf()).append(": ").append(yaml(key)).append('\n');
        }
        DocFile.holdsWhole("conf/nexus.yaml", out.toString());
    }

    @Test
    void sampleFile_isTheDefaults() {
        Loaded sample = read(Path.of("../../conf/nexus.yaml"), Map.of());
        assertThat(sample.errors()).isEmpty();
        assertThat(sample.config()).isEqualTo(read(null, Map.of()).config());
    }

    /** Each key has a heading, so that other pages can link to it and the site's search finds it. */
    private static String entry(ConfigKey key) {
        String defaultValue = key.defaultText().isEmpty() ? "empty" : "`" + key.defaultText() + "`";
        return """
                ### `%s`

                %s
                Default: %s. Variable: `%s`. Value: %s.

                """.formatted(
                        key.path(),
                        wrapped(key.help(), "", PAGE_WIDTH),
                        defaultValue,
                        key.env(),
                        key.kind().description());
    }

    private static String yaml(ConfigKey key) {
        if (key.kind().list()) {
            return "[" + key.defaultText() + "]";
        }
        return key.defaultText().isEmpty() ? "\"\"" : key.defaultText();
    }

    private static String wrapped(String text, String linePrefix, int width) {
        StringBuilder out = new StringBuilder();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ")) {
            if (line.length() + word.length() >= width) {
                out.append(line).append('\n');
                line.setLength(0);
            }
            line.append(line.isEmpty() ? linePrefix : " ").append(word);
        }
        return out.append(line).append('\n').toString();
    }

    private static Loaded read(@Nullable Path file, Map<String, String> environment) {
        return ConfigLoader.load(file, environment, "box");
    }
}
