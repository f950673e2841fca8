package io.nexus.cli.doctor;

import io.nexus.cluster.common.Warning.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A problem and its remedy.
 *
 * @param nodes the names of the nodes that need attention; empty if the problem belongs to none
 * @param action empty only if {@code problem} quotes a node's warning that has no remedy
 * @param covers the kind of the nodes' warnings that report the same problem; null if there is none
 */
public record Finding(
        Severity severity,
        Check check,
        List<String> nodes,
        String problem,
        String action,
        @Nullable Kind covers) {
    /** The severities, highest first. */
    public enum Severity {
        FAILURE,
        WARNING
    }

    /** The checks, in the order of the output. */
    public enum Check {
        NODES,
        PORTS,
        QUORUM,
        DISK,
        CLOCKS,
        CERTIFICATES,
        SECURITY,
        VERSIONS,
        SETTINGS,
        RADIUS,
        WARNINGS,
        ALERTS
    }

    Finding(Severity severity, Check check, List<String> nodes, String problem, String action) {
        this(severity, check, nodes, problem, action, null);
    }

    Finding covering(Kind kind) {
        return new Finding(severity, check, nodes, problem, action, kind);
    }

    static Finding failure(Check check, List<String> nodes, String problem, String action) {
        return new Finding(Severity.FAILURE, check, nodes, problem, action);
    }

    static Finding warning(Check check, List<String> nodes, String problem, String action) {
        return new Finding(Severity.WARNING, check, nodes, problem, action);
    }
}
