package io.nexus.server.admin.verify;

import io.nexus.cluster.replication.scrub.Scrubber;
import io.nexus.statemachine.audit.AllocatorAudit;
import io.nexus.statemachine.audit.AuditResult;
import io.nexus.statemachine.audit.SegmentAudit;
import io.nexus.statemachine.audit.Violation;
import io.nexus.statemachine.audit.Violation.Kind;
import io.nexus.statemachine.audit.Violation.Remedy;
import io.nexus.statemachine.ratis.Inspection;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits this node's voting replicas and read replicas, and responds to the violations that it finds.
 *
 * <ul>
 *   <li>Rows that were corrupted on disk are repaired from another node.
 *   <li>Damaged index entries are rebuilt from the rows.
 *   <li>If intact rows violate an invariant, the log itself produced them, so this node stops the segment's Raft group.
 * </ul>
 *
 * <p>Thread-safe. An audit blocks its caller.
 */
public final class Auditor implements Scrubber.SegmentVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);
    private static final int MAX_LOGGED_VIOLATIONS = 20;

    private final Dependencies dependencies;
    private final Map<Integer, Audit> failedAudits = new ConcurrentSkipListMap<>();

    /**
     * Copies a range of the in-memory allocator state of a Raft group on this node. Returns null if nothing is left to
     * copy.
     */
    @FunctionalInterface
    public interface AllocatorInspector {
        @Nullable
        Inspection inspect(int segment, int instance, long unit);
    }

    /** Stops a Raft group on this node. Returns false if this node does not host the group. */
    @FunctionalInterface
    public interface GroupStopper {
        boolean stopGroup(int segment, String reason);
    }

    /**
     * The collaborators of an auditor.
     *
     * @param rule the rule that derives the store's index from its rows
     * @param onCorruptRows starts the repair of rows that do not match the digest of their position
     */
    public record Dependencies(
            NodeStore store,
            IndexRule rule,
            AllocatorInspector allocators,
            GroupStopper groupStopper,
            Consumer<Recount> onCorruptRows,
            AuditMetrics metrics) {}

    public Auditor(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    @Override
    public @Nullable Recount verify(int segment, IntConsumer throttle) {
        Audit audit = audit(segment, throttle);
        return audit == null ? null : audit.result().recount();
    }

    /**
     * Audits a segment and responds to any violations.
     *
     * @param throttle receives the size in bytes of everything that is read; it may block, or throw to abort the audit
     * @return null if this node has no rows of the segment yet
     */
    public @Nullable Audit audit(int segment, IntConsumer throttle) {
        AuditResult rows;
        try (SegmentStore.StoreSnapshot snapshot =
                dependencies.store.segment(segment).snapshot()) {
            if (snapshot == null) {
                return null;
            }
            rows = SegmentAudit.run(snapshot, dependencies.rule, throttle);
        }
        AllocatorAudit allocator = compareAllocator(segment, throttle);
        Map<Kind, Long> counts = new EnumMap<>(Kind.class);
        counts.putAll(rows.counts());
        allocator.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
        List<Violation> violations = new ArrayList<>(rows.violations());
        violations.addAll(allocator.violations());
        String action = counts.isEmpty() ? "" : respondToViolations(segment, rows, counts, violations);
        Audit audit = new Audit(rows, allocator.units(), counts, violations, action);
        dependencies.metrics.recordAudit(rows.recount().rows(), counts);
        report(segment, audit);
        return audit;
    }

    /**
     * Compares the allocator with the rows in ranges of units. Each range comes with a row snapshot of the same moment.
     */
    private AllocatorAudit compareAllocator(int segment, IntConsumer throttle) {
        AllocatorAudit audit = new AllocatorAudit();
        int instance = 0;
        long unit = 0;
        boolean more = true;
        while (more) {
            try (Inspection next = dependencies.allocators.inspect(segment, instance, unit)) {
                more = next != null;
                if (next != null) {
                    audit.compare(next.memory(), next.rows(), throttle);
                    instance = next.memory().instance();
                    unit = next.memory().end();
                }
            }
        }
        return audit;
    }

    private String respondToViolations(
            int segment, AuditResult rows, Map<Kind, Long> counts, List<Violation> violations) {
        if (!rows.recount().intact()) {
            // Corrupt rows may have caused all other violations, so only the repair is started.
            dependencies.onCorruptRows.accept(rows.recount());
            return "the rows are being compared with another node's and repaired";
        }
        List<String> actions = new ArrayList<>();
        if (!rows.damagedIndex().isEmpty()) {
            dependencies.store.segment(segment).mendIndex(rows.damagedIndex());
            dependencies.metrics.recordIndexRepairs(rows.damagedIndex().size());
            int rebuilt = rows.damagedIndex().size();
            actions.add(
                    rebuilt + (rebuilt == 1 ? " index entry was" : " index entries were") + " rebuilt from the rows");
        }
        if (counts.keySet().stream().anyMatch(kind -> kind.remedy() == Remedy.STOP)) {
            boolean hosted = dependencies.groupStopper.stopGroup(
                    segment, summary(segment, counts) + " " + firstFatalDetail(violations));
            actions.add(
                    hosted
                            ? "the segment's Raft group is stopping on this node"
                            : "this node has only a read replica, so check the segment's voting replicas");
        }
        return String.join("; ", actions);
    }

    private static String firstFatalDetail(List<Violation> violations) {
        return violations.stream()
                .filter(violation -> violation.kind().remedy() == Remedy.STOP)
                .map(Violation::detail)
                .findFirst()
                .orElse("");
    }

    private void report(int segment, Audit audit) {
        if (audit.isClean()) {
            failedAudits.remove(segment);
            return;
        }
        failedAudits.put(segment, audit);
        LOG.atError()
                .addKeyValue("segment", segment)
                .addKeyValue("position", audit.result().recount().position())
                .addKeyValue("action", audit.action())
                .log(summary(segment, audit.counts()));
        audit.violations().stream()
                .limit(MAX_LOGGED_VIOLATIONS)
                .forEach(violation -> LOG.atError()
                        .addKeyValue("segment", segment)
                        .addKeyValue("kind", AuditMetrics.name(violation.kind()))
                        .log(violation.detail()));
    }

    private static String summary(int segment, Map<Kind, Long> counts) {
        return "The audit of segment " + segment + " found violations: "
                + counts.entrySet().stream()
                        .map(found -> AuditMetrics.name(found.getKey()) + " " + found.getValue())
                        .sorted()
                        .collect(Collectors.joining(", "))
                + ".";
    }

    /** Returns an operator warning for each segment whose last audit found violations. */
    public List<String> warnings() {
        return failedAudits.entrySet().stream()
                .map(found -> summary(found.getKey(), found.getValue().counts())
                        + (found.getValue().action().isEmpty()
                                ? ""
                                : " Action: " + found.getValue().action() + "."))
                .toList();
    }
}
