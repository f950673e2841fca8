package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cluster.error.ProblemException;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The changes to pools and pool groups that {@code --create-pools} makes besides creating pools.
 *
 * @param beforeRows the updates that fit the pools of earlier imports to the file
 * @param afterRows the updates that exclude the addresses which a pool needed only to take a running lease
 */
public record PoolChanges(List<PoolUpdate> beforeRows, List<PoolUpdate> afterRows, List<GroupChange> groups) {
    public static final PoolChanges NONE = new PoolChanges(List.of(), List.of(), List.of());

    /** Returns a sentence for each change that the cluster would refuse. */
    public List<String> refusals() {
        int groupPoolsMax = GroupEntry.poolsMax(FeatureLevel.LOWEST_SERVED);
        List<String> refusals = new ArrayList<>();
        Stream.concat(beforeRows.stream(), afterRows.stream()).forEach(update -> {
            try {
                TargetPool.validate(update.to());
            } catch (ProblemException invalid) {
                refusals.add("Pool " + update.to().getId() + " cannot be changed: " + invalid.getMessage());
            }
        });
        groups.stream()
                .filter(group -> group.pools().size() > groupPoolsMax)
                .forEach(group -> refusals.add("Pool group " + group.id() + " would need "
                        + group.pools().size() + " pools, but the limit is "
                        + groupPoolsMax + "."));
        return refusals;
    }

    /** Returns a pool of the cluster as it is while the import writes the rows. */
    public PoolSpec revised(PoolSpec pool) {
        return beforeRows.stream()
                .map(PoolUpdate::to)
                .filter(to -> to.getId().equals(pool.getId()))
                .findFirst()
                .orElse(pool);
    }

    /** Throws if a limited credential would take pools out of a group, because it could lose the right to put them back. Blocks. */
    void requirePermitted(NexusClient client) {
        List<GroupAttributeChange> needed = GroupAttributeChange.neededBy(beforeRows, client);
        if (!needed.isEmpty() && !hasUnlimitedCredential(client)) {
            throw new CommandException(
                    ExitCode.DENIED,
                    "The file changes the RADIUS attribute of pool group "
                            + needed.get(0).id() + ", which needs a credential without limits. Nothing was changed.");
        }
    }

    /** Changes the groups' attributes first, so that no other update fails while a group lacks pools. Blocks. */
    void applyBeforeRows(NexusClient client) {
        GroupAttributeChange.neededBy(beforeRows, client).forEach(change -> change.apply(client));
        beforeRows.forEach(update -> update.apply(client));
    }

    /** Changes the groups last, so that no login through a group takes the address of a row. Blocks. */
    void applyAfterRows(NexusClient client) {
        afterRows.forEach(update -> update.apply(client));
        groups.forEach(group -> group.apply(client));
    }

    /** Only a credential without limits can list sessions. */
    private static boolean hasUnlimitedCredential(NexusClient client) {
        try {
            Responses.await(client.records()
                    .listSessions(ListRecordsRequest.newBuilder().setLimit(1).build()));
            return true;
        } catch (NexusClientException failure) {
            if (ExitCode.of(failure) != ExitCode.DENIED) {
                throw failure;
            }
            return false;
        }
    }
}
