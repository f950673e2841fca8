package io.nexus.cli.common;

import io.nexus.statemachine.model.FeatureLevel;

/** Tells the operator about a cluster whose feature level is below {@link FeatureLevel#LOWEST_SERVED}. */
public final class ServedLevel {
    private ServedLevel() {}

    /**
     * Ends a command that would write to such a cluster. An upgraded node refuses the writes itself, but a node of an old
     * release accepts them and silently drops the fields that it does not know.
     */
    public static void require(int clusterLevel) {
        if (clusterLevel < FeatureLevel.LOWEST_SERVED) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "The cluster is at feature level " + clusterLevel + ", but this command needs level "
                            + FeatureLevel.LOWEST_SERVED
                            + " or higher. Upgrade all nodes, and run `nexus upgrade finalize`.");
        }
    }

    /**
     * Returns whether a node refuses writes until the upgrade is finalized. A node of an earlier release still accepts them.
     *
     * @param supportedLevel the highest level that the node supports
     */
    public static boolean refusesWrites(int clusterLevel, int supportedLevel) {
        return clusterLevel < FeatureLevel.LOWEST_SERVED && supportedLevel > FeatureLevel.LOWEST_SERVED;
    }

    /** Returns the sentence that explains {@link #refusesWrites}. */
    public static String refusalNotice() {
        return "Below level " + FeatureLevel.LOWEST_SERVED
                + ", the upgraded nodes refuse all writes, including logins, until the upgrade is finalized.";
    }
}
