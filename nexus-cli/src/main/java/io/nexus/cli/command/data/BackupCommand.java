package io.nexus.cli.command.data;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.BackupServiceGrpc;
import io.nexus.api.v1.BackupServiceGrpc.BackupServiceBlockingStub;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.RecordBackupRequest;
import io.nexus.cli.backup.AgeLimit;
import io.nexus.cli.backup.BackupChain;
import io.nexus.cli.backup.BackupException;
import io.nexus.cli.backup.BackupRun;
import io.nexus.cli.backup.BackupSeries;
import io.nexus.cli.backup.Manifest;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.NodeChannel;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.FileErrors;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Table;
import io.nexus.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code nexus backup}, and provides the connection and error handling that {@code nexus restore} shares.
 */
@Command(
        name = "backup",
        description = {
            "Back up a running cluster into a new directory.",
            "The backup reads the replicas of one node, each at a single position, and its subscriber,"
                    + " session and device records."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus backup /backups/monday",
            "  nexus backup /backups/tuesday --since /backups/monday",
            "  nexus backup /backups --keep 8 --alert-after 13h"
        })
public final class BackupCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "DIR", description = "Directory to create; with --keep, its parent.")
    @Nullable
    Path directory;

    @Option(
            names = "--since",
            paramLabel = "DIR",
            description = "Store only the changes since this backup, which must have the same parent directory. A"
                    + " restore then needs both.")
    @Nullable
    Path since;

    @Option(
            names = "--max-age",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            defaultValue = "60",
            description = "Fail if a replica may be staler than this, as on a partitioned node or without a leader."
                    + " Default: ${DEFAULT-VALUE}.")
    long maxAgeSeconds;

    @Option(names = "--any-age", description = "Accept replicas of any staleness.")
    boolean anyAge;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "Make a full backup under a dated name in DIR, verify it, and then delete all but this"
                    + " cluster's newest N.")
    @Nullable
    Integer keep;

    @Option(
            names = "--alert-after",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Make the cluster raise an alert when its last backup is older than this; 0 for never."
                    + " Default: the previous value, or 26h.")
    @Nullable
    Long alertAfterSeconds;

    @Override
    public Integer call() throws IOException {
        if (anyAge) {
            server.warnIgnored("--any-age is given", "--max-age", "--alert-after");
        }
        if (keep != null && (keep < 1 || since != null || anyAge)) {
            throw new CommandException(
                    ExitCode.USAGE, "--keep needs a number of at least 1, and excludes --since and --any-age.");
        }
        Path target = withNode(server, this::backUp);
        Manifest manifest = BackupChain.open(target).manifest();
        if (!anyAge) {
            record();
        }
        if (server.json()) {
            server.print(new String(
                    java.nio.file.Files.readAllBytes(target.resolve(Manifest.NAME)),
                    java.nio.charset.StandardCharsets.UTF_8));
            return ExitCode.OK.code();
        }
        Table table = new Table("SEGMENT", "INCARNATION", "SEQ", "AS OF", "AGE", "ALLOCATIONS", "ROWS", "WRITTEN");
        for (Manifest.SegmentPart part : manifest.segments()) {
            table.row(
                    part.segment() == 0 ? "meta" : part.segment(),
                    part.incarnation(),
                    part.seq(),
                    part.seq() == 0 ? "-" : part.clock(),
                    age(part.ageMillis()),
                    part.allocations(),
                    part.rows(),
                    part.file() == null ? "as before" : part.written());
        }
        Manifest.RecordsPart records = manifest.records();
        if (records != null) {
            table.row(
                    "records",
                    "-",
                    "-",
                    "-",
                    age(records.ageMillis()),
                    "-",
                    records.records(),
                    records.file() == null ? "as before" : records.written());
        }
        server.show(table);
        server.print("The backup is in " + target.toAbsolutePath().normalize());
        return ExitCode.OK.code();
    }

    /** Returns the directory of the new backup. */
    private Path backUp(BackupServiceBlockingStub node) throws IOException {
        Path named = Objects.requireNonNull(directory);
        BackupChain base = since == null ? null : BackupChain.open(since);
        LazyProgressBar bar = new LazyProgressBar(server, "backup");
        AgeLimit maxAge = anyAge ? AgeLimit.NONE : new AgeLimit(Duration.ofSeconds(maxAgeSeconds));
        BackupSeries.Writer writer = target -> new BackupRun(node, target, base, maxAge, bar).run();
        try {
            if (keep != null) {
                return new BackupSeries(named, keep).add(Instant.now(), writer);
            }
            writer.write(named);
            return named;
        } catch (IOException e) {
            throw FileErrors.cannotWrite(named, e);
        }
    }

    /** Tells the cluster of the backup. A failure is only a warning, because the backup itself needs no quorum. */
    private void record() {
        RecordBackupRequest.Builder request = RecordBackupRequest.newBuilder();
        if (alertAfterSeconds != null) {
            request.setAlertAfterSeconds((int) Math.min(alertAfterSeconds, Integer.MAX_VALUE));
        }
        try {
            server.call(client -> client.ask(BackupServiceGrpc.getRecordBackupMethod(), request.build()));
        } catch (NexusClientException | CommandException e) {
            server.warn("The backup is complete, but the cluster did not record its time: " + e.getMessage());
        }
    }

    private static String age(@Nullable Long millis) {
        return millis == null || millis < 0 ? "unknown" : millis + " ms";
    }

    /**
     * A progress bar that is created on the first update. It draws on standard error, so the result can be redirected.
     */
    static final class LazyProgressBar implements BackupRun.Progress {
        private final ServerOptions server;
        private final String label;
        private @Nullable ProgressBar bar;

        LazyProgressBar(ServerOptions server, String label) {
            this.server = server;
            this.label = label;
        }

        @Override
        public void update(long rows, long expected, String note) {
            if (bar == null) {
                bar = new ProgressBar(server.rawErr(), Terminal.isAttached(), label, expected);
            }
            if (rows >= expected) {
                bar.done(note);
            } else {
                bar.update(rows, note);
            }
        }
    }

    interface NodeTask<T> {
        T run(BackupServiceBlockingStub node) throws IOException;
    }

    /** Runs the work against the first node that responds. */
    static <T> T withNode(ServerOptions server, NodeTask<T> work) throws IOException {
        return translateErrors(() -> {
            ManagedChannel channel = NodeChannel.open(
                    server,
                    node -> BackupServiceGrpc.newBlockingStub(node)
                            .withDeadlineAfter(server.timeoutMillis(), TimeUnit.MILLISECONDS)
                            .describeBackup(DescribeBackupRequest.getDefaultInstance()));
            try {
                return work.run(BackupServiceGrpc.newBlockingStub(channel));
            } finally {
                channel.shutdownNow();
            }
        });
    }

    interface Job<T> {
        T run() throws IOException;
    }

    /** Runs the job, and turns a backup or gRPC failure into a {@link CommandException}. */
    static <T> T translateErrors(Job<T> job) throws IOException {
        try {
            return job.run();
        } catch (BackupException e) {
            throw new CommandException(
                    e.stale() ? ExitCode.UNAVAILABLE : ExitCode.REFUSED, String.valueOf(e.getMessage()));
        } catch (StatusRuntimeException e) {
            ExitCode code = switch (e.getStatus().getCode()) {
                case INVALID_ARGUMENT, ALREADY_EXISTS, FAILED_PRECONDITION, RESOURCE_EXHAUSTED, ABORTED ->
                    ExitCode.REFUSED;
                case UNAVAILABLE -> ExitCode.UNAVAILABLE;
                case DEADLINE_EXCEEDED -> ExitCode.UNKNOWN;
                default -> ExitCode.FAILED;
            };
            throw CommandException.of(e, code);
        }
    }
}
