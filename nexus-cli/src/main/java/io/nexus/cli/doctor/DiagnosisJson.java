package io.nexus.cli.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.cli.doctor.NodeSurvey.ClockOffset;
import io.nexus.server.mapping.ProtoJson;

/** Converts a diagnosis to the JSON that {@code docs/reference/cli.md} describes. */
public final class DiagnosisJson {
    private DiagnosisJson() {}

    public static ObjectNode of(Diagnosis diagnosis) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("failures", diagnosis.count(Severity.FAILURE)).put("warnings", diagnosis.count(Severity.WARNING));
        FaultTolerance tolerance = FaultTolerance.of(diagnosis.survey());
        if (tolerance == null) {
            json.putNull("outlasts");
        } else {
            json.putObject("outlasts").put("nodes", tolerance.nodes()).put("action", tolerance.advice());
        }
        ArrayNode findings = json.putArray("findings");
        for (Finding finding : diagnosis.findings()) {
            ObjectNode item = findings.addObject()
                    .put("severity", DiagnosisText.name(finding.severity()))
                    .put("check", DiagnosisText.name(finding.check()))
                    .put("problem", finding.problem())
                    .put("action", finding.action());
            finding.nodes().forEach(item.putArray("nodes")::add);
        }
        ArrayNode nodes = json.putArray("nodes");
        diagnosis.survey().nodes().forEach(node -> addNode(nodes.addObject(), diagnosis.survey(), node));
        return json;
    }

    private static void addNode(ObjectNode json, Survey survey, NodeSurvey node) {
        StatusResponse status = node.status();
        NodeReport report = node.report();
        ClockOffset clock = node.clock();
        json.put("name", node.name())
                .put("node_id", node.id())
                .put("state", DiagnosisText.state(survey, node))
                .put("cluster_id", status == null ? null : status.getClusterId())
                .put("version", status == null ? null : status.getVersion())
                .put("clock_offset_ms", clock == null ? null : Long.valueOf(clock.millis()))
                .put("clock_error_ms", clock == null ? null : Long.valueOf(clock.errorMillis()));
        ArrayNode ports = json.putArray("ports");
        node.ports().forEach(probe -> ports.add(ProtoJson.of(probe)));
        json.set("report", report == null ? json.nullNode() : ProtoJson.of(report));
    }
}
