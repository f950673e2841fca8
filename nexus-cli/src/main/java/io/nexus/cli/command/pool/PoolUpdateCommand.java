package io.nexus.cli.command.pool;

import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.command.option.ForceOption;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus pool update}, which changes only the fields that the command line names. */
@Command(
        name = "update",
        description = {
            "Change the settings of a pool while it is in use.",
            "The CIDR or range can grow to one that contains it, or shrink to a part of it. A shrink"
                    + " completes once no allocations remain outside.",
            "Omitted settings keep their values. A list option replaces the whole list, and '' empties it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool update homes --ttl 7200 --threshold 80,95", "  nexus pool update homes --drain"})
final class PoolUpdateCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    ForceOption force = new ForceOption();

    @Parameters(paramLabel = "POOL", description = "Pool id.")
    String id = "";

    @Option(
            names = "--cidr",
            paramLabel = "CIDR",
            description = "Grow or shrink to this CIDR. The current CIDR cancels a pending shrink.")
    @Nullable
    String cidr;

    @Mixin
    PoolAddressOptions addresses = new PoolAddressOptions();

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "RANGE",
            description = "All CIDRs, addresses and ranges that are never allocated.")
    @Nullable
    List<String> exclusions;

    @Option(names = "--dns", split = ",", paramLabel = "ADDRESS", description = "All DNS servers.")
    @Nullable
    List<String> dns;

    @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "All metadata of the pool. Repeatable.")
    @Nullable
    Map<String, String> metadata;

    @Option(names = "--drain", negatable = true, description = "Stop new allocations and keep the existing ones.")
    @Nullable
    Boolean drain;

    @Mixin
    LeasePolicyOptions leasePolicy = new LeasePolicyOptions();

    @Override
    public Integer call() {
        List<String> fields = new ArrayList<>(leasePolicy.specifiedFields());
        fields.addAll(addresses.specifiedFields());
        PoolSpec.Builder spec =
                leasePolicy.applyTo(addresses.applyTo(PoolSpec.newBuilder().setId(id)));
        if (cidr != null) {
            spec.setCidr(cidr);
            fields.add("cidr");
        }
        if (exclusions != null) {
            spec.addAllExclusions(nonBlank(exclusions));
            fields.add("exclusions");
        }
        if (dns != null) {
            spec.addAllDns(nonBlank(dns));
            fields.add("dns");
        }
        if (metadata != null) {
            spec.putAllMetadata(metadata);
            fields.add("metadata");
        }
        if (drain != null) {
            spec.setDraining(drain);
            fields.add("draining");
        }
        UpdatePoolRequest request = UpdatePoolRequest.newBuilder()
                .setSpec(spec)
                .addAllFields(fields)
                .setForce(force.isSet)
                .build();
        Pool pool = server.call(client -> client.updatePool(requestId.applyTo(request)));
        PoolCommand.show(server, pool);
        return 0;
    }

    private static List<String> nonBlank(List<String> values) {
        return values.stream().filter(value -> !value.isBlank()).toList();
    }
}
