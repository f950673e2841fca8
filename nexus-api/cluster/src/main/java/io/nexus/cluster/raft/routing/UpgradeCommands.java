package io.nexus.cluster.raft.routing;

import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.model.FeatureLevel;

/**
 * The commands that a cluster accepts below {@link FeatureLevel#LOWEST_SERVED}. They are those without which it could not answer
 * lookups, make a backup or finalize its upgrade, even after it has lost nodes. All of them belong to the meta group, so no
 * lease changes before the upgrade is finalized.
 *
 * <p>Serving every level instead would need a variant of the services for each release, each with its known faults and its own
 * upgrade tests. Refusing to start on old data would stop lookups, and force users through every release. Below that level, {@code
 * ExpiryScheduler} proposes nothing, because no holder can renew. After finalizing, {@code SegmentBatcher} accepts no other command
 * until the leader's {@code SetLimits} has raised the segment's level.
 */
public final class UpgradeCommands {
    private UpgradeCommands() {}

    public static boolean contains(Command command) {
        return readsCatalogue(command)
                || changesMembership(command)
                || recoversGroup(command)
                || command instanceof RecordBackup;
    }

    private static boolean readsCatalogue(Command command) {
        return command instanceof Command.FindPool
                || command instanceof CatalogueCommand.FindGroup
                || command instanceof CatalogueCommand.FindIsp;
    }

    private static boolean changesMembership(Command command) {
        return command instanceof Command.MembershipCommand
                || command instanceof Command.FoundCluster
                || command instanceof Command.ReplaceNode;
    }

    private static boolean recoversGroup(Command command) {
        return command instanceof Command.RecoverSegment || command instanceof PoolsPage;
    }
}
