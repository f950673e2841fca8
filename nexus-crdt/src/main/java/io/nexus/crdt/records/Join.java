package io.nexus.crdt.records;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The result of merging two revisions of one record.
 *
 * @param winner the winning revision, with the causal context of both
 * @param loser null if there was no earlier revision or both are the same write
 * @param concurrent whether neither writer had seen the other's write, which is a conflict
 */
public record Join(Revision winner, @Nullable Revision loser, boolean concurrent) {

    static Join of(@Nullable Revision local, Revision incoming, Comparator<Revision> order) {
        if (local == null) {
            return new Join(incoming, null, false);
        }
        VersionVector mergedContext = local.context().join(incoming.context());
        if (local.dot().equals(incoming.dot())) {
            return new Join(local.withContext(mergedContext), null, false);
        }
        boolean newer = order.compare(incoming, local) > 0;
        Revision winner = newer ? incoming : local;
        Revision loser = newer ? local : incoming;
        boolean concurrent = !winner.knew(loser.dot()) && !loser.knew(winner.dot());
        return new Join(winner.withContext(mergedContext.with(loser.dot())), loser, concurrent);
    }
}
