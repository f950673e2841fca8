package io.nexus.cli.command.allocation;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AddressConflict;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cli.command.option.NodeChannel;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.command.pool.PoolCommand;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus watch}, which prints a watch stream and resumes it on another node after a failure. */
@Command(
        name = "watch",
        description = {
            "Stream changes to allocations, pools and records.",
            "Without a filter, it watches all allocations and pools; select records with --prefix. If a"
                    + " node stops, the watch resumes on the next one. It runs until interrupted, or for --count"
                    + " lines."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus watch --pool homes --changes-only", "  nexus watch --prefix /nexus/subscribers --output json"
        })
public final class WatchCommand implements Callable<Integer> {
    private static final long RETRY_DELAY_NANOS = 1_000_000_000L;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(
            names = {"-p", "--pool"},
            split = ",",
            paramLabel = "POOL",
            description = "Watch this pool's allocations and configuration. Repeatable.")
    List<String> pools = List.of();

    @Option(
            names = "--subscriber",
            split = ",",
            paramLabel = "ID",
            description = "Watch this subscriber's allocations. Repeatable.")
    List<String> subscribers = List.of();

    @Option(
            names = "--prefix",
            split = ",",
            paramLabel = "PATH",
            description = "Watch the keys below this path. Repeatable.")
    List<String> prefixes = List.of();

    @Option(
            names = "--bng",
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "Limit the allocations to those of this BNG.")
    String gateway = "";

    @Option(
            names = "--since",
            paramLabel = "TOKEN",
            description = "Continue after this resume token instead of starting with a snapshot.")
    String since = "";

    @Option(names = "--changes-only", description = "Skip the initial snapshot.")
    boolean changesOnly;

    @Option(names = "--count", paramLabel = "N", description = "Exit after this number of lines. Default: no limit.")
    long count = Long.MAX_VALUE;

    private String resumeToken = "";
    private long printed;
    private int failures;

    @Override
    public Integer call() {
        resumeToken = since;
        int node = 0;
        while (printed < count) {
            String address = server.servers().get(node++ % server.servers().size());
            ManagedChannel channel = NodeChannel.open(address, server.security());
            try {
                follow(channel);
            } catch (StatusRuntimeException e) {
                pauseOrFail(e);
            } finally {
                channel.shutdownNow();
            }
        }
        return ExitCode.OK.code();
    }

    private void follow(ManagedChannel channel) {
        WatchRequest request = WatchRequest.newBuilder()
                .addAllPools(pools)
                .addAllSubscribers(subscribers)
                .addAllPrefixes(prefixes)
                .setGatewayId(gateway)
                .setResumeToken(resumeToken)
                .setSnapshot(!changesOnly)
                .build();
        Iterator<WatchResponse> events =
                WatchServiceGrpc.newBlockingStub(channel).watch(request);
        while (printed < count && events.hasNext()) {
            WatchResponse event = events.next();
            failures = 0;
            resumeToken = event.getResumeToken().isEmpty() ? resumeToken : event.getResumeToken();
            if (event.hasResync()) {
                resync(event.getResync());
            }
            print(event);
        }
    }

    /** Drops the resume token, unless this node is merely behind it: another node can still use the token then. */
    private void resync(Resync resync) {
        if (resync.getReason() != Resync.Reason.NODE_BEHIND) {
            resumeToken = "";
        }
    }

    private void pauseOrFail(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        failures++;
        boolean isTransient = status.getCode() == Status.Code.UNAVAILABLE
                || Failure.of(failure, true).reason().equals(Failure.RATE_LIMITED);
        if (!isTransient || failures > 2 * server.servers().size() + server.timeoutSeconds) {
            ExitCode code = status.getCode() == Status.Code.INVALID_ARGUMENT
                    ? ExitCode.USAGE
                    : isTransient ? ExitCode.UNAVAILABLE : ExitCode.FAILED;
            CommandException reported = CommandException.of(failure, code);
            throw new CommandException(
                    reported.code(),
                    reported.getMessage()
                            + (resumeToken.isEmpty()
                                    ? ""
                                    : System.lineSeparator() + "To resume, add --since " + resumeToken),
                    failure);
        }
        if (failures % server.servers().size() == 0) {
            LockSupport.parkNanos(RETRY_DELAY_NANOS);
        }
    }

    private void print(WatchResponse event) {
        if (server.json()) {
            if (!event.hasProgress() || count == Long.MAX_VALUE) {
                printLine(JsonOutput.line(event));
            }
            return;
        }
        event.getSnapshot().getEntriesList().forEach(entry -> printLine("HAVE    " + text(entry)));
        for (Change change : event.getChanges().getChangesList()) {
            printLine(text(change));
        }
        if (event.hasSnapshotEnd()) {
            printLine("LIVE    changes follow as they happen");
        } else if (event.hasResync()) {
            printLine("RESYNC  " + event.getResync().getReason() + ": "
                    + event.getResync().getMessage());
        }
    }

    private void printLine(String text) {
        if (printed < count) {
            printed++;
            server.print(text);
            server.flush();
        }
    }

    private static String text(Change change) {
        if (change.getType() == Change.Type.DELETE) {
            return "DELETE  " + change.getEntry().getKey() + previousHolder(change);
        }
        if (change.getEntry().hasThreshold()) {
            boolean isUp = change.getEntry().getThreshold().getCrossed()
                    > change.getPrevious().getThreshold().getCrossed();
            return (isUp ? "UP      " : "DOWN    ") + text(change.getEntry());
        }
        return "PUT     " + text(change.getEntry()) + previousHolder(change);
    }

    private static String conflicts(KeyValue entry) {
        return entry.getConflictsList().stream()
                .map(conflict -> "  CONFLICT: " + party(conflict.getHolder()) + " and " + party(conflict.getReporter()))
                .collect(Collectors.joining());
    }

    private static String party(AddressConflict.Party party) {
        return party.getSubscriberId() + " (session " + party.getSessionId() + " at " + party.getBng() + ")";
    }

    private static String previousHolder(Change change) {
        return change.getPrevious().hasAllocation()
                ? "  was " + change.getPrevious().getAllocation().getSubscriberId()
                : "";
    }

    private static String text(KeyValue entry) {
        return switch (entry.getValueCase()) {
            case ALLOCATION ->
                entry.getKey() + "  " + entry.getAllocation().getSubscriberId() + "  "
                        + Texts.type(entry.getAllocation())
                        + (entry.getAllocation().getExpiresAt() == 0
                                ? ""
                                : " until " + Texts.time(entry.getAllocation().getExpiresAt()))
                        + conflicts(entry);
            case POOL ->
                entry.getKey() + "  " + PoolCommand.addresses(entry.getPool().getSpec());
            case THRESHOLD ->
                entry.getKey() + "  " + entry.getThreshold().getCrossed() + " % crossed: "
                        + entry.getThreshold().getAllocated() + " of "
                        + entry.getThreshold().getSize();
            case GROUP ->
                entry.getKey() + "  " + String.join(" ", entry.getGroup().getPoolsList());
            case JSON -> entry.getKey() + "  " + entry.getJson();
            case VALUE_NOT_SET -> entry.getKey();
        };
    }
}
