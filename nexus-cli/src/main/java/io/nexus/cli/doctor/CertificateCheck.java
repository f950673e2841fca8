package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.CERTIFICATES;

import io.nexus.api.v1.CertificateSummary;
import io.nexus.api.v1.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that the nodes agree on CAs and CRLs. Each node warns of its own expiring certificates. The handshakes of
 * {@link PortCheck} verify names and chains.
 */
final class CertificateCheck {
    private static final int FINGERPRINT_LENGTH = 8;

    private CertificateCheck() {}

    static List<Finding> findings(Survey survey) {
        List<NodeSurvey> nodes = survey.reporting().stream()
                .filter(node -> node.requireReport().getCertificatesCount() > 0)
                .toList();
        List<Finding> findings = new ArrayList<>();

        Map<String, List<String>> authorities = fingerprints(nodes, report -> authorities(report, "ca"));
        Map<String, List<String>> clientAuthorities = fingerprints(nodes, report -> authorities(report, "client_ca"));
        addDisagreement(findings, "CAs in security.tls_ca", authorities);
        if (!clientAuthorities.equals(authorities)) {
            addDisagreement(findings, "CAs in security.client_ca", clientAuthorities);
        }
        addDisagreement(
                findings,
                "CRLs in security.tls_crl",
                fingerprints(nodes, report -> report.getCrlSha256List().stream()));
        return findings;
    }

    private static Stream<String> authorities(NodeReport report, String usage) {
        return report.getCertificatesList().stream()
                .filter(certificate -> certificate.getUsage().equals(usage))
                .map(CertificateSummary::getSha256);
    }

    private static Map<String, List<String>> fingerprints(
            List<NodeSurvey> nodes, Function<NodeReport, Stream<String>> hashes) {
        return Phrases.namesBy(
                nodes,
                node -> Stream.of(hashes.apply(node.requireReport())
                        .map(hash -> hash.substring(0, Math.min(hash.length(), FINGERPRINT_LENGTH)))
                        .distinct()
                        .sorted()
                        .reduce((first, second) -> first + "+" + second)
                        .orElse("none")));
    }

    private static void addDisagreement(List<Finding> findings, String subject, Map<String, List<String>> values) {
        if (values.size() > 1) {
            findings.add(Finding.warning(
                    CERTIFICATES,
                    Phrases.outliers(values),
                    "The " + subject + " differ, by SHA-256 fingerprint: " + Phrases.distribution(values) + ".",
                    "Copy the current file to every node."));
        }
    }
}
