package io.nexus.cli.transfer;

import io.nexus.api.v1.AllocType;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.statemachine.allocator.session.LoginRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the IAIDs for the rows of one pool that share a holder (subscriber id, DUID and IAID), because a holder can
 * have only one allocation in a pool.
 *
 * <p>The <em>primary</em> row is the address that the client uses now: a permanent one, or else the newest lease. It keeps
 * the file's IAID, so the client's allocate and renew requests find it. Each <em>secondary</em> row gets the lowest free
 * IAID. RADIUS logins recognise such small IAIDs as imported lines and take their leases over. A Stop does not release those,
 * so a running session gets a larger IAID.
 */
final class SharedHolders {
    /** A client whose requests find an older row, because the cluster already has that row under the file's IAID. */
    record Outdated(ImportRow primary, ImportRow older) {}

    private final Comparator<ImportRow> preference;
    private final Map<ImportRow.Holder, List<ImportRow>> rowsByHolder = new LinkedHashMap<>();
    /** The part of a holder that tells the allocations of one subscriber apart. */
    private record Client(String duid, int iaid) {}

    private final Map<String, Set<Client>> clientsInUse = new HashMap<>();

    /** Groups the rows that allow any IAID. None of the rows may have ended. */
    SharedHolders(List<ImportRow> rows, long nowSeconds) {
        preference = Comparator.comparing((ImportRow row) -> row.type() == AllocType.ALLOC_TYPE_PERMANENT)
                .thenComparingLong(ImportRow::grantedAt)
                .thenComparingLong(row -> Objects.requireNonNullElse(row.ttl(nowSeconds), 0L))
                .reversed();
        for (ImportRow row : rows) {
            if (row.allowsAnyIaid()) {
                rowsByHolder
                        .computeIfAbsent(row.holder(), holder -> new ArrayList<>(2))
                        .add(row);
                clientsInUse.computeIfAbsent(row.subscriberId(), id -> new HashSet<>());
            }
        }
        for (ImportRow row : rows) {
            if (!row.allowsAnyIaid()) {
                markInUse(row.subscriberId(), row.duid(), row.iaid());
            }
        }
    }

    /** Notes a holder that has an allocation in the cluster, or a row of its own. */
    void markInUse(String subscriber, String duid, int iaid) {
        Set<Client> inUse = clientsInUse.get(subscriber);
        if (inUse != null) {
            inUse.add(new Client(duid, iaid));
        }
    }

    /**
     * Gives each new row its IAID. A row that the cluster has keeps the stored one.
     *
     * @param isBlocked whether the row's address is unavailable, so that the row cannot be the primary one
     */
    List<Outdated> chooseIaids(Predicate<ImportRow> isBlocked) {
        Set<ImportRow> placed = new HashSet<>();
        List<Outdated> outdated = new ArrayList<>();
        rowsByHolder.forEach((holder, rows) -> {
            rows.sort(Comparator.comparing(isBlocked::test).thenComparing(preference));
            rows.stream().skip(1).forEach(ImportRow::markSecondary);
            ImportRow primary = rows.get(0);
            if (primary.state() == State.NEW && claim(holder, holder.iaid())) {
                placed.add(primary);
            }
            rows.stream()
                    .filter(row -> row.state() != State.NEW && row.holder().equals(holder))
                    .filter(row -> preference.compare(primary, row) < 0 && isOneClient(primary, row))
                    .forEach(older -> outdated.add(new Outdated(primary, older)));
        });
        rowsByHolder.forEach((holder, rows) -> {
            int nextLine = 0;
            int nextSession = LoginRules.LINES_MAX + 1;
            for (ImportRow row : rows) {
                if (row.state() == State.NEW && !placed.contains(row)) {
                    boolean endsAtStop = row.isSession() && !row.isStatic();
                    int iaid;
                    do {
                        iaid = endsAtStop ? nextSession++ : nextLine++;
                    } while (!claim(holder, iaid));
                    row.setHolder(holder.subscriber(), iaid);
                }
            }
        });
        return outdated;
    }

    private boolean claim(ImportRow.Holder holder, int iaid) {
        return Objects.requireNonNull(clientsInUse.get(holder.subscriber())).add(new Client(holder.duid(), iaid));
    }

    /** Tells the leases of one DHCP client from the lines of one user name, which are all in use. */
    private static boolean isOneClient(ImportRow primary, ImportRow other) {
        boolean isDhcp = !other.mac().isEmpty() || !other.duid().isEmpty() || other.grantedAt() != 0;
        return isDhcp
                && primary.mac().equals(other.mac())
                && primary.subscriberId().equals(other.subscriberId());
    }
}
