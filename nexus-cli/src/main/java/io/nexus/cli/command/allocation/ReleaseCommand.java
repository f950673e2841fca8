package io.nexus.cli.command.allocation;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.BngPool;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.OptedInBng;
import io.nexus.api.v1.PoolRelease;
import io.nexus.api.v1.ReleaseAllRequest;
import io.nexus.api.v1.ReleaseGatewayRequest;
import io.nexus.api.v1.ReleaseGatewayResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.cli.command.option.AddressConverter;
import io.nexus.cli.command.option.IaidConverter;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.Table;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code nexus release}, which releases or declines addresses of a subscriber, or releases those of a BNG.
 */
@Command(
        name = "release",
        description = {
            "Release the addresses of a subscriber or a BNG.",
            "Name a subscriber with --pool or --all, or a BNG with --bng or --all-of-bng. A"
                    + " BNG's allocations are released with one log entry per pool. A release ends no session, and also frees"
                    + " addresses that are in use."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus release jane --pool homes",
            "  nexus release jane --all",
            "  nexus release --all-of-bng bng-1"
        })
public final class ReleaseCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBSCRIBER",
            converter = NonEmptyConverter.class,
            description = "Subscriber id.")
    String subscriber = "";

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            converter = NonEmptyConverter.class,
            description = "Id of a pool or pool group.")
    String pool = "";

    @Option(
            names = "--all",
            description =
                    "Release all of the subscriber's allocations, for every DHCPv6 client, in all pools or in --pool.")
    boolean all;

    @Option(
            names = "--bng",
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "Release all allocations of this BNG in --pool.")
    String gateway = "";

    @Option(
            names = "--all-of-bng",
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "Release all allocations of this BNG in all pools.")
    String allOfGateway = "";

    @Option(names = "--if-silent", description = "Release nothing unless `nexus bng list` shows the BNG as silent.")
    boolean ifSilent;

    @Option(
            names = "--ip",
            paramLabel = "ADDRESS",
            converter = NonEmptyConverter.class,
            description = "Release only this address or prefix.")
    String ip = "";

    @Option(
            names = "--duid",
            paramLabel = "HEX",
            converter = NonEmptyConverter.class,
            description = "DHCPv6 client id (DUID).")
    String duid = "";

    @Option(
            names = "--iaid",
            paramLabel = "N",
            converter = IaidConverter.class,
            description = "DHCPv6 identity association id.")
    @Nullable
    Integer iaid;

    @Option(
            names = "--decline",
            description = "Report that the address is in use elsewhere. It is blocked for the pool's decline time.")
    boolean decline;

    @Option(
            names = "--generation",
            paramLabel = "N",
            description =
                    "Fail with GENERATION_CHANGED unless the allocation has this generation, which JSON output shows.")
    long generation;

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Override
    public Integer call() {
        String bngId = gateway.isEmpty() ? allOfGateway : gateway;
        boolean selectsBng = !bngId.isEmpty();
        if (selectsBng == !subscriber.isEmpty() || (!gateway.isEmpty() && !allOfGateway.isEmpty())) {
            throw new CommandException(ExitCode.USAGE, "Name exactly one of a subscriber, --bng and --all-of-bng.");
        }
        boolean selectsOneAllocation = decline || !(ip + duid).isEmpty() || iaid != null || generation != 0;
        if (all && (selectsBng || selectsOneAllocation)) {
            throw new CommandException(
                    ExitCode.USAGE, "--all can be combined only with a subscriber, --pool and --request-id.");
        }
        if (selectsBng && selectsOneAllocation) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--ip, --duid, --iaid, --generation and --decline apply only to a subscriber. A BNG's"
                            + " allocations are released all together.");
        }
        if (!all && pool.isEmpty() != !allOfGateway.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE, "Name a pool with --pool, or select all pools with --all or --all-of-bng.");
        }
        if (ifSilent && !selectsBng) {
            throw new CommandException(ExitCode.USAGE, "--if-silent applies only to a BNG.");
        }
        return selectsBng ? releaseGateway(bngId) : releaseSubscriber();
    }

    /** The BNG may have come back since an alert suggested its release. */
    private void requireSilent(String bngId) {
        ListBngsRequest request =
                ListBngsRequest.newBuilder().setNameOrAddress(bngId).build();
        ListBngsResponse found = server.call(client -> client.listBngs(request));
        if (found.getTotal() == 0) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "BNG " + bngId
                            + " is not in `nexus bng list`, so Nexus cannot tell whether it is silent. Nothing was released.");
        }
        // Another BNG with the same id does not matter to the release of a pool in which it has no address.
        List<BngStatus> inPool = found.getBngsList().stream()
                .filter(bng -> bng.getPoolsList().stream()
                        .anyMatch(each -> each.getPoolId().equals(pool)))
                .toList();
        List<BngStatus> meant = inPool.isEmpty() ? found.getBngsList() : inPool;
        requireNoReportingNamesake(bngId, meant);
        if (found.getTotal() > found.getBngsCount()
                || meant.stream().anyMatch(bng -> !bng.getState().equals("SILENT"))) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "BNG " + bngId + " is not silent, so its addresses may be in use. Nothing was released."
                            + meant.stream()
                                    .filter(bng -> !bng.getState().equals("SILENT"))
                                    .max(Comparator.comparingLong(BngStatus::getLastReportMs))
                                    .map(ReleaseCommand::describeWait)
                                    .orElse(""));
        }
        for (BngStatus bng : meant) {
            for (BngPool part : bng.getPoolsList()) {
                GetPoolRequest read =
                        GetPoolRequest.newBuilder().setId(part.getPoolId()).build();
                requireNoRecentTable(
                        bngId, bng, server.call(client -> client.getPool(read)).getReuse());
            }
        }
    }

    /** A BNG whose tables arrive is running, and only its accounting has failed. */
    static void requireNoRecentTable(String bngId, BngStatus bng, AddressReuse reuse) {
        for (OptedInBng sender : reuse.getBngsList()) {
            boolean isSame = bng.getIdentitiesList().stream()
                    .flatMap(each -> Stream.of(each.getName(), each.getIpv4(), each.getIpv6()))
                    .anyMatch(label -> !label.isEmpty() && label.equals(sender.getName()));
            if (isSame && sender.getLastTableMs() != 0 && !sender.getOverdue()) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        "BNG " + bngId + " is not silent, because its session table of "
                                + Texts.time(sender.getLastTableMs() / 1_000)
                                + " has arrived. Nothing was released. Repair its accounting or, if it has been switched off"
                                + " since, wait until it has missed three tables.");
            }
        }
    }

    /** An alert calls one of these BNGs silent, so "is not silent" would seem to contradict it. */
    static void requireNoReportingNamesake(String bngId, List<BngStatus> bngs) {
        long silent =
                bngs.stream().filter(bng -> bng.getState().equals("SILENT")).count();
        if (silent > 0 && silent < bngs.size()) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "One BNG " + bngId + " is silent, but another BNG with the same id is not silent, and the release"
                            + " would free its addresses too. Nothing was released. `nexus bng show` lists the pools of"
                            + " each. Release the silent one with --bng and --pool in each pool that only it"
                            + " uses.");
        }
    }

    /** The wait is a lower bound, because the node allows more time to a BNG that has recently needed it. */
    static String describeWait(BngStatus bng) {
        long waitSeconds = 2
                * bng.getPoolsList().stream()
                        .mapToLong(BngPool::getRequestedIntervalSeconds)
                        .filter(seconds -> seconds > 0)
                        .min()
                        .orElse(bng.getRequestedIntervalSeconds());
        if (waitSeconds == 0) {
            return " It has no lease to renew, so it never counts as silent.";
        }
        long lastSeconds = bng.getLastReportMs() / 1_000;
        String rule = " It counts as silent after at least " + waitSeconds + " s without an accounting packet";
        return lastSeconds == 0
                ? " It has sent no accounting yet." + rule + "."
                : " It last sent accounting at " + Texts.time(lastSeconds) + "." + rule + ", so not before "
                        + Texts.time(lastSeconds + waitSeconds) + ".";
    }

    private int releaseGateway(String bngId) {
        if (ifSilent) {
            requireSilent(bngId);
        }
        ReleaseGatewayRequest request = ReleaseGatewayRequest.newBuilder()
                .setGatewayId(bngId)
                .setPoolId(pool)
                .setRequestId(requestId.id)
                .build();
        ReleaseGatewayResponse response = server.call(client -> client.bulk().releaseGateway(request));
        if (server.json()) {
            server.show(response);
            return 0;
        }
        long kept = response.getKeptReleased();
        if (response.getPoolsCount() > 0) {
            server.show(poolTable(response));
        }
        server.print("Released " + Plurals.count(response.getReleased(), "allocation") + " of BNG " + bngId
                + (kept == 0
                        ? ""
                        : ", and " + kept + (kept == 1 ? " address" : " addresses") + " that it kept without a lease")
                + ".");
        if (response.getReleased() + kept > 0) {
            server.print("warning: a session that is still up keeps using its address. Nexus withholds the"
                    + " address until that session would have sent accounting, unless the BNG is silent.");
        }
        return 0;
    }

    private static Table poolTable(ReleaseGatewayResponse response) {
        boolean hasKept = response.getKeptReleased() > 0;
        Table table = hasKept
                ? new Table("POOL", "RELEASED", "WITHOUT LEASE", "TOKEN")
                : new Table("POOL", "RELEASED", "TOKEN");
        for (PoolRelease result : response.getPoolsList()) {
            if (hasKept) {
                table.row(result.getPoolId(), result.getReleased(), result.getKeptReleased(), result.getToken());
            } else {
                table.row(result.getPoolId(), result.getReleased(), result.getToken());
            }
        }
        return table;
    }

    private int releaseSubscriber() {
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setIp(new AddressConverter().convert(ip))
                .setDuid(duid)
                .setIaid(iaid == null ? 0 : iaid)
                .setRequestId(requestId.id)
                .setGeneration(generation)
                .build();
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            // A declined address is blocked, so no other subscriber gets it.
            ReleaseWarnings warnings =
                    decline ? new ReleaseWarnings(List.of()) : ReleaseWarnings.read(client, subscriber);
            ReleaseResponse response = Responses.await(send(client, request));
            show(response);
            warnings.about(response.getReleasedList()).forEach(server::warn);
        }
        return 0;
    }

    private CompletableFuture<ReleaseResponse> send(NexusClient client, ReleaseRequest request) {
        if (all) {
            return client.bulk()
                    .releaseSubscriber(ReleaseAllRequest.newBuilder()
                            .setSubscriberId(subscriber)
                            .setPoolId(pool)
                            .setRequestId(requestId.id)
                            .build());
        }
        return decline ? client.decline(request) : client.release(request);
    }

    private void show(ReleaseResponse response) {
        if (server.json()) {
            server.show(response);
        } else {
            server.show(Texts.allocations(response.getReleasedList()));
            String token = response.getToken().isEmpty() ? "" : ", token " + response.getToken();
            server.print((decline ? "declined" : "released") + token);
        }
    }
}
