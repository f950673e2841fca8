package io.nexus.server.service.pool;

import io.nexus.api.v1.KeptAddresses;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import java.util.Comparator;
import java.util.List;

/** Tells the operator which BNGs keep addresses of a pool without a lease. Reads only memory. */
final class KeptAddressStatus {
    private static final int LISTED_MAX = 8;

    private KeptAddressStatus() {}

    /** Returns the largest counts first. A limited caller may lack the right to list BNGs, so it gets no names. */
    static List<KeptAddresses> of(PoolEntry pool, PoolDirectory pools, Scope scope) {
        return pools.bngsIn(pool.instance()).stream()
                .filter(row -> row.onApi().kept() > 0)
                .sorted(Comparator.comparingLong((BngRow row) -> -row.onApi().kept())
                        .thenComparing(BngRow::bng))
                .limit(LISTED_MAX)
                .map(row -> KeptAddresses.newBuilder()
                        .setBng(scope.isUnlimited() ? row.bng().name() : "")
                        .setAddresses(row.onApi().kept())
                        .build())
                .toList();
    }
}
