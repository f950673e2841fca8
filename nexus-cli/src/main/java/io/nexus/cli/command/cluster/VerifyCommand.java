package io.nexus.cli.command.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.AuditServiceGrpc;
import io.nexus.api.v1.CopyComparison;
import io.nexus.api.v1.CopyDigest;
import io.nexus.api.v1.NotCompared;
import io.nexus.api.v1.SegmentAudit;
import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyRequest;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.api.v1.Violation;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.NodeChannel;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Table;
import io.nexus.cli.output.Terminal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus verify}, which runs a cluster-wide audit and prints its report. */
@Command(
        name = "verify",
        description = {
            "Audit all replicas and compare them across nodes.",
            "It is safe to run while the cluster serves. Exits with code 8 if an invariant is violated,"
                    + " and with code 5 if some replicas could not be compared."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus verify", "  nexus verify --segment 0,3"})
public final class VerifyCommand implements Callable<Integer> {
    private static final int MAX_VIOLATIONS_SHOWN = 20;
    private static final int ALL_SEGMENTS = -1;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(
            names = "--segment",
            split = ",",
            paramLabel = "N",
            description = "Verify only this segment; 0 is the meta group. Repeatable. Default: all.")
    List<Integer> segments = List.of();

    @Option(
            names = "--limit-minutes",
            paramLabel = "MINUTES",
            converter = DurationConverter.Minutes.class,
            defaultValue = "60",
            description = "Timeout for the audit, which takes minutes on a large cluster. Default: ${DEFAULT-VALUE}.")
    long limitMinutes;

    private @Nullable ProgressBar bar;

    @Override
    public Integer call() {
        VerifyReport report = runAudit();
        if (server.json()) {
            server.show(report);
        } else {
            print(report);
        }
        return (!report.getClean() ? ExitCode.VIOLATED : report.getComplete() ? ExitCode.OK : ExitCode.UNAVAILABLE)
                .code();
    }

    /** Runs the audit through the first node that is available. */
    private VerifyReport runAudit() {
        StatusRuntimeException last = null;
        for (String address : server.servers()) {
            ManagedChannel channel = NodeChannel.open(address, server.security());
            try {
                return follow(channel);
            } catch (StatusRuntimeException e) {
                last = e;
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    break;
                }
            } finally {
                channel.shutdownNow();
            }
        }
        throw failure(Objects.requireNonNull(last));
    }

    private VerifyReport follow(ManagedChannel channel) {
        Iterator<VerifyResponse> responses = AuditServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limitMinutes, TimeUnit.MINUTES)
                .verify(VerifyRequest.newBuilder().addAllSegments(segments).build());
        while (responses.hasNext()) {
            VerifyResponse response = responses.next();
            if (response.hasReport()) {
                return response.getReport();
            }
            progress(response.getProgress());
        }
        throw new CommandException(ExitCode.FAILED, "The node ended the call without a report.");
    }

    private void progress(VerifyProgress progress) {
        if (server.json()) {
            return;
        }
        ProgressBar currentBar = bar;
        if (currentBar == null) {
            currentBar = new ProgressBar(server.rawErr(), Terminal.isAttached(), "audits", progress.getAudits());
            bar = currentBar;
        }
        currentBar.update(progress.getAuditsDone(), Plurals.count(progress.getRows(), "row"));
        if (progress.getAuditsDone() == progress.getAudits()) {
            currentBar.done(Plurals.count(progress.getRows(), "row"));
        }
    }

    private static CommandException failure(StatusRuntimeException failure) {
        ExitCode code = switch (failure.getStatus().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> ExitCode.UNAVAILABLE;
            case INVALID_ARGUMENT -> ExitCode.USAGE;
            default -> ExitCode.FAILED;
        };
        return CommandException.of(failure, code);
    }

    private void print(VerifyReport report) {
        Map<Integer, List<SegmentAudit>> bySegment = new TreeMap<>();
        report.getAuditsList()
                .forEach(audit -> bySegment
                        .computeIfAbsent(audit.getSegment(), segment -> new ArrayList<>())
                        .add(audit));
        Map<Integer, CopyComparison> comparisons = new TreeMap<>();
        report.getComparisonsList().forEach(compared -> comparisons.put(compared.getSegment(), compared));
        Table table = new Table(
                "SEGMENT", "REPLICAS", "ALLOCATORS", "POOLS", "ALLOCATIONS", "ROWS", "COMPARED AT", "VERDICT");
        bySegment.forEach((segment, audits) -> {
            SegmentAudit newest = audits.stream()
                    .max((a, b) -> Long.compare(a.getSeq(), b.getSeq()))
                    .orElseThrow();
            CopyComparison compared = comparisons.get(segment);
            table.row(
                    segment == 0 ? "meta" : segment,
                    audits.size(),
                    audits.stream().filter(SegmentAudit::getAllocator).count(),
                    newest.getPools(),
                    newest.getAllocations(),
                    audits.stream().mapToLong(SegmentAudit::getRows).sum(),
                    compared == null
                            ? "-"
                            : compared.getIncarnation() + "." + compared.getSeq() + " on " + compared.getCopiesCount(),
                    verdict(audits, compared));
        });
        server.show(table);
        server.print("");
        report.getAuditsList().forEach(this::printViolations);
        report.getComparisonsList().stream()
                .filter(compared -> !compared.getEqual())
                .forEach(this::printDifference);
        report.getNotComparedList().forEach(this::printMissing);
        int replicas = report.getComparisonsList().stream()
                .mapToInt(CopyComparison::getCopiesCount)
                .sum();
        server.print(String.format(
                "%s: %s, %s, %s (%s), %s, %s, %s compared, in %.1f s",
                report.getClean() ? "no violations" : Plurals.count(report.getViolations(), "violation"),
                Plurals.count(report.getNodes(), "node"),
                Plurals.count(report.getSegments(), "segment"),
                Plurals.count(report.getRows(), "row"),
                Plurals.count(report.getBytes(), "byte"),
                Plurals.count(report.getIndexEntries(), "index entry", "index entries"),
                Plurals.count(report.getAllocatorUnits(), "allocator unit"),
                Plurals.count(replicas, "replica"),
                report.getMillis() / 1e3));
    }

    private static String verdict(List<SegmentAudit> audits, @Nullable CopyComparison compared) {
        long violations =
                audits.stream().mapToLong(SegmentAudit::getViolationCount).sum();
        if (violations > 0) {
            return Plurals.count(violations, "VIOLATION", "VIOLATIONS");
        }
        if (compared == null) {
            return "not compared";
        }
        return compared.getEqual() ? "ok" : "REPLICAS DIFFER";
    }

    private void printViolations(SegmentAudit audit) {
        if (audit.getViolationCount() == 0) {
            return;
        }
        server.print("segment " + audit.getSegment() + " on " + audit.getNodeId() + " at " + audit.getIncarnation()
                + "." + audit.getSeq() + ": " + Plurals.count(audit.getViolationCount(), "violation")
                + (audit.getAction().isEmpty() ? "" : "; " + audit.getAction()));
        for (Violation violation :
                audit.getViolationsList().stream().limit(MAX_VIOLATIONS_SHOWN).toList()) {
            server.print("  " + violation.getKind() + ": " + violation.getDetail());
        }
    }

    private void printDifference(CopyComparison compared) {
        server.print("segment " + compared.getSegment() + " at " + compared.getIncarnation() + "." + compared.getSeq()
                + ": the replicas differ");
        for (CopyDigest replica : compared.getCopiesList()) {
            server.print("  " + replica.getNodeId() + " has digest " + replica.getDigest());
        }
    }

    private void printMissing(NotCompared missing) {
        server.print("not compared: " + (missing.getNodeName().isEmpty() ? missing.getNodeId() : missing.getNodeName())
                + (missing.getSegment() == ALL_SEGMENTS ? "" : ", segment " + missing.getSegment()) + ": "
                + missing.getReason());
    }
}
