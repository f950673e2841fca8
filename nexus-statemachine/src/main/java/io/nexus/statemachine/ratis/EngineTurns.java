package io.nexus.statemachine.ratis;

import io.nexus.statemachine.allocator.Belief;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets an auditor look at the engine between two entries: whoever applies, has the rows replaced or looks does so under
 * one lock, which is held for an entry, or for less than a millisecond. Thread-safe.
 */
public final class EngineTurns {
    private final Engine engine;
    private final SegmentStore rows;
    private final LogApplier applier;
    private final BooleanSupplier unavailable;
    /** Why the group has to stop; empty: it goes on. */
    private String stopReason = "";
    /** The rows are or will be others than those that the engine knows. */
    private boolean replaced;

    /** @param unavailable true while the rows are being replaced, or the group does not apply any more */
    EngineTurns(Engine engine, SegmentStore rows, LogApplier applier, BooleanSupplier unavailable) {
        this.engine = engine;
        this.rows = rows;
        this.applier = applier;
        this.unavailable = unavailable;
    }

    /** An invariant does not hold: the group stops on this node before it applies another entry. */
    public synchronized void condemn(String reason) {
        stopReason = reason;
    }

    /**
     * Applies an entry, unless the group is to stop.
     *
     * @param work false if it cannot be done with the rows that are here
     * @return what the work said
     */
    synchronized boolean run(BooleanSupplier work) {
        Invariant.check(stopReason.isEmpty(), "%s", stopReason);
        return work.getAsBoolean();
    }

    /** @param startReplacement to have the rows replaced */
    synchronized void replace(Runnable startReplacement) {
        replaced = true;
        startReplacement.run();
    }

    /** @param startReplacement to have the rows replaced, or says that they stay */
    synchronized void replaceIf(BooleanSupplier startReplacement) {
        replaced |= startReplacement.getAsBoolean();
    }

    /** @param beforeReload done before the engine looks at the new rows; not at all if they are those it knows */
    synchronized void finishReplacement(Runnable beforeReload) {
        if (replaced) {
            replaced = false;
            beforeReload.run();
            applier.invalidate();
        }
    }

    /**
     * What the engine holds in memory of the next units (see {@link Engine#belief}), and the rows at the same position;
     * null if there are none, and while the engine does not know the rows.
     */
    public synchronized @Nullable Inspection inspect(int instance, long unit) {
        if (replaced || !applier.isLoaded() || unavailable.getAsBoolean()) {
            return null;
        }
        Belief belief = engine.belief(instance, unit);
        SegmentStore.StoreSnapshot snapshot = belief == null ? null : rows.snapshot();
        return belief == null || snapshot == null ? null : new Inspection(belief, snapshot);
    }
}
