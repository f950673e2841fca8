package io.nexus.cli.command.pool;

import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Forecast;
import io.nexus.api.v1.GetPoolRequest;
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
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "pool",
        description = "Create, list, show, change and delete pools.",
        subcommands = {
            PoolCommand.Create.class,
            PoolCommand.ListAll.class,
            PoolCommand.Show.class,
            PoolUpdateCommand.class,
            PoolDeleteCommand.class
        })
public final class PoolCommand {
    @Command(
            name = "create",
            description = {
                "Create a pool. Repeating it with the same settings changes nothing.",
                "A released address is held for its last owner for an hour, but given away when the pool has nothing else",
                "left; with --hold-policy strict nobody else gets it, also in a full pool."
            })
    static final class Create implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(paramLabel = "POOL", description = "id of the new pool")
        String id = "";

        @Option(names = "--cidr", paramLabel = "CIDR", description = "all of it: 100.64.0.0/16, or a range first-last")
        String cidr = "";

        @Mixin
        PoolAddressOptions addresses = new PoolAddressOptions();

        @Option(
                names = "--prefix-length",
                paramLabel = "N",
                description = "length handed out; required for an IPv6 CIDR")
        int prefixLength;

        @Option(names = "--gateway", paramLabel = "ADDRESS", description = "address that is never handed out")
        String gateway = "";

        @Option(
                names = "--exclude",
                split = ",",
                paramLabel = "RANGE",
                description = "addresses that are never handed out: CIDR, address or first-last; repeatable")
        List<String> exclusions = List.of();

        @Option(names = "--dns", split = ",", paramLabel = "ADDRESS", description = "name servers; repeatable")
        List<String> dns = List.of();

        @Option(names = "--space", paramLabel = "SPACE", description = "address space (VRF). Default: default")
        String space = "";

        @Option(names = "--ttl", paramLabel = "SECONDS", description = "default lease time; 0: permanent")
        long ttlSeconds;

