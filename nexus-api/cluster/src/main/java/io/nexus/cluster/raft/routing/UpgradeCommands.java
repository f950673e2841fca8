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
