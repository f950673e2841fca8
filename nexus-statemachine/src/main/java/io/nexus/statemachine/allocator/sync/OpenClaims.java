package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.roaringbitmap.RoaringBitmap;

/** Lists the claims that a BNG has to settle: by ending a session, or by saying whether it has one. */
final class OpenClaims {
    private final List<SyncCommand.Ending> endings = new ArrayList<>();
    private final List<Prefix> asked = new ArrayList<>();
    private final boolean isCutShort;

    /** @param owedPools the pools in which no answer frees an address yet. They come last, so that they delay no other pool. */
    OpenClaims(BatchTransaction transaction, String gateway, List<PoolState> pools, RoaringBitmap owedPools) {
        add(transaction, gateway, filter(pools, pool -> !owedPools.contains(pool.instance())));
        isCutShort = asked.size() == SyncCommand.ASKED_MAX;
        add(transaction, gateway, filter(pools, pool -> owedPools.contains(pool.instance())));
    }

    private void add(BatchTransaction transaction, String gateway, List<PoolState> pools) {
        for (PoolState pool : pools) {
            for (int bit : pool.bngs().claims().openOf(gateway).limit(SyncCommand.ASKED_MAX - asked.size())) {
                long unit = Integer.toUnsignedLong(bit);
                UnitRow row =
                        Objects.requireNonNull(transaction.unit(pool, unit).currentRow());
                Prefix address = pool.plan().prefix(unit);
                asked.add(address);
                for (Claim claim : filter(
                        row.claims().all(),
                        claim -> claim.gateway().equals(gateway)
                                && claim.isSynchronized()
                                && claim.hasToEnd()
                                && !claim.isUnlisted())) {
                    SyncCommand.Why why = claim.state() == Claim.State.DISCONNECTED
                            ? SyncCommand.Why.OPERATOR
                            : claim.otherHolder() == null ? SyncCommand.Why.MOVED : SyncCommand.Why.CONFLICT;
                    endings.add(new SyncCommand.Ending(
                            pool.instance(),
                            address,
                            Objects.requireNonNullElse(claim.otherHolder(), row.holder()),
                            why));
                }
            }
        }
    }

    List<SyncCommand.Ending> endings() {
        return endings;
    }

    List<Prefix> asked() {
        return asked;
    }

    /** True if further questions remain whose answers would settle something. */
    boolean isCutShort() {
        return isCutShort;
    }
}
