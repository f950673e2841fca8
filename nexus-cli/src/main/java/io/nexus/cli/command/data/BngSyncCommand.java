package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.listing.BngSyncResult;
import io.nexus.cli.transfer.listing.BngSyncRun;
import io.nexus.cli.transfer.listing.ListingClient;
import io.nexus.cli.transfer.listing.ListingRow;
import io.nexus.statemachine.command.ListingStep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus bng sync}. */
@Command(
        name = "sync",
        description = {
            "Reconcile Nexus with a RADIUS BNG's session table.",
            "The table may be any text with the sessions' addresses. Without --apply, nothing changes. The exit code is 8 if differences remain. See docs/operations/bng-sync.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bng sync bng-1 -- ssh bng-1 accel-cmd show sessions",
            "  nexus bng sync bng-1 --apply --complete --every 5m -- ./list-sessions bng-1",
            "  nexus bng sync bng-1 --apply --complete --file table.txt --as-of 10m"
        })
public final class BngSyncCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    ListingSource source = new ListingSource();

    @Option(names = "--apply", description = "Protect each listed address, even in a full pool.")
    boolean applies;

    @Option(
            names = "--complete",
            description =
                    "The session table has all of the BNG's sessions. With --apply, end the missing ones, and stop learning pools from waiting for this BNG.")
    boolean isComplete;

    @Option(
            names = "--every",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description =
                    "Opt the BNG in: you run this command this often, such as 5m, and its pools give an address to another subscriber only after two session tables have lacked it. Needs --apply --complete.")
    @Nullable
    Long periodSeconds;

    @Option(
            names = "--force",
            description =
                    "Accept a session table that looks cut short, or a BNG that Nexus does not know as a RADIUS BNG.")
    boolean isForced;

    @Option(
            names = {"-p", "--pool"},
            split = ",",
            paramLabel = "POOL",
            description = "Compare only these pools or pool groups. Default: all of the address space.")
    List<String> poolIds = new ArrayList<>();

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space of the session table. With several spaces, this or --pool is required.")
    String space = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        IntSupplier ageSeconds = source.age();
        BngSyncRun.Options options =
                new BngSyncRun.Options(source.bng, poolIds, space, applies, isComplete, isForced, period());
        BngSyncResult result;
        Set<String> stillLearning = new TreeSet<>();
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            ListingClient listings = new ListingClient(client);
            try {
                result = new BngSyncRun(listings, options, server::warn).run(ageSeconds, source::read);
            } catch (IOException | RuntimeException e) {
                reportFailure(listings, options, Objects.requireNonNullElse(e.getMessage(), e.toString()));
                throw e;
            }
            if (result.isRefused()) {
                reportFailure(listings, options, result.refusal());
            }
            if (stillLearning.addAll(result.learningPools())) {
                stillLearning.retainAll(listings.learningPools(space));
            }
        }
        print(result, stillLearning);
        if (isComplete) {
            for (String id : result.omittedPools()) {
                server.warn("The session table has no address of pool " + id
                        + ", so the BNG's sessions there stay. If the table covers that pool, name it with --pool.");
            }
        }
        if (result.isRefused()) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "The session table looks cut short, so no session was ended. Check the BNG's pager, terminal width and filters."
                            + " After a restart of the BNG, repeat the command when two interim intervals have passed."
                            + " If you have checked that the table is complete, add --force.");
        }
        return (result.hasOpenDifferences() ? ExitCode.VIOLATED : ExitCode.OK).code();
    }

    /** Only a regular table is reported, because the operator sees the failure of any other run at once. */
    private static void reportFailure(ListingClient client, BngSyncRun.Options options, String reason) {
        if (options.periodSeconds() != 0) {
            ListingClient.awaitReports(List.of(client.reportFailure(options, reason)));
        }
    }

    private int period() {
        if (periodSeconds == null) {
            return 0;
        }
        if (!applies || !isComplete) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--every needs --apply and --complete, because only complete session tables count.");
        }
        if (periodSeconds < ListingStep.PERIOD_SECONDS_MIN || periodSeconds > ListingStep.PERIOD_SECONDS_MAX) {
            throw new CommandException(ExitCode.USAGE, "--every must be between 10s and 1d.");
        }
        return periodSeconds.intValue();
    }

    private void print(BngSyncResult result, Set<String> stillLearning) {
        if (server.json()) {
            server.printExact(JsonOutput.write(new TreeMap<>(Map.of(
                    "bng",
                    source.bng,
                    "applied",
                    applies,
                    "counts",
                    result.counts(),
                    "doubts",
                    result.doubts(),
                    "learning_pools",
                    stillLearning,
                    "rows",
                    result.rows().stream().map(BngSyncCommand::json).toList()))));
            return;
        }
        List<ListingRow> differences = result.rows().stream()
                .filter(row -> row.result().isDifference())
                .toList();
        Table table = new Table("ADDRESS", "POOL", "RESULT", "LISTED USER", "HOLDER", "AT", "SESSION", "ACTION");
        differences.forEach(row -> table.row(Stream.of(
                        row.finding().getIp(),
                        row.poolId(),
                        row.result().name().toLowerCase(Locale.ROOT),
                        row.listedName(),
                        row.finding().getSubscriberId(),
                        row.finding().getGatewayId(),
                        row.sessionId(),
                        row.action())
                .map(Texts::orDash)
                .toArray()));
        if (!differences.isEmpty()) {
            server.show(table);
        }
        server.print("Addresses: " + result.summary() + ".");
        result.doubts().forEach(server::warn);
        if (!applies && !differences.isEmpty()) {
            server.print(
                    "Nothing was changed. --apply protects the listed addresses, and --apply --complete also ends the missing sessions.");
        }
        stillLearning.stream()
                .filter(result.usedPools()::contains)
                .forEach(id -> server.print(
                        "Pool " + id + " still learns; `nexus pool show " + id + "` says what it awaits."));
    }

    private static Map<String, String> json(ListingRow row) {
        return new TreeMap<>(Map.of(
                "ip",
                row.finding().getIp(),
                "pool_id",
                row.poolId(),
                "result",
                row.result().name().toLowerCase(Locale.ROOT),
                "listed_user",
                row.listedName(),
                "subscriber_id",
                row.finding().getSubscriberId(),
                "gateway_id",
                row.finding().getGatewayId(),
                "session_id",
                row.sessionId(),
                "action",
                row.action()));
    }
}
