package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shows a default gateway that a subscriber got from another pool before that pool excluded it. Thread-safe; may block on disk. */
public final class HeldGatewayAlerts {
    private final NodeStore store;

    public HeldGatewayAlerts(NodeStore store) {
        this.store = store;
    }

    List<Alert> alerts(PoolDirectory pools) {
        Map<Map.Entry<String, Prefix>, Alert> byAddress = new LinkedHashMap<>(); // several pools can share a gateway
        for (PoolEntry entry : pools.all()) {
            PoolSpec owner = entry.spec();
            Prefix gateway = owner.outsideGateway();
            PoolEntry other = gateway == null ? null : pools.containing(owner.space(), gateway);
            if (gateway != null && other != null && isAllocated(other, gateway)) {
                byAddress.putIfAbsent(Map.entry(owner.space(), gateway), alert(owner, other.spec(), gateway));
            }
        }
        return List.copyOf(byAddress.values());
    }

    private boolean isAllocated(PoolEntry pool, Prefix address) {
        return AddressPlan.unitContaining(pool.spec(), address).stream().anyMatch(unit -> {
            byte[] row = store.segment(pool.segment()).get(RowKeys.allocation(pool.instance(), unit));
            return row != null && UnitRow.decode(row) instanceof AllocationRow;
        });
    }

    static Alert alert(PoolSpec owner, PoolSpec other, Prefix gateway) {
        return AlertKind.POOL_GATEWAY_EXPOSED
                .alert(
                        Severity.CRITICAL,
                        owner.id(),
                        "A subscriber of pool " + other.id() + " has " + gateway.address()
                                + ", which is the default gateway of pool " + owner.id())
                .setAdvice(
                        "The subscriber keeps the address for as long as the lease is renewed. Once pool " + other.id()
                                + " excludes the address, end that session, or release the allocation if no session uses it.")
                .addCommands(Remedy.nexus("explain")
                        .operand(gateway.address())
                        .space(owner.space())
                        .text())
                .build();
    }
}
