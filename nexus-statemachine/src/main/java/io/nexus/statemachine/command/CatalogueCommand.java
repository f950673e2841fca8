package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.IspSpec;
import java.util.List;

/**
 * Meta group commands for pool groups, ISP configurations and the start of a pool's deletion. A group in these names is
 * a pool group.
 */
public sealed interface CatalogueCommand extends Command.Extension {
    /**
     * Marks a pool as being deleted before its segment seals it, so that nothing can refer to the pool from now on. The
     * command is rejected while something refers to the pool. It is also accepted if the pool is already deleted or the
     * request was cancelled before this command arrived.
     *
     * @param request a number that identifies the delete request
     */
    record BeginRemoval(int instance, long request) implements CatalogueCommand {}

    /**
     * Cancels a delete request for which the segment has not sealed the pool.
     *
     * @param isAlive the segment has reported allocations in the pool, so no earlier request has sealed it either
     */
    record GiveUpRemoval(int instance, long request, boolean isAlive) implements CatalogueCommand {}

    /**
     * Adds a pool group to the catalogue and returns its entry. A duplicate with an equal list is accepted.
     *
     * @param pools the pool ids, in the order in which the group allocates from them
     */
    record CreateGroup(String id, List<String> pools) implements CatalogueCommand {}

    /**
     * Replaces the pools of a pool group and returns its entry. A duplicate with an equal list is accepted.
     *
     * @param revision the expected revision of the entry; -1 for any
     */
    record UpdateGroup(int instance, int revision, List<String> pools) implements CatalogueCommand {}

    /** Deletes a pool group. Its subscribers keep their allocations. Also accepted if the group does not exist. */
    record RemoveGroup(int instance) implements CatalogueCommand {}

    /** Reads a pool group's entry through the log, which makes the read linearizable. */
    record FindGroup(String id) implements CatalogueCommand {}

    /**
     * Writes an ISP configuration and returns its entry. A duplicate with an equal configuration is accepted.
     *
     * @param revision the expected revision of the entry; 0 if none may exist; -1 for any
     */
    record PutIsp(IspSpec spec, int revision) implements CatalogueCommand {
        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /**
     * Writes an ISP configuration as {@link PutIsp} does, but keeps the stored value of each login policy that the
     * request omitted. A client that does not know the policies therefore cannot reset them.
     */
    record MergeIsp(PutIsp put, boolean keepSecondLine, boolean keepPartialLogin) implements CatalogueCommand {
        @Override
        public int requiredFeatureLevel() {
            return Math.max(FeatureLevel.LEVEL_1, put.requiredFeatureLevel());
        }
    }

    /**
     * Deletes an ISP configuration. Also accepted if it does not exist.
     *
     * @param revision the expected revision of the entry; -1 for any
     */
    record RemoveIsp(String id, int revision) implements CatalogueCommand {}

    /** Reads an ISP configuration through the log, which makes the read linearizable. */
    record FindIsp(String id) implements CatalogueCommand {}
}
