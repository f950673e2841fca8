package io.nexus.cluster.raft;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.ratis.EngineTurns;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.Inspection;
import io.nexus.statemachine.ratis.StoreStateMachine;
import io.nexus.statemachine.storage.NodeStore;
import java.util.List;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Creates the state machine of a replica when its Raft group starts on this node. Called on Ratis threads. */
public interface StateMachineFactory {
    /**
     * Returns a new state machine. Ratis initializes and closes it.
     *
     * @param incarnation the incarnation of the segment that the Raft log belongs to
     * @param hooks receives the events of the state machine
     */
    Machine create(int segment, int incarnation, GroupHooks hooks);

    /** Returns the store that the state machines write to. */
    NodeStore store();

    /**
     * A Ratis state machine, with the extra operations that the node needs. Thread-safe. Only {@link #preload},
     * {@link #flush} and {@link #prepareClose} block.
     */
    interface Machine {
        StateMachine ratis();

        /** Returns true while the replica must not serve, because it is {@link #pulling} or its incarnation has not begun. */
        boolean installing();

        /** Returns true while the replica fetches a snapshot of the segment from another node. */
        boolean pulling();

        /** See {@link io.nexus.statemachine.engine.Engine#due}. */
        List<Command> dueCommands(long nowMillis, int limit, ExpiryLimits limits);

        /** See {@link StoreStateMachine#mayHaveOutdatedRules}. */
        default boolean mayHaveOutdatedRules() {
            return false;
        }

        /** See {@link io.nexus.statemachine.engine.Engine#dedupWindowMillis}. */
        default long dedupWindowMillis(long nowMillis) {
            return 0;
        }

        /** See {@link StoreStateMachine#preload}. */
        default void preload() {
            // A state machine without an engine has nothing to load.
        }

        /** Makes a corrupt replica fetch the whole segment from another node before it applies the next entry. */
        default void refetch() {
            // A state machine that keeps no rows in the node's store has nothing to fetch.
        }

        /** See {@link EngineTurns#inspect}. */
        default @Nullable Inspection inspect(int instance, long unit) {
            return null;
        }

        /** See {@link EngineTurns#condemn}. */
        default void stopReplica(String reason) {
            // A state machine without an engine has no invariants.
        }

        /**
         * Flushes the node's store, for all segments. The snapshots that follow then need not flush it while their Raft
         * groups wait. Blocks.
         */
        default void flush() {
            // A state machine that keeps no rows in the node's store has nothing to flush.
        }

        /** Called once before a planned close or removal of the replica. May block for a few seconds. */
        void prepareClose();

        static Machine of(StoreStateMachine machine) {
            return new StoreMachineAdapter(machine);
        }
    }
}
