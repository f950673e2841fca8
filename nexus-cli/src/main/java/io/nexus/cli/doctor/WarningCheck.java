package io.nexus.cli.doctor;

import io.nexus.cli.doctor.Finding.Check;
import io.nexus.cli.doctor.Finding.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Quotes the nodes' own warnings. Those are free text, so this class recognizes some by a phrase, to file them under
 * their check and to omit those that repeat another finding. Any other warning is quoted under {@link Check#WARNINGS}.
 */
final class WarningCheck {
    private static final Topic OTHER = new Topic("", Check.WARNINGS, Severity.WARNING, "");
    private static final List<Topic> TOPICS = List.of(
            new Topic("have no majority", Check.QUORUM, Severity.FAILURE, "no quorum"),
            new Topic("^node \\S+ does not answer", Check.NODES, Severity.WARNING, "is down"),
            new Topic("median of the cluster's clocks", Check.CLOCKS, Severity.WARNING, "The clock of"),
            new Topic("upgrade is not finalized", Check.VERSIONS, Severity.WARNING, "not finalized"),
            new Topic("TLS handshake failed", Check.PORTS, Severity.WARNING, "TLS handshake failed"),
            new Topic("^In .* expire[sd] at ", Check.CERTIFICATES, Severity.WARNING, " expire"),
            new Topic("certificate|CRL|TLS files", Check.CERTIFICATES, Severity.WARNING, ""),
            new Topic("security\\.(md|auth|client_tls|peer_tls)", Check.SECURITY, Severity.WARNING, ""));

    private WarningCheck() {}

    /**
     * A kind of warning.
     *
     * @param repeats a phrase of the findings that make such a warning redundant; empty if none does
     */
    private record Topic(Predicate<String> matches, Check check, Severity severity, String repeats) {
        Topic(String regex, Check check, Severity severity, String repeats) {
            this(Pattern.compile(regex).asPredicate(), check, severity, repeats);
        }

        boolean isCoveredBy(Finding finding, NodeSurvey node) {
            boolean isAboutOneNode = check == Check.CLOCKS || check == Check.CERTIFICATES;
            return !repeats.isEmpty()
                    && finding.check() == check
                    && finding.problem().contains(repeats)
                    && (!isAboutOneNode || finding.nodes().contains(node.name()));
        }
    }

    static List<Finding> findings(Survey survey, List<Finding> others) {
        List<Finding> findings = new ArrayList<>();
        Phrases.namesBy(
                        survey.responding(),
                        node -> node.requireStatus().getWarningsList().stream()
                                .filter(warning -> others.stream()
                                        .noneMatch(other -> topic(warning).isCoveredBy(other, node))))
                .forEach((warning, names) -> findings.add(new Finding(
                        topic(warning).severity(),
                        topic(warning).check(),
                        names,
                        "Reported by " + Phrases.list(names) + ": " + Phrases.sentence(warning),
                        "")));
        return findings;
    }

    private static Topic topic(String warning) {
        return TOPICS.stream()
                .filter(topic -> topic.matches().test(warning))
                .findFirst()
                .orElse(OTHER);
    }
}
