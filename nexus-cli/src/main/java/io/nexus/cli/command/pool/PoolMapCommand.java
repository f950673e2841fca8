package io.nexus.cli.command.pool;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.GetAddressMapRequest;
import io.nexus.api.v1.MapCell;
import io.nexus.api.v1.PoolMap;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus pool map}, which prints the cells of the address map. */
@Command(
        name = "map",
        description = {
            "Show the used and free parts of a pool or group.",
            "Adjacent parts that are entirely in the same state share a row."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool map homes", "  nexus pool map homes --prefix 100.64.0.0/24"})
final class PoolMapCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "POOL", description = "Id of a pool or pool group.")
    String id = "";

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Map only this part.")
    String prefix = "";

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        GetAddressMapRequest request = GetAddressMapRequest.newBuilder()
                .setId(id)
                .setPrefix(prefix)
                .setConsistency(freshness.consistency())
                .build();
        AddressMap map = server.call(client -> client.getAddressMap(request));
        if (server.json()) {
            server.show(map);
            return 0;
        }
        Table table = new Table("POOL", "FROM", "TO", "LEASED", "RESERVED", "WITHHELD", "FREE", "EXCLUDED");
        map.getPoolsList().forEach(pool -> addRows(table, pool));
        server.show(table);
        server.print(Texts.freshness(server.names().of(map.getAnsweredBy()), map.getAsOfList()));
        return 0;
    }

    private static void addRows(Table table, PoolMap pool) {
        List<MapCell> cells = pool.getCellsList();
        int first = 0;
        while (first < cells.size()) {
            MapCell cell = cells.get(first);
            int end = first + 1;
            while (end < cells.size() && isSameSingleState(cell, cells.get(end))) {
                end++;
            }
            int run = end - first;
            List<Object> row = new ArrayList<>(List.of(
                    pool.getPoolId(),
                    cell.getPrefix(),
                    run == 1 ? "-" : cells.get(end - 1).getPrefix()));
            counts(cell).forEach(count -> row.add(cell.hasAddresses() ? String.valueOf(run * count) : "-"));
            table.row(row.toArray());
            first = end;
        }
    }

    private static boolean isSameSingleState(MapCell cell, MapCell other) {
        return counts(cell).equals(counts(other))
                && counts(cell).stream().filter(count -> count > 0).count() == 1;
    }

    private static List<Long> counts(MapCell cell) {
        AddressCounts counts = cell.getAddresses();
        return List.of(
                counts.getLeased(),
                counts.getReserved(),
                counts.getWithheld(),
                counts.getFree(),
                cell.getNotAllocatable());
    }
}