        @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "free text kept with the pool; repeatable")
        Map<String, String> metadata = new LinkedHashMap<>();

        @Option(
                names = "--replicas",
                paramLabel = "N",
                description = {
                    "1: the pool lives on one node alone, which gives addresses out even when it reaches no other node.",
                    "The price: nobody else can give them out, and what it has answered is on that one disk. Stays so."
                })
        int replicas;

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description =
                        "with --replicas 1: that node, by name or id. Default: the one with the fewest such pools")
        String node = "";

        @Mixin
        LeasePolicyOptions terms = new LeasePolicyOptions();

        @Override
        public Integer call() {
            if (cidr.isEmpty() && addresses.range == null) {
                throw new CommandException(
                        ExitCode.USAGE, "Missing required option: '--cidr=CIDR' or '--range=FIRST-LAST'");
            }
            PoolSpec spec = terms.putTo(addresses.putTo(PoolSpec.newBuilder()))
                    .setId(id)
                    .setCidr(cidr)
                    .setPrefixLength(prefixLength)
                    .setGateway(gateway)
                    .addAllExclusions(exclusions)
                    .addAllDns(dns)
                    .setSpace(space)
                    .setDefaultTtlSeconds(ttlSeconds)
                    .putAllMetadata(metadata)
                    .setReplicas(replicas)
                    .build();
            CreatePoolRequest request =
                    CreatePoolRequest.newBuilder().setSpec(spec).setNode(node).build();
            Pool pool = server.call(client -> client.createPool(requestId.on(request)));
            PoolAddressOptions.requireApplied(spec, pool.getSpec());
            show(server, pool);
            return 0;
        }
    }

    @Command(name = "list", description = "All pools with their use.")
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(names = "--space", paramLabel = "SPACE", description = "only of this address space")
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
                server.print("no pools yet; create one: nexus pool create v4 --cidr 100.64.0.0/16");
            } else {
                server.show(table(response.getPoolsList()));
            }
            return 0;
        }
    }

    @Command(name = "show", description = "One pool with its settings and use.")
    static final class Show implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "POOL", description = "pool id")
        String id = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            GetPoolRequest request = GetPoolRequest.newBuilder()
                    .setId(id)
                    .setConsistency(freshness.consistency())
                    .build();
            show(server, server.call(client -> client.getPool(request)));
            return 0;
        }
    }

    static void show(ServerOptions server, Pool pool) {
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
        table.row("hands out", "/" + spec.getPrefixLength())
                .row("space", spec.getSpace())
                .row("gateway", PoolAddressOptions.gateway(spec))
                .row("excluded", spec.getExclusionsCount() == 0 ? "-" : String.join(", ", spec.getExclusionsList()))
                .row("dns", spec.getDnsCount() == 0 ? "-" : String.join(", ", spec.getDnsList()))
                .row("lease", spec.getDefaultTtlSeconds() == 0 ? "permanent" : spec.getDefaultTtlSeconds() + " s")
                .row("at rest", pool.getResting() + ": held, in quarantine or declined")
                .row("state", pool.getState().toLowerCase(Locale.ROOT))
                .row("segment", "segment " + pool.getSegment() + ", instance " + pool.getInstance())
                .row(
                        "owner",
                        pool.getOwner().isEmpty() ? "unknown" : server.names().of(pool.getOwner()))
                .row("replicas", replicas(pool))
                .row("use", use(pool))
                .row("free", Math.max(0, pool.getSize() - inUse(pool) - pool.getResting()))
                .row("net rate", rate(pool.getForecast()))
                .row("forecast", forecast(pool.getForecast()));
        if (pool.hasShrinking()) {
            table.row("shrinking", shrinking(pool.getShrinking()));
        }
        if (pool.getThresholdCrossed() > 0) {
            table.row("crossed", pool.getThresholdCrossed() + " %");
        }
        PoolAddressOptions.show(spec, table);
        LeasePolicyOptions.show(spec, table);
        spec.getMetadataMap().forEach((key, value) -> table.row("meta " + key, value));
        if (!pool.getToken().isEmpty()) {
            table.row("token", pool.getToken());
        }
        server.show(table);
    }

    private static Table table(List<Pool> pools) {
        Table table =
                new Table("POOL", "SPACE", "CIDR", "GIVES", "ALLOCATED", "SIZE", "USE", "SEGMENT", "NODE", "STATE");
        for (Pool pool : pools) {
            table.row(
                    pool.getSpec().getId(),
                    pool.getSpec().getSpace(),
                    addresses(pool.getSpec()),
                    "/" + pool.getSpec().getPrefixLength(),
                    pool.getAllocated(),
                    pool.getSize(),
                    String.format(Locale.ROOT, "%.1f %%", pool.getUtilization() * 100),
                    pool.getSegment(),
                    pool.getNode().isEmpty() ? "-" : pool.getNode(),
                    pool.getState().toLowerCase(Locale.ROOT));
        }
        return table;
    }

    /** The range of a pool, or else its CIDR. */
    public static String addresses(PoolSpec spec) {
        return spec.getRange().isEmpty() ? spec.getCidr() : spec.getRange();
    }

    private static String replicas(Pool pool) {
        return pool.getSpec().getReplicas() == 1
                ? "1: on node " + (pool.getNode().isEmpty() ? "?" : pool.getNode()) + " alone"
                : "as the cluster's segments have";
    }

    private static String shrinking(Shrinking shrinking) {
        String to = "to " + (shrinking.getRange().isEmpty() ? shrinking.getCidr() : shrinking.getRange()) + ", ";
        if (shrinking.getAllocated() == 0) {
            return to + "nobody has anything in the rest: done in a moment";
        }
        long last = shrinking.getLastEndsAt();
        String until = last == 0
                ? ""
                : last < 0 ? "; one of them for good" : "; the last lease ends at " + Instant.ofEpochSecond(last);
        return to + shrinking.getAllocated() + " still in use outside" + until;
    }

    private static String rate(Forecast forecast) {
        return !forecast.hasNetPerHour1H()
                ? "not known yet: the node has watched the pool for " + forecast.getObservedSeconds() + " s"
                : String.format(
                        Locale.ROOT,
                        "%+.1f an hour (last hour), %+.1f an hour (last day)",
                        forecast.getNetPerHour1H(),
                        forecast.getNetPerHour24H());
    }

    private static String forecast(Forecast forecast) {
        if (!forecast.hasNetPerHour1H()) {
            return "not known yet";
        }
        long seconds = forecast.getFullInSeconds();
        if (seconds < 0) {
            return "not filling";
        }
        Duration left = Duration.ofSeconds(seconds);
        if (left.toDays() > 0) {
            return "full in about " + left.toDays() + " d " + left.toHoursPart() + " h";
        }
        return left.toHours() > 0
                ? "full in about " + left.toHours() + " h " + left.toMinutesPart() + " min"
                : "full in about " + left.toMinutes() + " min";
    }

    private static String use(Pool pool) {
        return String.format(
                Locale.ROOT, "%d of %d (%.2f %%)", inUse(pool), pool.getSize(), pool.getUtilization() * 100);
    }

    /** Of what the pool keeps. */
    private static long inUse(Pool pool) {
        return pool.getAllocated() - pool.getShrinking().getAllocated();
    }
}
