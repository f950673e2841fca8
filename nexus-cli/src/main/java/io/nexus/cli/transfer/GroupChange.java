package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.cli.common.Responses;
import java.util.List;

/**
 * The pools of a pool group before and after an import's change. The import applies only the {@linkplain OptimisticUpdates difference}.
 *
 * @param before empty for a new group
 */
public record GroupChange(String id, List<String> before, List<String> pools) {
    public boolean isNew() {
        return before.isEmpty();
    }

    /** Creates or updates the group. Blocks. */
    void apply(NexusClient client) {
        if (isNew()) {
            Responses.await(client.catalogue().createGroup(id, pools));
        } else {
            OptimisticUpdates.retry("pool group " + id, () -> tryUpdate(client));
        }
    }

    private boolean tryUpdate(NexusClient client) {
        Group read = Responses.await(client.catalogue()
                .getGroup(GetGroupRequest.newBuilder()
                        .setId(id)
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()));
        return OptimisticUpdates.isApplied(client.catalogue()
                .updateGroup(UpdateGroupRequest.newBuilder()
                        .setId(id)
                        .addAllPools(OptimisticUpdates.merge(before, pools, read.getPoolsList()))
                        .setIfRevision(read.getRevision())
                        .setForce(true) // an import removes pools from a group only between two of its steps
                        .build()));
    }
}
