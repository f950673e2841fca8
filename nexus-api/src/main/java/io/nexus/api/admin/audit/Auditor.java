package io.nexus.api.admin.audit;

import io.nexus.api.replication.scrub.Scrubber;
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
 * Audits this node's copies, hosted and followed alike, and acts on what it finds: rows that changed on disk are
 * repaired from another node, an index that lost its rows is mended from them, and where rows that the log made
 * contradict each other the segment's group stops on this node. Thread-safe; an audit blocks its caller.
 */
public final class Auditor implements Scrubber.SegmentVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);
    private static final int LOGGED_MAX = 20;

    private final Ports ports;
    private final Map<Integer, Audit> unclean = new ConcurrentSkipListMap<>();

    /** What the allocator of a group on this node holds in memory, see {@code Consensus.inspect}. */
    @FunctionalInterface
    public interface Allocators {
        @Nullable
        Inspection inspect(int segment, int instance, long unit);
    }

    /** Stops a group on this node, see {@code Consensus.condemn}. */
    @FunctionalInterface
    public interface Stop {
        boolean condemn(int segment, String because);
    }

    /**
     * What an auditor works with.
     *
     * @param rule by which the store's index is written
     * @param wrong hears of rows that are not what their position says, and has them repaired
     */
    public record Ports(
            NodeStore store,
            IndexRule rule,
            Allocators allocators,
            Stop stop,
            Consumer<Recount> wrong,
            AuditMetrics metrics) {}

    public Auditor(Ports ports) {
        this.ports = ports;
    }

    @Override
    public @Nullable Recount verify(int segment, IntConsumer pace) {
        Audit audit = audit(segment, pace);
        return audit == null ? null : audit.result().recount();
    }

    /**
     * Audits a segment and acts on what is wrong.
     *
     * @param pace hears the bytes of all that is read; it may block, or throw to end the audit
     * @return null if there are no rows of it yet
     */
    public @Nullable Audit audit(int segment, IntConsumer pace) {
        AuditResult rows;
        try (SegmentStore.StoreSnapshot snapshot = ports.store.segment(segment).snapshot()) {
            if (snapshot == null) {
                return null;
            }
            rows = SegmentAudit.run(snapshot, ports.rule, pace);
        }
        AllocatorAudit allocator = compareAllocator(segment, pace);
        Map<Kind, Long> counts = new EnumMap<>(Kind.class);
        counts.putAll(rows.counts());
        allocator.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
        List<Violation> violations = new ArrayList<>(rows.violations());
        violations.addAll(allocator.violations());
        String action = counts.isEmpty() ? "" : act(segment, rows, counts, violations);
        Audit audit = new Audit(rows, allocator.units(), counts, violations, action);
        ports.metrics.audited(rows.recount().rows(), counts);
        report(segment, audit);
        return audit;
    }

    /** Looks at the allocator some units at a time; what was copied together is compared with the rows of that moment. */
    private AllocatorAudit compareAllocator(int segment, IntConsumer pace) {
        AllocatorAudit audit = new AllocatorAudit();
        int instance = 0;
        long unit = 0;
        boolean more = true;
        while (more) {
            try (Inspection next = ports.allocators.inspect(segment, instance, unit)) {
                more = next != null;
                if (next != null) {
                    audit.compare(next.belief(), next.rows(), pace);
                    instance = next.belief().instance();
                    unit = next.belief().end();
                }
            }
        }
        return audit;
    }

    private String act(int segment, AuditResult rows, Map<Kind, Long> counts, List<Violation> violations) {
        if (!rows.recount().intact()) {
            // Whatever else is wrong may follow from it.
            ports.wrong.accept(rows.recount());
            return "the rows are compared with another node's and repaired";
        }
        List<String> actions = new ArrayList<>();
        if (!rows.damagedIndex().isEmpty()) {
            ports.store.segment(segment).mendIndex(rows.damagedIndex());
            ports.metrics.mended(rows.damagedIndex().size());
            actions.add(rows.damagedIndex().size() + " entries of the index were mended from the rows");
        }
        if (counts.keySet().stream().anyMatch(kind -> kind.remedy() == Remedy.STOP)) {
            boolean hosted = ports.stop.condemn(segment, text(segment, counts) + " " + first(violations));
            actions.add(
                    hosted
                            ? "the segment's group stops on this node"
                            : "this node only follows the segment: its members have to look at it");
        }
        return String.join("; ", actions);
    }

    private static String first(List<Violation> violations) {
        return violations.stream()
                .filter(violation -> violation.kind().remedy() == Remedy.STOP)
                .map(Violation::detail)
                .findFirst()
                .orElse("");
    }

    private void report(int segment, Audit audit) {
        if (audit.isClean()) {
            unclean.remove(segment);
            return;
        }
        unclean.put(segment, audit);
        LOG.atError()
                .addKeyValue("segment", segment)
                .addKeyValue("position", audit.result().recount().position())
                .addKeyValue("action", audit.action())
                .log(text(segment, audit.counts()));
        audit.violations().stream()
                .limit(LOGGED_MAX)
                .forEach(violation -> LOG.atError()
                        .addKeyValue("segment", segment)
                        .addKeyValue("kind", AuditMetrics.name(violation.kind()))
                        .log(violation.detail()));
    }

    private static String text(int segment, Map<Kind, Long> counts) {
        return "the audit of segment " + segment + " found violations: "
                + counts.entrySet().stream()
                        .map(found -> AuditMetrics.name(found.getKey()) + " " + found.getValue())
                        .sorted()
                        .collect(Collectors.joining(", "))
                + ".";
    }

    /** What the operator should know: segments whose last audit found something. */
    public List<String> warnings() {
        return unclean.entrySet().stream()
                .map(found -> text(found.getKey(), found.getValue().counts())
                        + (found.getValue().action().isEmpty()
                                ? ""
                                : " " + found.getValue().action() + "."))
                .toList();
    }
}
