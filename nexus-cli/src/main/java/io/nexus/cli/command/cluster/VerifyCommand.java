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
import io.nexus.cli.command.option.NodeChannel;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Table;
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

@Command(
        name = "verify",
        description = {
            "Has every node audit all that it keeps, and compares the nodes' copies; says what was compared and what could not"
                    + " be reached. Safe while the cluster serves.",
            "Exit code 8 if something that must never be was found, 5 if not everything could be compared."
        })
public final class VerifyCommand implements Callable<Integer> {
    private static final int SHOWN_MAX = 20;
    private static final int ALL = -1;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(
            names = "--segment",
            split = ",",
            paramLabel = "N",
            description = "only these segments, 0 is the meta group; repeatable. Default: all")
    List<Integer> segments = List.of();

    @Option(
            names = "--limit-minutes",
            paramLabel = "MINUTES",
            defaultValue = "60",
            description = "give up after this time; large clusters read for minutes. Default: ${DEFAULT-VALUE}")
    long limitMinutes;

    private @Nullable ProgressBar bar;

    @Override
    public Integer call() {
        VerifyReport report = report();
        if (server.json()) {
            server.show(report);
        } else {
            print(report);
        }
        return (!report.getClean() ? ExitCode.VIOLATED : report.getComplete() ? ExitCode.OK : ExitCode.UNAVAILABLE)
                .code();
    }

    /** Of the first node that answers. */
    private VerifyReport report() {
        StatusRuntimeException last = null;
        for (String address : server.servers) {
            ManagedChannel channel = NodeChannel.open(address);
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
        throw failure(Objects.requireNonNull(last).getStatus());
    }

    private VerifyReport follow(ManagedChannel channel) {
        Iterator<VerifyResponse> answers = AuditServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limitMinutes, TimeUnit.MINUTES)
                .verify(VerifyRequest.newBuilder().addAllSegments(segments).build());
        while (answers.hasNext()) {
            VerifyResponse answer = answers.next();
            if (answer.hasReport()) {
                return answer.getReport();
            }
            progress(answer.getProgress());
        }
        throw new CommandException(ExitCode.FAILED, "the node ended the call without a report");
    }

    private void progress(VerifyProgress progress) {
        if (server.json()) {
            return;
        }
        ProgressBar shown = bar;
        if (shown == null) {
            shown = new ProgressBar(server.err(), System.console() != null, "audits", progress.getAudits());
            bar = shown;
        }
        shown.at(progress.getAuditsDone(), progress.getRows() + " rows");
        if (progress.getAuditsDone() == progress.getAudits()) {
            shown.done(progress.getRows() + " rows");
        }
    }

    private static CommandException failure(Status status) {
        ExitCode code = switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED -> ExitCode.UNAVAILABLE;
            case INVALID_ARGUMENT -> ExitCode.USAGE;
            default -> ExitCode.FAILED;
        };
        String said = status.getDescription();
        return new CommandException(code, said == null ? status.getCode().name() : said);
    }

    /* --------------- for people --------------- */

    private void print(VerifyReport report) {
        Map<Integer, List<SegmentAudit>> bySegment = new TreeMap<>();
        report.getAuditsList()
                .forEach(audit -> bySegment
                        .computeIfAbsent(audit.getSegment(), segment -> new ArrayList<>())
                        .add(audit));
        Map<Integer, CopyComparison> comparisons = new TreeMap<>();
        report.getComparisonsList().forEach(compared -> comparisons.put(compared.getSegment(), compared));
        Table table =
                new Table("SEGMENT", "COPIES", "ALLOCATORS", "POOLS", "ALLOCATIONS", "ROWS", "COMPARED AT", "VERDICT");
        bySegment.forEach((segment, audits) -> {
            SegmentAudit widest = audits.stream()
                    .max((a, b) -> Long.compare(a.getSeq(), b.getSeq()))
                    .orElseThrow();
            CopyComparison compared = comparisons.get(segment);
            table.row(
                    segment == 0 ? "meta" : segment,
                    audits.size(),
                    audits.stream().filter(SegmentAudit::getAllocator).count(),
                    widest.getPools(),
                    widest.getAllocations(),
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
        server.print(String.format(
                "%s: %d nodes, %d segments, %d rows (%d bytes), %d index entries, %d units of allocators, %d copies"
                        + " compared with each other, in %.1f s",
                report.getClean() ? "no violations" : report.getViolations() + " violations",
                report.getNodes(),
                report.getSegments(),
                report.getRows(),
                report.getBytes(),
                report.getIndexEntries(),
                report.getAllocatorUnits(),
                report.getComparisonsList().stream()
                        .mapToInt(CopyComparison::getCopiesCount)
                        .sum(),
                report.getMillis() / 1e3));
    }

    private static String verdict(List<SegmentAudit> audits, @Nullable CopyComparison compared) {
        long violations =
                audits.stream().mapToLong(SegmentAudit::getViolationCount).sum();
        if (violations > 0) {
            return violations + " VIOLATIONS";
        }
        if (compared == null) {
            return "not compared";
        }
        return compared.getEqual() ? "ok" : "COPIES DIFFER";
    }

    private void printViolations(SegmentAudit audit) {
        if (audit.getViolationCount() == 0) {
            return;
        }
        server.print("segment " + audit.getSegment() + " on " + audit.getNodeId() + " at " + audit.getIncarnation()
                + "." + audit.getSeq() + ": " + audit.getViolationCount() + " violations"
                + (audit.getAction().isEmpty() ? "" : "; " + audit.getAction()));
        for (Violation violation :
                audit.getViolationsList().stream().limit(SHOWN_MAX).toList()) {
            server.print("  " + violation.getKind() + ": " + violation.getDetail());
        }
    }

    private void printDifference(CopyComparison compared) {
        server.print("segment " + compared.getSegment() + " at " + compared.getIncarnation() + "." + compared.getSeq()
                + ": the copies differ");
        for (CopyDigest copy : compared.getCopiesList()) {
            server.print("  " + copy.getNodeId() + " has " + copy.getDigest());
        }
    }

    private void printMissing(NotCompared missing) {
        server.print("not compared: " + (missing.getNodeName().isEmpty() ? missing.getNodeId() : missing.getNodeName())
                + (missing.getSegment() == ALL ? "" : ", segment " + missing.getSegment()) + ": "
                + missing.getReason());
    }
}
