package io.nexus.cli.command.allocation;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.IaidConverter;
import picocli.CommandLine.Option;

/** The options that {@code allocate}, {@code confirm} and {@code renew} share. */
final class LeaseOptions {
    @Option(
            names = "--ttl",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Lease time from now. Default: the pool's.")
    long ttlSeconds;

    @Option(names = "--duid", paramLabel = "HEX", description = "DHCPv6 client id (DUID).")
    String duid = "";

    @Option(
            names = "--iaid",
            paramLabel = "N",
            converter = IaidConverter.class,
            description = "DHCPv6 identity association id.")
    int iaid;

    @Option(names = "--bng", paramLabel = "BNG", description = "BNG id, stored with the allocation.")
    String gateway = "";

    @Option(names = "--circuit", paramLabel = "ID", description = "Circuit id, stored with the allocation.")
    String circuit = "";

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description = "Request id of an earlier run, to retry it without a second effect. Default: a new id.")
    String requestId = "";
}
