package io.nexus.cli.compat;

import io.nexus.cluster.membership.placement.PlacementMetrics;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.cluster.replication.FeedMetrics;
import io.nexus.cluster.replication.records.RecordMetrics;
import io.nexus.server.admin.recovery.IncarnationReconciler;
import io.nexus.server.admin.verify.AuditMetrics;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes metric names and labels: those that the code declares, and those that a node exports. */
final class MetricSurface {
    private static final Pattern SAMPLE = Pattern.compile("^(\\w+)(.*)$", Pattern.MULTILINE);
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    private MetricSurface() {}

    static Surface of(String scrape) {
        Surface surface = new Surface();
        MetricNames declared = MetricNames.base()
                .with(ConsensusMetrics.HELP)
                .with(FeedMetrics.HELP)
                .with(PlacementMetrics.HELP)
                .with(RecordMetrics.HELP)
                .with(IncarnationReconciler.HELP)
                .with(AuditMetrics.HELP);
        for (MetricNames.Metric metric : declared.all()) {
            surface.add(metric.name() + " declared");
            metric.labels().forEach(label -> surface.add(metric.name() + " declared with " + label));
        }
        for (Matcher sample = SAMPLE.matcher(scrape); sample.find(); ) {
            String name = sample.group(1);
            surface.add(name + " exported");
            LABEL.matcher(sample.group(2))
                    .results()
                    .forEach(label -> surface.add(name + " exported with " + label.group(1)));
        }
        return surface;
    }

    /** Returns the exported labels that the declarations, and therefore the reference, omit. */
    static List<String> undeclaredLabels(Surface surface) {
        return surface.lines().stream()
                .filter(line -> line.matches("\\w+ exported with (?!le$|quantile$)\\w+"))
                .filter(line ->
                        !surface.lines().contains(line.replaceFirst("(_bucket|_count|_sum)? exported", " declared")))
                .toList();
    }
}
