package io.nexus.api.raft;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.ratis.EngineTurns;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.Inspection;
import io.nexus.statemachine.ratis.StoreStateMachine;
import java.util.List;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Makes the state machine of a group when the group is started on this node. Called on Ratis' threads. */
@FunctionalInterface
public interface StateMachineFactory {
    /**
     * A new one for each call, not yet initialized: Ratis does that and closes it.
     *
     * @param incarnation of the segment's stream that the group's log belongs to
     * @param hooks what the machine is to tell the node
     */
    Machine create(int segment, int incarnation, GroupHooks hooks);

    /** A state machine and what the node needs to know of it. Thread-safe, never blocks. */
    interface Machine {
        StateMachine ratis();

        /** True while the member fell behind the log and pulls the segment from elsewhere: it must not serve. */
        boolean installing();

        /** See {@link io.nexus.statemachine.engine.Engine#due}. */
        List<Command> due(long nowMillis, int limit);

        /** See {@link io.nexus.statemachine.engine.Engine#dedupWindowMillis}. */
        default long dedupWindowMillis(long nowMillis) {
            return 0;
        }

        /** The rows of this member are not what the log made: pulls the segment anew before it applies more. */
        default void renew() {
            // A machine that does not keep its rows in the node's store has nothing to pull.
        }

        /** See {@link EngineTurns#inspect}. */
        default @Nullable Inspection inspect(int instance, long unit) {
            return null;
        }

        /** See {@link EngineTurns#condemn}. */
        default void condemn(String because) {
            // A machine without an engine has no invariants.
        }

        /**
         * Makes durable what this node's store has, of all segments, so that the snapshots that are asked for next need not
         * do it while their groups wait. Blocks.
         */
        default void flush() {
            // A machine that does not keep its rows in the node's store has nothing to make durable.
        }

        /** Called once before the group is closed or removed on purpose. May block for some seconds. */
        void prepareClose();

        static Machine of(StoreStateMachine machine) {
            return new StoreMachineAdapter(machine);
        }
    }
}
