package io.nexus.server.service.bng;

import java.util.List;

/**
 * How a BNG uses the pools through the API. The lists have only pools that the reader may see.
 *
 * @param tenant identifies the scope of the BNG's credential, which tells BNGs with one gateway id apart
 * @param synchronizes also true if the reader may not see the BNG's {@link SyncStatus}, or if a restore has lost it
 * @param duplicateIdPools the ids of the pools in which another scope has the same gateway id, so that a table frees nothing
 * @param poolsWithoutCalls the ids of the pools in which the BNG has claims, but which its calls no longer reach
 * @param reachedPools the ids of the pools that its calls reach, which tell it from another BNG with its id;
 *     empty if there is none
 */
public record ApiUse(
        long tenant,
        boolean synchronizes,
        List<String> duplicateIdPools,
        List<String> poolsWithoutCalls,
        List<String> reachedPools) {
    public static final ApiUse NONE = new ApiUse(0, false, List.of(), List.of(), List.of());
}
