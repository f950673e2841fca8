package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.export.LeaseDurationAdvice;
import io.nexus.cli.transfer.export.RadippoolFormat.PoolKey;
import io.nexus.cli.transfer.export.RadippoolStatements;
import io.nexus.cli.transfer.export.ReportedSessions;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.server.mapping.BngMapper;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.UnitRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code nexus pool share}. An address changes sides in three steps: the giver stops handing it out, the taker learns
 * who uses it, and the taker starts. Nexus cannot see the old allocator stop, so the operator confirms that with {@code --take}.
 */
@Command(
        name = "share",
        description = {
            "Divide a pool between Nexus and another allocator.",
            "Nexus records the sessions in the old allocator's share, but gives no login an address of it. A larger share"
                    + " applies at once. For a smaller one, change the old allocator first, and then repeat the command with --take."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus pool share homes --old all",
            "  nexus pool share homes --old 10.0.0.128/25 --radippool main",
            "  nexus pool share homes --old 10.0.0.128/25 --take"
        })
final class PoolShareCommand implements Callable<Integer> {
    /** The time from an allocation until its session has started. */
    private static final long LOGIN_SECONDS = 30;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "POOL", description = "Pool id.")
    String id = "";

    @Option(
            names = "--old",
            paramLabel = "SHARE",
            description = "The old allocator's share: all, none, a range, or the top of the pool, such as 50%%.")
    @Nullable
    String old;

    @Option(
            names = "--radippool",
            paramLabel = "NAME",
            converter = NonEmptyConverter.class,
            description = "Print SQL for this Pool-Name of FreeRADIUS. All other output goes to standard error.")
    @Nullable
    String poolName;

    @Option(
            names = "--pool-key",
            paramLabel = "KEY",
            description = "The pool_key of sqlippool: port, username, mac or circuit. Default: port.")
    PoolKey poolKey = PoolKey.port;

    @Option(names = "--take", description = "The old allocator keeps to its smaller share, so Nexus may take the rest.")
    boolean takes;

    @Option(
            names = "--wait",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description =
                    "How long --take waits for accounting packets of the old allocator's last logins. Default: one interim interval and 30 seconds.")
    @Nullable
    Long waitSeconds;

    @Option(names = "--accept-risk", description = "Take addresses although accounting is missing.")
    boolean acceptsRisk;

    @Option(names = "--dry-run", description = "Show both sides, change nothing and print no SQL.")
    boolean isDryRun;

    @Override
    public Integer call() throws InterruptedException {
        if (takes && (old == null || poolName != null)) {
            throw new CommandException(
                    ExitCode.USAGE, "--take needs --old. Run the SQL of --radippool in an earlier call.");
        }
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            Pool pool = read(client);
            PoolShare current = PoolShare.of(KnownPool.of(pool.getSpec()));
            PoolShare wanted = old == null ? current : PoolShare.parse(current.pool(), old);
            validate(pool, current, wanted);
            boolean shrinks = !wanted.contains(current);
            boolean applies = old != null && !isDryRun && (takes || !shrinks);
            if (applies) {
                if (shrinks) {
                    awaitReports(client, pool);
                }
                // Even an unchanged share is sent, because an interrupted call may not have reached the pool's segment.
                Responses.await(client.updatePool(UpdatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId(id).setSharedRange(wanted.text()))
                        .addFields("shared_range")
                        .setTakeShare(shrinks)
                        .build()));
            }
            // Read after the update, the leases include every login that Nexus has served from the share.
            PoolUse use = PoolUse.read(client, id);
            boolean handsOver = old != null && !shrinks && wanted.range() != null;
            ReportedSessions sessions = handsOver ? ReportedSessions.read(client, List.of(pool)) : null;
            if (poolName != null && !isDryRun) {
                RadippoolStatements sql = new RadippoolStatements(poolName, server::printExact);
                List<String> rows = filter(
                        wanted.addresses(wanted.oldUnits()),
                        address -> !use.fixed().contains(address));
                if (old != null) {
                    List<String> others = new ArrayList<>(wanted.addresses(wanted.nexusUnits()));
                    others.addAll(filter(use.fixed(), wanted::contains));
                    sql.delete(others);
                    sql.showRemaining(others);
                }
                if (sessions != null) {
                    sql.deleteExpired(filter(rows, address -> use.contains(address) && !current.contains(address)));
                    sql.insert(rows, use.leases(), sessions, poolKey);
                }
                sql.unpin(filter(rows, address -> !use.contains(address)));
            }
            show(wanted, use);
            if (sessions != null) {
                LeaseDurationAdvice leaseDuration = new LeaseDurationAdvice(sessions);
                use.leases().values().forEach(leaseDuration::add);
                leaseDuration.text().ifPresent(this::note);
            }
            advise(current, wanted, applies);
        }
        return 0;
    }

    private Pool read(NexusClient client) {
        return Responses.await(client.getPool(GetPoolRequest.newBuilder()
                .setId(id)
                .setConsistency(ReadAt.OWNER.consistency())
                .build()));
    }

    private void validate(Pool pool, PoolShare current, PoolShare wanted) {
        if (!wanted.contains(current) && !current.contains(wanted)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The share must contain " + current.text() + " or lie inside it. To shift it, take two steps.");
        }
        if (poolName != null
                && (current.pool().addresses().first().family() != Family.IPV4
                        || pool.getSize() > RadippoolStatements.POOL_SIZE_MAX)) {
            throw new CommandException(ExitCode.USAGE, "--radippool needs an IPv4 pool of at most a /10.");
        }
        // A learning pool must be able to give addresses up, because a restore may have brought back an earlier share.
        if ((takes || poolName != null)
                && !isDryRun
                && !Set.of("ACTIVE", "DRAINING").contains(pool.getState())) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "Pool " + id + " is " + pool.getState().toLowerCase(Locale.ROOT)
                            + ", so its free addresses are not settled. See `nexus pool show " + id + "`.");
        }
    }

    /** Waits until each session of the old allocator has reported, even one whose Start was lost. */
    private void awaitReports(NexusClient client, Pool pool) throws InterruptedException {
        long interval = reportingBngs(client).stream()
                .mapToLong(bng -> bng.getObservedIntervalSeconds() > 0
                        ? bng.getObservedIntervalSeconds()
                        : bng.getRequestedIntervalSeconds())
                .max()
                .orElse(0);
        long seconds = waitSeconds != null ? waitSeconds : interval + LOGIN_SECONDS;
        note("Waiting " + seconds + " s for accounting packets of the old allocator's last logins.");
        TimeUnit.SECONDS.sleep(seconds);
        reportingBngs(client);
        if (!read(client).getSpec().equals(pool.getSpec())) {
            throw new CommandException(ExitCode.REFUSED, "Pool " + id + " has changed meanwhile. Start again.");
        }
    }

    /** Returns the BNGs with leases in the pool, or refuses if Nexus may not know all their sessions. */
    private List<BngStatus> reportingBngs(NexusClient client) {
        List<BngStatus> bngs = PoolUse.read(client, id).leases().values().stream()
                .map(Allocation::getGatewayId)
                .filter(name -> !name.isEmpty())
                .distinct()
                .flatMap(name -> Responses.await(client.listBngs(ListBngsRequest.newBuilder()
                                .setNameOrAddress(name)
                                .build()))
                        .getBngsList()
                        .stream())
                .filter(bng -> !BngMapper.isOnApi(bng))
                .filter(bng -> bng.getPoolsList().stream()
                        .anyMatch(each -> each.getPoolId().equals(id) && each.getLeases() > 0))
                .toList();
        if (!acceptsRisk
                && (bngs.isEmpty()
                        || bngs.stream().anyMatch(bng -> !bng.getState().equals("REPORTING")))) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "Pool " + id + " lacks the accounting of a BNG, so Nexus could hand out an address in use."
                            + " See `nexus bng list`. To go on anyway, add --accept-risk.");
        }
        return bngs;
    }

    private void show(PoolShare share, PoolUse use) {
        Table table = new Table("SIDE", "SIZE", "IN USE", "FREE", "ADDRESSES");
        Map<String, Object> json = new LinkedHashMap<>();
        for (boolean isOld : List.of(false, true)) {
            List<UnitRange> units = isOld ? share.oldUnits() : share.nexusUnits();
            List<String> ranges = share.ranges(units);
            long size = units.stream().mapToLong(UnitRange::count).sum();
            long used = use.count(address -> share.isAllocatable(address) && share.contains(address) == isOld);
            String side = isOld ? "old allocator" : "Nexus";
            table.row(side, size, used, size - used, ranges.isEmpty() ? "-" : String.join(",", ranges));
            json.put(
                    isOld ? "old" : "nexus",
                    new TreeMap<>(Map.of("size", size, "in_use", used, "free", size - used, "ranges", ranges)));
            if (used == size) {
                note((isOld ? "The old allocator" : side)
                        + " has no free address in this division, so it must get no logins.");
            }
        }
        if (poolName != null) {
            table.print(server.err(), new Colors(false));
            server.err().flush();
        } else if (server.json()) {
            server.print(JsonOutput.write(json));
        } else {
            server.show(table);
        }
    }

    private void advise(PoolShare current, PoolShare wanted, boolean isApplied) {
        String command = "nexus pool share " + id + " --old " + (wanted.range() == null ? "none" : wanted.text());
        if (isDryRun) {
            note("Dry run: nothing has changed.");
        } else if (old != null && !isApplied) {
            note("Nexus has not changed yet. "
                    + (poolName == null
                            ? "Limit the old allocator to its addresses (--radippool prints SQL)"
                            : "Check that the SQL shows no row under not_deleted")
                    + ", then run: " + command + " --take");
        } else if (!current.contains(wanted) && poolName == null) {
            note("Before the old allocator gets further addresses, it must know their leases:"
                    + " add --radippool, or load `nexus export --pool " + id + "`.");
        } else if (current.range() == null && wanted.range() != null) {
            note(
                    "The SQL trusts the rows that exist. If the table has been out of use, empty it and repeat this command.");
        }
    }

    private void note(String text) {
        server.err().println(text);
        server.err().flush();
    }

    private static List<String> filter(Collection<String> addresses, Predicate<String> test) {
        return addresses.stream().filter(test).toList();
    }
}
