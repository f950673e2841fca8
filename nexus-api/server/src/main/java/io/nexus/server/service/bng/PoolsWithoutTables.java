package io.nexus.server.service.bng;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.OptInRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The IPv4 pools in which a RADIUS BNG has sessions, although it sends its tables only for other pools. Other pools do not count, because
 * many BNGs cannot list their IPv6 prefixes.
 *
 * @param poolIds sorted, and not empty
 */
public record PoolsWithoutTables(String label, List<String> poolIds) {
    /** Returns one entry for each such BNG, in the order of the labels. Visits every pool, and reads only memory. */
    public static List<PoolsWithoutTables> find(PoolDirectory directory, Map<String, TableSender> senders) {
        Map<String, SortedSet<String>> found = new TreeMap<>();
        for (PoolEntry pool : senders.isEmpty() ? List.<PoolEntry>of() : directory.all()) {
            if (RadiusAttribute.of(pool.spec()) != RadiusAttribute.FRAMED_IP_ADDRESS || directory.isRestoring(pool)) {
                continue;
            }
            List<OptInRow> optedIn = directory.ownOptIns(pool.instance());
            for (BngRow row : directory.bngsIn(pool.instance())) {
                if (row.leases() > 0
                        && !row.bng().isOnApi()
                        && optedIn.stream().noneMatch(optIn -> covers(optIn, row))) {
                    identities(row)
                            .flatMap(bng -> Stream.of(bng.name(), bng.ipv4(), bng.ipv6(), bng.source()))
                            .map(senders::get)
                            .filter(Objects::nonNull)
                            .filter(sender -> sender.optIns().stream().anyMatch(each -> covers(each.row(), row)))
                            .findFirst()
                            .ifPresent(sender -> found.computeIfAbsent(sender.label(), label -> new TreeSet<>())
                                    .add(pool.spec().id()));
                }
            }
        }
        return found.entrySet().stream()
                .map(each -> new PoolsWithoutTables(each.getKey(), List.copyOf(each.getValue())))
                .toList();
    }

    private static boolean covers(OptInRow optIn, BngRow row) {
        return optIn.mayBe(row.bng()) || (row.alias() != null && optIn.mayBe(row.alias()));
    }

    private static Stream<Bng> identities(BngRow row) {
        return Stream.concat(Stream.of(row.bng()), Stream.ofNullable(row.alias()));
    }
}
