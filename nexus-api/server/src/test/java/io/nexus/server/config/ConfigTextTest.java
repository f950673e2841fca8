package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.Parsed;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigTextTest {
    private static final String YAML = "clset:\r\n  peer_ttl: 1m30s # Köln\r\n";

    @TempDir
    Path dir;

    private final List<String> errors = new ArrayList<>();

    private Parsed<String> read(String text, String charset) throws IOException {
        return ConfigText.read(Files.write(dir.resolve("nexus.yaml"), text.getBytes(Charset.forName(charset))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void byteOrderMarkSelectsTheEncoding(String charset) throws IOException {
        String text = read((char) 0xfeff + YAML, charset).get();
        assertThat(new ConfigFile("f", text, errors).read().values()).containsExactly(Duration.ofSeconds(90));
        assertThat(errors).isEmpty();
    }

    @Test
    void otherEncodingsAreRefusedWithTheLine() throws IOException {
        assertThat(read(YAML, "windows-1252").problem()).startsWith("line 2 is not UTF-8");
        assertThat(read(YAML, "UTF-16LE").problem()).startsWith("line 1 is not UTF-8");
    }

    @Test
    void sizeAndErrorsAreLimited() throws IOException {
        assertThat(read("#".repeat(256 << 10), "UTF-8").isOk()).isTrue();
        assertThat(read("#".repeat((256 << 10) + 1), "UTF-8").problem()).contains("256 KiB");
        assertThat(new ConfigFile("f", "x: 1\n".repeat(500), errors).read()).isEmpty();
        assertThat(errors).hasSize(101).endsWith("f: further errors are not shown");
    }
}
