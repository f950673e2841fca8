package io.nexus.server.service.bng;

import io.nexus.api.v1.BngTables;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes the regular session tables of RADIUS BNGs, as one caller may see them at one time. Reads only memory. */
public final class BngTablesQuery {
    private static final int LISTED_MAX = 20;

    private final Scope scope;
    private final long nowMillis;
    private final Map<String, TableSender> senders;

    public BngTablesQuery(CallContext context) {
        scope = context.scope();
        nowMillis = context.directory().nowMillis();
        senders = TableSender.all(context.directory(), nowMillis);
    }

    /** Returns the worst state of the tables under any of the BNG's labels, or the empty text if it sends none. */
    public String stateOf(BngStatus bng) {
        List<TableSender> own = bng.identities().stream()
                .flatMap(identity -> Stream.of(
                                identity.name(),
                                identity.ipv4(),
                                identity.ipv6(),
                                identity.source(),
                                identity.describe())
                        .filter(label -> identity.isCalled(label)))
                .map(senders::get)
                .filter(Objects::nonNull)
                .toList();
        if (own.stream().anyMatch(sender -> sender.isOverdue(nowMillis))) {
            return "OVERDUE";
        }
        if (own.stream().anyMatch(sender -> sender.optIns().isEmpty())) {
            return "FAILING";
        }
        return own.isEmpty() ? "" : "ON_TIME";
    }

    /**
     * A BNG is usually opted in to all pools, so a limited caller learns only of those that have its sessions, and of its own failures.
     *
     * @param bngs the BNGs with sessions that have this name or address
     */
    public List<BngTables> matching(String nameOrAddress, List<BngStatus> bngs) {
        if (nameOrAddress.isEmpty()) {
            return List.of();
        }
        return senders.values().stream()
                .filter(sender ->
                        (sender.label().equals(nameOrAddress) && (scope.isUnlimited() || sender.failure() != null))
                                || bngs.stream()
                                        .flatMap(bng -> bng.identities().stream())
                                        .anyMatch(identity -> identity.isCalled(sender.label())))
                .limit(LISTED_MAX)
                .map(this::describe)
                .toList();
    }

    private BngTables describe(TableSender sender) {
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
