package io.nexus.cli.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportJsonTest {
    private final BenchReport report = SampleReport.full();

    @Test
    void schema_describesEveryField() throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode schema = json.readTree(Files.readString(Path.of("../docs/bench-report.schema.json")));
        assertDescribes(schema, json.readTree(ReportJson.write(report)), "report");
    }

    private static void assertDescribes(JsonNode schema, JsonNode value, String path) {
        String type = value.getNodeType().name().toLowerCase(Locale.ROOT);
        assertThat(schema.get("type").asText()).as(path).isIn(type, value.isIntegralNumber() ? "integer" : type);
        if (value.isArray()) {
            assertDescribes(schema.get("items"), value.get(0), path + "[]");
        } else if (schema.has("properties")) {
            JsonNode properties = schema.get("properties");
            assertThat(value.propertyStream().map(Map.Entry::getKey))
                    .as(path)
                    .hasSameElementsAs(
                            properties.propertyStream().map(Map.Entry::getKey).toList());
            value.forEachEntry((name, field) -> assertDescribes(properties.get(name), field, path + "." + name));
        }
    }

    @Test
    void json_isReadableAndHasTheFigures() throws IOException {
        JsonNode json = new ObjectMapper().readTree(ReportJson.write(report));
        assertThat(json.at("/schema").asText()).isEqualTo(ReportJson.SCHEMA);
        assertThat(json.at("/workload").asText()).isEqualTo("allocate");
        assertThat(json.at("/phases/0/succeeded").asLong()).isEqualTo(20);
        assertThat(json.at("/phases/0/loop").asText()).isEqualTo("closed");
        assertThat(json.at("/phases/0/calls/0/latency_ms/p99").isNumber()).isTrue();
        assertThat(json.at("/phases/0/calls/0/latency_ms/p99.99").isNumber()).isTrue();
        assertThat(json.at("/phases/0/failures/NO_LEADER").asLong()).isEqualTo(5);
        assertThat(json.at("/verified/violations").asLong()).isEqualTo(1);
        assertThat(json.at("/visibility/0/node").asText()).isEqualTo("n2");
    }

    @Test
    void text_saysWhatWasViolated() {
        StringWriter text = new StringWriter();
        ReportText.print(report, new PrintWriter(text), new Colors(false));
        assertThat(text.toString())
                .contains("verified 1 response, 1 violation", "twice", "NO_LEADER", "all back", "n2");
    }

    @Test
    void html_standsAlone() {
        String page = ReportHtml.write(report);
        assertThat(page).startsWith("<!doctype html>").contains("<svg", "polyline", "1 violation<", "&lt;b&gt;");
        assertThat(page).doesNotContain("http://", "https://", "src=", "<script", "<link", "@import", "<b>", "NaN");
    }

    @Test
    void chart_roundsItsAxisUp() {
        assertThat(SvgChart.roundUpForAxis(1)).isEqualTo(1);
        assertThat(SvgChart.roundUpForAxis(1.01)).isEqualTo(2);
        assertThat(SvgChart.roundUpForAxis(73)).isEqualTo(80);
        assertThat(SvgChart.roundUpForAxis(0.0021)).isCloseTo(0.004, org.assertj.core.data.Offset.offset(1e-9));
        assertThat(SvgChart.roundUpForAxis(95_000)).isEqualTo(100_000);
    }
}
