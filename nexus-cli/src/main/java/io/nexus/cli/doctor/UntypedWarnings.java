package io.nexus.cli.doctor;

import io.nexus.api.common.Warning.Kind;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Classifies the warnings of a node that sends only text. The patterns match the wording of version 0.1.0.
 */
final class UntypedWarnings {
    /** The first match wins. */
    private static final List<Rule> RULES = List.of(
            new Rule(Pattern.compile("have no majority"), Kind.NO_MAJORITY),
            new Rule(Pattern.compile("^node \\S+ does not answer"), Kind.NODE_UNREACHABLE),
            new Rule(Pattern.compile("median of the cluster's clocks"), Kind.CLOCK_OFFSET),
            new Rule(Pattern.compile("upgrade is not finalized"), Kind.UPGRADE_NOT_FINALIZED),
            new Rule(Pattern.compile("TLS handshake failed"), Kind.PEER_TLS_FAILED),
            new Rule(Pattern.compile("^In .* expire[sd] at "), Kind.CERTIFICATE_EXPIRY),
            new Rule(Pattern.compile("certificate|CRL|TLS files"), Kind.TLS_FILES),
            new Rule(Pattern.compile("security\\.(md|auth|client_tls|peer_tls)"), Kind.INSECURE_CONFIGURATION));

    private UntypedWarnings() {}

    private record Rule(Pattern pattern, Kind kind) {}

    /** Returns a warning without a kind if no pattern matches. Only a clock or an expiry names a node: the reporter. */
    static NodeWarning classify(String text, String reporterId) {
        for (Rule rule : RULES) {
            if (rule.pattern().matcher(text).find()) {
                boolean isAboutReporter = rule.kind() == Kind.CLOCK_OFFSET || rule.kind() == Kind.CERTIFICATE_EXPIRY;
                return new NodeWarning(rule.kind().name(), isAboutReporter ? reporterId : "", text);
            }
        }
        return new NodeWarning("", "", text);
    }
}
