package io.nexus.server.service.bng;

import io.nexus.api.v1.BngTables;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.List;

/** Describes the regular session tables of the RADIUS BNGs that {@code nexus bng show} selects. Reads only memory. */
public final class BngTablesQuery {
    private static final int LISTED_MAX = 20;

    private BngTablesQuery() {}

    /**
     * A BNG is usually opted in to all pools, so a limited caller learns only of those that have its sessions, and of its own failures.
     *
     * @param bngs the BNGs with sessions that have this name or address
     */
    public static List<BngTables> matching(String nameOrAddress, List<BngStatus> bngs, CallContext context) {
        if (nameOrAddress.isEmpty()) {
            return List.of();
        }
        long nowMillis = context.directory().nowMillis();
        return TableSender.all(context.directory(), nowMillis).values().stream()
                .filter(sender -> (sender.label().equals(nameOrAddress)
                                && (context.scope().isUnlimited() || sender.failure() != null))
                        || bngs.stream()
                                .flatMap(bng -> bng.identities().stream())
                                .anyMatch(identity -> ListingMark.isCalled(identity, sender.label())))
                .limit(LISTED_MAX)
                .map(sender -> describe(sender, nowMillis))
                .toList();
    }

    private static BngTables describe(TableSender sender, long nowMillis) {
        BngTables.Builder tables = BngTables.newBuilder()
                .setName(sender.label())
                .setOptedIn(!sender.optIns().isEmpty())
                .setPeriodSeconds((int) (sender.periodMillis() / 1_000))
                .setLastTableMs(sender.lastTableMillis())
                .setOverdue(sender.isOverdue(nowMillis));
        TableFailureRow failure = sender.failure();
        if (failure != null) {
            tables.setLastFailureMs(failure.atMillis()).setLastFailure(failure.reason());
        }
        return tables.build();
    }
}
