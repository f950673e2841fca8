package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AwaitedBng;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Forecast;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.GetUsageRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Shrinking;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.DurationText;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.TypedAddresses;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code nexus pool} with its {@code create}, {@code list} and {@code show} subcommands, and prints pools.
 */
@Command(
        name = "pool",
        description = "Create, inspect, change and delete pools.",
        subcommands = {
            PoolCommand.Create.class,
            PoolCommand.ListAll.class,
            PoolCommand.Show.class,
            PoolUsageCommand.class,
            PoolMapCommand.class,
            DismissCollisionsCommand.class,
            PoolUpdateCommand.class,
            PoolShareCommand.class,
            PoolDeleteCommand.class,
            PoolRepairCommands.Learn.class,
            PoolRepairCommands.Resume.class,
            PoolRepairCommands.ReleaseSuspects.class,
            PoolRepairCommands.ReleaseDeclined.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool create homes --cidr 100.64.0.0/16", "  nexus pool show homes"})
public final class PoolCommand {
    @Command(
            name = "create",
            description = {
                "Create a pool.",
                "Repeating the command with the same settings changes nothing. By default, a released"
                        + " address stays on hold for its last holder for an hour, unless the pool is full. With"
                        + " --hold-policy strict, it stays on hold even then."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  nexus pool create homes --cidr 100.64.0.0/16 --gateway 100.64.0.1",
                "  nexus pool create homes6 --cidr 2001:db8::/32 --prefix-length 56"
            })
    static final class Create implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(paramLabel = "POOL", description = "Id of the new pool.")
        String id = "";

        @Option(
                names = "--cidr",
                paramLabel = "CIDR",
                description = "The pool's CIDR, such as 100.64.0.0/16, or a range FIRST-LAST.")
        String cidr = "";

        @Mixin
        PoolAddressOptions addresses = new PoolAddressOptions();

        @Option(
                names = "--prefix-length",
                paramLabel = "N",
                description = "Length of the allocated prefixes. Required for an IPv6 CIDR.")
        int prefixLength;

        @Option(
                names = "--exclude",
                split = ",",
                paramLabel = "RANGE",
                description = "CIDR, address or range FIRST-LAST that is never allocated. Repeatable.")
        List<String> exclusions = List.of();

        @Option(names = "--dns", split = ",", paramLabel = "ADDRESS", description = "DNS server. Repeatable.")
        List<String> dns = List.of();

        @Option(names = "--space", paramLabel = "SPACE", description = "Address space (VRF). Default: default.")
        String space = "";

        @Option(
                names = "--meta",
                paramLabel = "KEY=VALUE",
                description = "Metadata to store with the pool. Repeatable.")
        Map<String, String> metadata = new LinkedHashMap<>();

        @Option(
                names = "--replicas",
                paramLabel = "N",
                description = {
                    "1 creates a single-replica pool, whose node allocates even when it reaches no other node.",
                    "No other node can allocate from it, and a write is acknowledged from that one disk. This"
                            + " cannot be changed later."
                })
        int replicas;

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description =
                        "Name or id of the node for --replicas 1. Default: the node with the fewest single-replica pools.")
        String node = "";

        @Mixin
        LeasePolicyOptions leasePolicy = new LeasePolicyOptions();

        @Spec
        @Nullable
        CommandSpec command;

        @Override
        public Integer call() {
            if (cidr.isEmpty() && addresses.range == null) {
                throw new CommandException(
                        ExitCode.USAGE, "Missing required option: '--cidr=CIDR' or '--range=FIRST-LAST'");
            }
            requireIpv6ForPrefixes();
            PoolSpec spec = leasePolicy
                    .applyTo(addresses.applyTo(PoolSpec.newBuilder()))
                    .setId(id)
                    .setCidr(cidr)
                    .setPrefixLength(prefixLength)
                    .addAllExclusions(exclusions)
                    .addAllDns(dns)
                    .setSpace(space)
                    .putAllMetadata(metadata)
                    .setReplicas(replicas)
                    .build();
            CreatePoolRequest request =
                    CreatePoolRequest.newBuilder().setSpec(spec).setNode(node).build();
            Pool pool;
            try {
                pool = server.call(client -> client.createPool(requestId.applyTo(request)));
            } catch (NexusClientException refusal) {
                throw CreateRefusals.explainPool(
                        refusal,
                        server,
                        spec,
                        Objects.requireNonNull(command).commandLine().getParseResult());
            }
            PoolAddressOptions.requireApplied(spec, pool.getSpec());
            show(server, pool);
            return 0;
        }

        /** The API ignores the prefix length of an IPv4 pool, and released programs rely on that. */
        private void requireIpv6ForPrefixes() {
            Parsed<AddressRange> parsed =
                    TypedAddresses.range(cidr.isEmpty() ? Objects.requireNonNull(addresses.range) : cidr);
            boolean isIpv4 = parsed.isOk() && parsed.get().first().family() == Family.IPV4;
            if (isIpv4 && prefixLength != 0 && prefixLength != Family.IPV4.bits()) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "--prefix-length " + prefixLength
                                + " does not apply to an IPv4 pool, which allocates single addresses (/32). Omit it; --cidr sets the subnet.");
            }
        }
    }

    @Command(
            name = "list",
            description = "List all pools with their utilization.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus pool list"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(names = "--space", paramLabel = "SPACE", description = "List only this address space.")
        String space = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            ListPoolsResponse response = server.call(client -> client.listPools(ListPoolsRequest.newBuilder()
                    .setSpace(space)
                    .setConsistency(freshness.consistency())
                    .build()));
            if (server.json()) {
                server.show(response);
            } else if (response.getPoolsCount() == 0) {
                server.print("There are no pools. Create one with `nexus pool create homes --cidr 100.64.0.0/16`.");
            } else {
                server.show(table(response.getPoolsList()));
            }
            return 0;
        }
    }

    @Command(
            name = "show",
            description = "Show a pool's settings and utilization.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus pool show homes"})
    static final class Show implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "POOL", description = "Pool id.")
        String id = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            GetPoolRequest request = GetPoolRequest.newBuilder()
                    .setId(id)
                    .setConsistency(freshness.consistency())
                    .build();
            Pool pool = server.call(client -> client.getPool(request));
            GetUsageRequest usage = GetUsageRequest.newBuilder()
                    .setId(id)
                    .setConsistency(freshness.consistency())
                    .build();
            show(
                    server,
                    pool,
                    table -> table.row(
                            "forecast", PoolUsageCommand.outlook(server.call(client -> client.getUsage(usage)))));
            return 0;
        }
    }

    /** Shows a pool after a change. It has no forecast, because a second request could fail although the change has succeeded. */
    static void show(ServerOptions server, Pool pool) {
        pool.getWarningsList().forEach(server::warn);
        show(server, pool, table -> {});
    }

    private static void show(ServerOptions server, Pool pool, Consumer<Table> addForecast) {
        if (server.json()) {
            server.show(pool);
            return;
        }
        PoolSpec spec = pool.getSpec();
        Table table = new Table("POOL", spec.getId());
        if (spec.getRange().isEmpty()) {
            table.row("cidr", spec.getCidr());
        } else {
            table.row("range", spec.getRange()).row("subnet", spec.getCidr());
        }
        table.row("prefix length", "/" + spec.getPrefixLength())
                .row("space", spec.getSpace())
                .row("gateway", PoolAddressOptions.gateway(spec))
                .row("excluded", spec.getExclusionsCount() == 0 ? "-" : String.join(", ", spec.getExclusionsList()))
                .row("dns", spec.getDnsCount() == 0 ? "-" : String.join(", ", spec.getDnsList()))
                .row(
                        "lease",
                        spec.getDefaultTtlSeconds() == 0
                                ? "permanent"
                                : DurationText.describe(spec.getDefaultTtlSeconds()))
                .row("state", pool.getState().toLowerCase(Locale.ROOT))
                .row("segment", "segment " + pool.getSegment() + ", instance " + pool.getInstance())
                .row(
                        "leader",
                        pool.getOwner().isEmpty() ? "unknown" : server.names().of(pool.getOwner()))
                .row("replicas", replicas(pool));
        AddressStateText.addRows(pool.getSize(), pool.getAddresses(), false, table);
        table.row("net rate", rate(pool.getForecast()));
        addForecast.accept(table);
        if (pool.hasLearning()) {
            table.row("lost writes", pool.getLearning().getSummary());
            pool.getLearning().getAwaitedList().forEach(bng -> table.row("awaits", describe(bng)));
        }
        if (pool.hasTableWait()) {
            for (String bng : pool.getTableWait().getBngsList()) {
                table.row(
                        "awaits",
                        bng + ": its table; at the risk of duplicate addresses, `"
                                + TableWaitStatus.waiveCommand(spec.getId(), bng) + "` ends this wait");
            }
        }
        if (pool.hasReuse()) {
            ReuseRows.show(pool.getReuse(), table);
        }
        if (pool.hasShrinking()) {
            table.row("shrinking", shrinking(pool));
        }
        if (pool.getThresholdCrossed() > 0) {
            table.row("crossed", pool.getThresholdCrossed() + " %");
        }
        PoolAddressOptions.show(pool, table);
        LeasePolicyOptions.show(spec, table);
        spec.getMetadataMap().forEach((key, value) -> table.row("meta " + key, value));
        if (!pool.getToken().isEmpty()) {
            table.row("token", pool.getToken());
        }
        server.show(table);
    }

    private static String describe(AwaitedBng bng) {
        if (bng.getAwaitsTable()) {
            return bng.getName() + ": its table" + (bng.getSilent() ? ", but its calls do not reach this pool" : "");
        }
        return bng.getName() + ": " + (bng.getSilent() ? "silent" : bng.getPercent() + " %");
    }

    private static Table table(List<Pool> pools) {
        Table table = new Table(
                "POOL",
                "SPACE",
                "CIDR",
                "LENGTH",
                "SIZE",
                "LEASED",
                "RESERVED",
                "WITHHELD",
                "FREE",
                "USED",
                "SEGMENT",
                "NODE",
                "STATE");
        for (Pool pool : pools) {
            AddressCounts counts = pool.getAddresses();
            table.row(
                    pool.getSpec().getId(),
                    pool.getSpec().getSpace(),
                    addresses(pool.getSpec()),
                    "/" + pool.getSpec().getPrefixLength(),
                    pool.getSize(),
                    AddressStateText.figure(counts, counts.getLeased()),
                    AddressStateText.figure(counts, counts.getReserved()),
                    AddressStateText.figure(counts, counts.getWithheld()),
                    AddressStateText.figure(counts, counts.getFree()),
                    AddressStateText.used(counts),
                    pool.getSegment(),
                    pool.getNode().isEmpty() ? "-" : pool.getNode(),
                    pool.getState().toLowerCase(Locale.ROOT));
        }
        return table;
    }

    /** Returns the pool's range, or its CIDR if it has no range. */
    public static String addresses(PoolSpec spec) {
        return spec.getRange().isEmpty() ? spec.getCidr() : spec.getRange();
    }

    private static String replicas(Pool pool) {
        return pool.getSpec().getReplicas() == 1
                ? "1: on node " + (pool.getNode().isEmpty() ? "?" : pool.getNode()) + " only"
                : "cluster default";
    }

    private static String shrinking(Pool pool) {
        Shrinking shrinking = pool.getShrinking();
        String to = "to " + (shrinking.getRange().isEmpty() ? shrinking.getCidr() : shrinking.getRange()) + ", ";
        if (shrinking.getAllocated() == 0) {
            return to + "no allocations remain outside; finishing " + shrinkEnd(pool);
        }
        long last = shrinking.getLastEndsAt();
        String until = last == 0
                ? ""
                : last < 0
                        ? "; at least one is permanent"
                        : "; the last lease expires at " + Instant.ofEpochSecond(last);
        return to + shrinking.getAllocated() + " still in use outside" + until;
    }

    private static String shrinkEnd(Pool pool) {
        List<String> conditions = new ArrayList<>();
        if (pool.getState().equals("LEARNING")) {
            conditions.add("the pool has resumed");
        }
        if (pool.getSuspect() > 0) {
            conditions.add("no address outside is suspect (see `nexus pool release-suspects`)");
        }
        if (pool.getSpec().getBlockLength() != 0 || PoolAddressOptions.hasPausedBlocks(pool)) {
            conditions.add("no block outside is bound or resting, and any pause is over");
        }
        return conditions.isEmpty() ? "shortly" : "once " + String.join(", and ", conditions);
    }

    static String rate(Forecast forecast) {
        return !forecast.hasNetPerHour1H()
                ? "not known yet: the node has observed the pool for "
                        + DurationText.describe(forecast.getObservedSeconds())
                : String.format(
                        Locale.ROOT,
                        "%+.1f per hour (last hour), %+.1f per hour (last day)",
                        forecast.getNetPerHour1H(),
                        forecast.getNetPerHour24H());
    }
}
