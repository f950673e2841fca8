package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.Outlook;
import io.nexus.api.v1.UnitView;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.statemachine.model.Reason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the rows whose address is on hold, quarantined or declined. No list shows such addresses, so this takes an
 * Explain for each unallocated address, but only in a pool that has any.
 */
final class HoldCheck {
    /** Explain is a unary call, and a node queues only so many reads. */
    private static final int IN_FLIGHT_MAX = 64;

    private static final Set<String> HOLD_REASONS =
            Set.of(Reason.ADDRESS_HELD.name(), Reason.ADDRESS_QUARANTINED.name(), Reason.ADDRESS_DECLINED.name());

    private final NexusClient client;
    private final TargetPool pool;
    private final ImportPlan plan;
    private final ReservationPlan reserved;
    private final long nowSeconds;
    private final boolean replaces;
    private final AtomicLong replaceableCount = new AtomicLong();

    HoldCheck(
            NexusClient client,
            TargetPool pool,
            ImportPlan plan,
            ReservationPlan reserved,
            long nowSeconds,
            boolean replaces) {
        this.client = client;
        this.pool = pool;
        this.plan = plan;
        this.reserved = reserved;
        this.nowSeconds = nowSeconds;
        this.replaces = replaces;
    }

    /**
     * Marks the affected rows as conflicting or replaced. Blocks.
     *
     * @return the number of conflicting rows whose hold {@code --replace} could lift
     */
    long run(int maxInFlight) {
        if (!pool.hasRestingAddresses()) {
            return 0;
        }
        RequestWindow window = new RequestWindow(Math.min(maxInFlight, IN_FLIGHT_MAX));
        for (ImportRow row : plan.rows()) {
            if (!row.reclaims()
                    && (row.state() == State.NEW || (row.state() == State.REPLACED && !plan.isTaken(row)))) {
                window.submit(
                        () -> check(row),
                        refusal -> row.markConflict(refusal.reason(), String.valueOf(refusal.getMessage())));
            }
        }
        window.drain();
        return replaceableCount.get();
    }

    private CompletableFuture<?> check(ImportRow row) {
        ExplainRequest request = ExplainRequest.newBuilder()
                .setIp(row.address())
                .setSpace(pool.spec().space())
                .build();
        return client.explain(request).thenCompose(explained -> {
            UnitView unit = explained.getUnitsCount() == 0 ? UnitView.getDefaultInstance() : explained.getUnits(0);
            if (unit.getState().equals("SUSPECT")
                    || unit.getState().equals("HELD")
                    || unit.getState().equals("QUARANTINED")) {
                return askLeader(row, unit);
            }
            if (unit.getState().equals("DECLINED") && unit.getUntilMs() / 1_000 >= nowSeconds) {
                row.markConflict(Reason.ADDRESS_DECLINED.name(), "the address is " + unit.getWhy());
            }
            return CompletableFuture.<Void>completedFuture(null);
        });
    }

    /**
     * Lets the allocator decide whether the hold gives way. Only the last holder has a right to return. Any other row is
     * tried under a name that holds nothing, so that no refusal for the row's other allocations hides the answer.
     */
    private CompletableFuture<Void> askLeader(ImportRow row, UnitView unit) {
        boolean mayReturn = unit.getSubscriberId().equals(row.subscriberId()) && !plan.isMoving(row);
        ExplainRequest request = ExplainRequest.newBuilder()
                .setPoolId(row.poolId())
                .setIp(row.address())
                .setSubscriberId(mayReturn ? row.subscriberId() : Replacements.placeholder(row.prefix()))
                .setDuid(row.duid())
                .setIaid(row.iaid())
                .build();
        return client.explain(request).thenAccept(explained -> {
            Outlook outlook = explained.getOutlooks(0);
            if (!HOLD_REASONS.contains(outlook.getReason())) {
                return;
            }
            boolean isLiftable = outlook.getReason().equals(Reason.ADDRESS_HELD.name())
                    && pool.spec().terms().quarantineSeconds() == 0;
            if (isLiftable && reserved.adds(row.unit())) {
                return; // The file's own reservation lifts the hold.
            }
            if (isLiftable && replaces) {
                row.setState(State.REPLACED);
            } else {
                replaceableCount.addAndGet(isLiftable ? 1 : 0);
                row.markConflict(outlook.getReason(), "the address is " + unit.getWhy());
            }
        });
    }
}
