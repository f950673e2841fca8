package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A catalogue in memory that begins empty. It lets a client check pools, pool groups and ISPs against each other by the meta group's own
 * rules before it sends any of them. Each method adds one object and returns null, or returns the rejection. Single-threaded.
 */
public final class TrialCatalogue {
    private final PoolIndex pools = new PoolIndex();
    private final PoolReferences references = new PoolReferences(pools, () -> FeatureLevel.HIGHEST);
    private final PoolUpdater updater =
            new PoolUpdater(pools, references, new DefaultGateways(pools, () -> FeatureLevel.HIGHEST));
    private final PendingRows discarded = new PendingRows(key -> null);

    /** Add all pools before the first group, and each id only once. */
    public @Nullable Rejected addPool(PoolSpec spec) {
        Outcome overlap = updater.checkOverlap(spec);
        if ((overlap == null ? CatalogueEngine.checkAddressPlan(spec) : overlap) instanceof Rejected rejected) {
            return rejected;
        }
        pools.add(new PoolEntry(spec, pools.size() + 1, 1));
        return null;
    }

    public @Nullable Rejected addGroup(String id, List<String> poolIds) {
        return add(new CatalogueCommand.CreateGroup(id, poolIds));
    }

    public @Nullable Rejected addIsp(IspSpec spec) {
        return add(new CatalogueCommand.PutIsp(spec, 0));
    }

    private @Nullable Rejected add(CatalogueCommand command) {
        return references.decide(command, 0, discarded) instanceof Rejected rejected ? rejected : null;
    }
}
