package io.nexus.cli.command.data;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.export.KeaFormat;
import io.nexus.cli.transfer.export.LeaseFormat;
import io.nexus.cli.transfer.export.RadippoolFormat;
import io.nexus.cli.transfer.export.RadippoolFormat.PoolKey;
import io.nexus.statemachine.model.Family;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nexus export} for the lease formats of other servers. */
final class LeaseFormatOptions {
    @Option(
            names = "--subnet-id",
            paramLabel = "POOL=ID",
            description =
                    "kea4, kea6: the id of the pool's subnet in Kea. Repeatable. Default: 1, 2, ... in address order.")
    Map<String, Long> subnetIds = new LinkedHashMap<>();

    @Option(names = "--zone", paramLabel = "ZONE", description = "radippool: the database's time zone. Default: UTC.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--pool-key",
            paramLabel = "KEY",
            description = "radippool: the value of pool_key: username, mac, circuit or port. Default: username.")
    @Nullable
    PoolKey poolKey;

    @Option(
            names = "--nas",
            paramLabel = "BNG=ADDRESS",
            description =
                    "radippool: the NAS-IP-Address of a BNG that has not sent one; * stands for all others. Repeatable.")
    Map<String, String> nasAddresses = new LinkedHashMap<>();

    @Option(
            names = "--mac-format",
            paramLabel = "EXAMPLE",
            description =
                    "radippool: the notation of Calling-Station-Id. Default: as the BNG has sent it, or else aa:bb:cc:dd:ee:ff.")
    @Nullable
    String macExample;

    /** Returns null for the formats of Nexus. Rejects options that belong to another format. */
    @Nullable
    LeaseFormat leaseFormat(ExportCommand.Format format) {
        boolean isKea = format == ExportCommand.Format.kea4 || format == ExportCommand.Format.kea6;
        if (!isKea && !subnetIds.isEmpty()) {
            throw new CommandException(ExitCode.USAGE, "--subnet-id needs --format kea4 or kea6.");
        }
        if (format != ExportCommand.Format.radippool
                && (zone != null || poolKey != null || macExample != null || !nasAddresses.isEmpty())) {
            throw new CommandException(
                    ExitCode.USAGE, "--zone, --pool-key, --nas and --mac-format need --format radippool.");
        }
        return switch (format) {
            case csv, jsonl, config -> null;
            case kea4 -> new KeaFormat(Family.IPV4, subnetIds, Instant.now().getEpochSecond());
            case kea6 -> new KeaFormat(Family.IPV6, subnetIds, Instant.now().getEpochSecond());
            case radippool ->
                new RadippoolFormat(
                        Objects.requireNonNullElse(zone, ZoneId.of("UTC")),
                        Objects.requireNonNullElse(poolKey, PoolKey.username),
                        nasAddresses,
                        macExample);
        };
    }
}
