package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** Compares the allocations in a file with the cluster. It streams each named pool once and retains none of it. */
public final class ImportPlan {
    private final List<ImportRow> rows;
    private final Map<ImportRow.Unit, ImportRow> byUnit = new HashMap<>();
    private final Map<ImportRow.Holder, ImportRow> byHolder = new HashMap<>();
    private long allocationsRead;

    public ImportPlan(List<ImportRow> rows) {
        this.rows = rows;
        rows.stream().filter(row -> row.state() != State.ENDED).forEach(row -> {
            byUnit.put(row.unit(), row);
            byHolder.put(row.holder(), row);
        });
    }

    /** Returns the ids of the pools that the rows name. */
    public Set<String> pools() {
        Set<String> pools = new TreeSet<>();
        rows.forEach(row -> pools.add(row.poolId()));
        return pools;
    }

    /**
     * Marks rows as unchanged, conflicting or ended. Blocks.
     *
     * @param existing the ids of the cluster's pools
     * @param nowSeconds the current Unix time
     * @param progress receives the number of allocations read from the cluster
     */
    public void compare(NexusClient client, Set<String> existing, long nowSeconds, LongConsumer progress) {
        for (String pool : pools()) {
            if (existing.contains(pool)) {
                ListAllocationsRequest all =
                        ListAllocationsRequest.newBuilder().setPoolId(pool).build();
                new AllocationPages(client).forEach(all, 0, held -> {
                    compare(held);
                    progress.accept(++allocationsRead);
                });
            }
        }
        rows.stream()
                .filter(row -> row.state() == State.NEW && row.ttl(nowSeconds) == null)
                .forEach(row -> row.setState(State.ENDED));
    }

    void compare(Allocation held) {
        Parsed<Prefix> parsed = AddressText.parsePrefix(held.getIp() + "/" + held.getPrefixLength());
        ImportRow.Holder holder =
                new ImportRow.Holder(held.getPoolId(), held.getSubscriberId(), held.getDuid(), held.getIaid());
        ImportRow sameUnit = byUnit.get(new ImportRow.Unit(held.getPoolId(), parsed.get()));
        ImportRow sameHolder = byHolder.get(holder);
        if (sameUnit != null && sameUnit.holder().equals(holder)) {
            sameUnit.setState(State.UNCHANGED);
            return;
        }
        if (sameUnit != null) {
            sameUnit.markConflict("ADDRESS_TAKEN", "the address is held by " + held.getSubscriberId());
        }
        if (sameHolder != null) {
            sameHolder.markConflict("ADDRESS_TAKEN", "the subscriber already holds " + held.getIp() + " in the pool");
        }
    }

    public Map<State, Long> counts() {
        Map<State, Long> counts = new EnumMap<>(State.class);
        for (State state : State.values()) {
            counts.put(state, 0L);
        }
        rows.forEach(row -> counts.merge(row.state(), 1L, Long::sum));
        return counts;
    }
}
