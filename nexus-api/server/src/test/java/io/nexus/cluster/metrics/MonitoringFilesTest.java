package io.nexus.cluster.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks that the alert rules, their tests, the runbook, the dashboard and the metrics agree. */
final class MonitoringFilesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String RULES = "conf/prometheus/nexus-alerts.yml";
    private static final String DASHBOARD = "conf/grafana/nexus.json";
    private static final String RUNBOOK = "docs/operations/runbook.md";

    @Test
    void everyAlert_linksToItsOwnRunbookEntry() throws IOException {
        List<String> entries = matches("^### (\\w+)\n\n- \\*\\*Meaning:", read(RUNBOOK));

        assertThat(yaml(RULES).findValuesAsText("alert")).isNotEmpty().containsExactlyElementsOf(entries);
        for (JsonNode rule : yaml(RULES).findParents("alert")) {
            assertThat(rule.at("/annotations/runbook_url").asText())
                    .isEqualTo(RUNBOOK + "#" + rule.get("alert").asText().toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void everyAlert_hasAFiringAndASilentCase() throws IOException {
        List<JsonNode> cases = yaml("conf/prometheus/nexus-alerts.test.yml").findParents("alertname");

        for (String alert : yaml(RULES).findValuesAsText("alert")) {
            assertThat(cases.stream()
                            .filter(one -> one.get("alertname").asText().equals(alert))
                            .map(one -> one.get("exp_alerts").size()))
                    .as("expected numbers of %s alerts", alert)
                    .contains(0, 1);
        }
    }

    /** Takes the names from the reference, which {@link MetricNamesTest} keeps equal to the declared metrics. */
    @Test
    void everyMetricInRulesDashboardAndRunbook_isDeclared() throws IOException {
        String reference = read("docs/reference/metrics.md");
        List<String> declared = new ArrayList<>(matches("^\\| `(\\w+)` \\|", reference));
        for (String histogram : matches("^\\| `(\\w+)` \\| histogram ", reference)) {
            declared.addAll(List.of(histogram + "_bucket", histogram + "_sum", histogram + "_count"));
        }

        for (String file : List.of(RULES, DASHBOARD, RUNBOOK)) {
            assertThat(matches("\\b((?:nexus|jvm|process)_\\w+)", read(file)))
                    .as(file)
                    .isNotEmpty()
                    .isSubsetOf(declared);
        }
    }

    @Test
    void dashboard_usesOnlyTheDataSourceVariable_andUniquePanelIds() throws IOException {
        JsonNode dashboard = JSON.readTree(read(DASHBOARD));

        assertThat(dashboard.at("/templating/list/0/name").asText()).isEqualTo("datasource");
        assertThat(dashboard.findValues("datasource"))
                .extracting(source -> source.get("uid").asText())
                .containsOnly("${datasource}");
        assertThat(dashboard.get("panels").findValuesAsText("id")).doesNotHaveDuplicates();
    }

    /** Every node exports every BNG, so a sum or a bare series would count a BNG once for each node. */
    @Test
    void dashboard_showsEveryBngMetric_andMergesTheSeriesOfTheNodes() throws IOException {
        List<String> declared = matches("^\\| `(nexus_bng\\w+)` \\|", read("docs/reference/metrics.md"));
        String dashboard = read(DASHBOARD);

        assertThat(matches("max by \\((?:state|bng, address, source)\\) \\((nexus_bng\\w+)", dashboard))
                .isNotEmpty()
                .containsAll(declared)
                .isEqualTo(matches("(nexus_bng\\w+)", dashboard));
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static JsonNode yaml(String path) throws IOException {
        return JSON.valueToTree(new Load(LoadSettings.builder().build()).loadFromString(read(path)));
    }

    private static String read(String path) throws IOException {
        return Files.readString(Path.of("../..", path));
    }
}
