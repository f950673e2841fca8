package io.nexus.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

final class JsonLogTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void anEventIsOneObjectOnOneLine() throws IOException {
        Exception failure = new IllegalStateException("outer", new IOException("inner"));
        LoggingEvent event = new LoggingEvent(
                "", new LoggerContext().getLogger("a.B"), Level.WARN, "Pool {}", failure, new Object[] {"\"ü\"\n"});
        event.setInstant(Instant.parse("2026-01-02T03:04:05Z"));
        event.setThreadName("worker");
        event.addKeyValuePair(new KeyValuePair("level", 3));
        event.addKeyValuePair(new KeyValuePair("data", Path.of("/x")));
        event.addKeyValuePair(new KeyValuePair("leader", null));

        String line = new String(new JsonLineEncoder().encode(event), UTF_8);

        assertThat(line).hasLineCount(1).endsWith("}\n").startsWith("""
                {"time":"2026-01-02T03:04:05.000Z","level":"WARN","logger":"a.B","thread":"worker",\
                "message":"Pool \\"ü\\"\\n","fields":{"level":3,"data":"/x","leader":null},""");
        assertThat(JSON.readTree(line).get("stack_trace").asText())
                .contains("IllegalStateException: outer", "Caused by: java.io.IOException: inner", "JsonLogTest");
    }

    @Test
    void textIsTheDefault() {
        assertThat(LogFormat.of(Map.of())).contains(LogFormat.TEXT);
        assertThat(LogFormat.of(Map.of(LogFormat.VARIABLE, ""))).contains(LogFormat.TEXT);
    }

    @Test
    void aStartupErrorIsJsonToo() throws Exception {
        List<String> lines = serveWithInvalidConfiguration("json");

        assertThat(lines).hasSize(1);
        JsonNode error = JSON.readTree(lines.get(0));
        assertThat(error.get("level").asText()).isEqualTo("ERROR");
        assertThat(error.get("message").asText()).contains("The configuration is invalid", "NEXUS_SEGMENTS");
    }

    @Test
    void anUnknownFormatIsRefused() throws Exception {
        assertThat(serveWithInvalidConfiguration("xml").get(0))
                .contains("NEXUS_LOG_FORMAT must be text or json, but is 'xml'");
    }

    private static List<String> serveWithInvalidConfiguration(String format) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NexusCommand.class.getName(),
                        "serve")
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(Map.of(LogFormat.VARIABLE, format, "NEXUS_SEGMENTS", "many"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(ExitCode.USAGE.code());
        return output.lines().toList();
    }
}
