package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;

/**
 * Commands that record in one pool what suggests that a RADIUS BNG has failed. A BNG's leases lie in several segments, so the
 * node that handles a login weighs the signs of all pools, and then tells the result to the pools of that login. The commands
 * change nothing in a pool in which the BNG has no session.
 */
public sealed interface FailoverCommand extends Command.Extension {
    int instance();

    /** Returns the BNG exactly as its sessions store it. */
    Bng bng();

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_6;
    }

    /**
     * Records that a login at another BNG had the user name and MAC address of a lease at this one.
     *
     * @param subscriber a hash of the user name
     */
    record NoteDeparture(int instance, Bng bng, long subscriber) implements FailoverCommand {}

    /** Records for the alerts that a login at another BNG was refused while this one had its subscriber's lease. */
    record NoteRefusal(int instance, Bng bng) implements FailoverCommand {}

    /**
     * Lets the BNG count as failed until the pool gets its next packet.
     *
     * @param heardAtMillis the BNG's latest packet that the proposer knows of; if the pool has had a later one, nothing changes
     */
    record MarkFailed(int instance, Bng bng, long heardAtMillis) implements FailoverCommand {}

    /** Undoes {@link MarkFailed}, because another pool has had a packet from the BNG. */
    record MarkWorking(int instance, Bng bng) implements FailoverCommand {}
}
