package io.nexus.cluster.raft;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.ratis.Inspection;
import io.nexus.statemachine.ratis.StoreStateMachine;
import java.util.List;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/** Adapts the production state machine, which keeps its rows in the node's store, to {@code Machine}. */
record StoreMachineAdapter(StoreStateMachine machine) implements StateMachineFactory.Machine {
    @Override
    public StateMachine ratis() {
        return machine;
    }

    @Override
    public boolean installing() {
        return machine.installing();
    }

    @Override
    public boolean pulling() {
        return machine.pulling();
    }

    @Override
    public List<Command> dueCommands(long nowMillis, int limit, ExpiryLimits limits) {
        return machine.engine().due(nowMillis, limit, limits);
    }

    @Override
    public boolean mayHaveOutdatedRules() {
        return machine.mayHaveOutdatedRules();
    }

    @Override
    public long dedupWindowMillis(long nowMillis) {
        return machine.engine().dedupWindowMillis(nowMillis);
    }

    @Override
    public void preload() {
        machine.preload();
    }

    @Override
    public void refetch() {
        machine.renew();
    }

    @Override
    public @Nullable Inspection inspect(int instance, long unit) {
        return machine.turns().inspect(instance, unit);
    }

    @Override
    public void stopReplica(String reason) {
        machine.turns().condemn(reason);
    }

    @Override
    public void flush() {
        machine.flush();
    }

    @Override
    public void prepareClose() {
        machine.prepareClose();
    }
}
