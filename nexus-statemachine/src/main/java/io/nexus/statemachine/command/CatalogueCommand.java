package io.nexus.statemachine.command;

import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.IspSpec;
import java.util.List;

/** What the meta group decides about besides nodes and pools: pool groups, ISP configurations, and who may still name a pool. */
public sealed interface CatalogueCommand extends Command.Further {
    /**
     * Says that a request will end a pool, before its segment hears of that: nothing may name the pool from now on. Refused
     * while something does. Accepted again if the pool is gone already, or the request was given up before this came.
     *
     * @param request any number of its own
     */
    record BeginRemoval(int instance, long request) implements CatalogueCommand {}

    /**
     * The request leaves the pool as it is: its segment has not ended it for this one.
     *
     * @param isAlive nor for an earlier one: the segment has said that somebody has something in it
     */
    record GiveUpRemoval(int instance, long request, boolean isAlive) implements CatalogueCommand {}

    /**
     * Enters a pool group into the catalogue; answers its entry. Accepted again with an equal list.
     *
     * @param pools ids, in the order in which they serve
     */
    record CreateGroup(String id, List<String> pools) implements CatalogueCommand {}

    /**
     * Gives a group another list of pools; answers its entry. Accepted again with an equal list.
     *
     * @param revision of the entry that the change was made from; -1: any
     */
    record UpdateGroup(int instance, int revision, List<String> pools) implements CatalogueCommand {}

    /** Takes a group out of the catalogue; what its subscribers have they keep. Accepted again if it is gone already. */
    record RemoveGroup(int instance) implements CatalogueCommand {}

    /** Reads a group's entry at the head of the log. */
    record FindGroup(String id) implements CatalogueCommand {}

    /**
     * Writes an ISP configuration; answers its entry. Accepted again with an equal one.
     *
     * @param revision of the entry that the change was made from; 0: there must be none; -1: any
     */
    record PutIsp(IspSpec spec, int revision) implements CatalogueCommand {
        @Override
        public int requiredFeatureLevel() {
            return spec.requiredFeatureLevel();
        }
    }

    /**
     * Writes an ISP configuration as {@link PutIsp} does, but keeps the stored value of each login policy that the request
     * omitted. A client that does not know the policies therefore cannot reset them.
     */
    record MergeIsp(PutIsp put, boolean keepSecondLine, boolean keepPartialLogin) implements CatalogueCommand {
        @Override
        public int requiredFeatureLevel() {
            return FeatureLevel.LEVEL_1;
        }
    }

    /**
     * Deletes an ISP configuration. Accepted again if it is gone already.
     *
     * @param revision only this one; -1: any
     */
    record RemoveIsp(String id, int revision) implements CatalogueCommand {}

    /** Reads an ISP configuration at the head of the log. */
    record FindIsp(String id) implements CatalogueCommand {}
}
