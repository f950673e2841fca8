package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.FatalHandler;
import io.nexus.crdt.Step;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.StepListener;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the events of the state machines to the rest of the node. It must not block, because some events arrive
 * while the Raft group's lock is held.
 */
public final class GroupEventDispatcher implements GroupHooks {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEventDispatcher.class);

    private final StepListener changeListener;
    private final IntConsumer onLeaderStatusChanged;
    private final BiConsumer<Integer, Throwable> onStopped;
    private final FatalHandler fatal;

    /**
     * @param changeListener receives each change set of a Raft group, in order, on the group's updater thread
     * @param onLeaderStatusChanged receives the segment whose leader or leader status has changed
     * @param onStopped receives the segment whose replica stopped because an invariant was violated
     */
    public GroupEventDispatcher(
            StepListener changeListener,
            IntConsumer onLeaderStatusChanged,
            BiConsumer<Integer, Throwable> onStopped,
            FatalHandler fatal) {
        this.changeListener = changeListener;
        this.onLeaderStatusChanged = onLeaderStatusChanged;
        this.onStopped = onStopped;
        this.fatal = fatal;
    }

    @Override
    public void onStep(Step step) {
        changeListener.onStep(step);
    }

    @Override
    public void leaderChanged(int segment, @Nullable String leaderId) {
        LOG.atInfo()
                .addKeyValue("segment", segment)
                .addKeyValue("leader", leaderId)
                .log("Leader changed");
        onLeaderStatusChanged.accept(segment);
    }

    @Override
    public void leaderReady(int segment, long term) {
        LOG.atInfo()
                .addKeyValue("segment", segment)
                .addKeyValue("term", term)
                .log("This node is now the leader of the segment");
        onLeaderStatusChanged.accept(segment);
    }

    @Override
    public void notLeader(int segment) {
        onLeaderStatusChanged.accept(segment);
    }

    @Override
    public void fatal(int segment, Throwable cause) {
        fatal.fatal(
                "The Raft log or the store of segment " + segment + " failed, so this node cannot continue.", cause);
    }

    @Override
    public void groupStopped(int segment, Throwable cause) {
        onStopped.accept(segment, cause);
    }
}
