package io.nexus.statemachine.ratis;

import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes access to the engine, so that an auditor can inspect it between two log entries. Applying, replacing rows
 * and inspecting share one lock, held for one entry or for less than a millisecond. Thread-safe.
 */
public final class EngineTurns {
    private final Engine engine;
    private final SegmentStore rows;
    private final LogApplier applier;
    private final BooleanSupplier unavailable;
    /** The reason why the group must stop; empty while it may run. */
    private String stopReason = "";
    /** The rows have been or will be replaced, so the engine's state is stale. */
    private boolean replaced;

    /**
     * @param unavailable returns true while the rows are being replaced or after the group has stopped applying entries
     */
    EngineTurns(Engine engine, SegmentStore rows, LogApplier applier, BooleanSupplier unavailable) {
        this.engine = engine;
        this.rows = rows;
        this.applier = applier;
        this.unavailable = unavailable;
    }

    /** Reports a broken invariant. The group stops on this node before it applies another entry. */
    public synchronized void condemn(String reason) {
        stopReason = reason;
    }

    /**
     * Runs the work under the lock and returns its result, or throws if the group must stop.
     *
     * @param work returns false if it cannot proceed until the rows are pulled from another node
     */
    synchronized boolean run(BooleanSupplier work) {
        Invariant.check(stopReason.isEmpty(), "%s", stopReason);
        return work.getAsBoolean();
    }

    /** Marks the engine's state as stale and starts replacing the rows. */
    synchronized void replace(Runnable startReplacement) {
        replaced = true;
        startReplacement.run();
    }

    /** Marks the engine's state as stale if {@code startReplacement} returns true. */
    synchronized void replaceIf(BooleanSupplier startReplacement) {
        replaced |= startReplacement.getAsBoolean();
    }

    /** If the rows were replaced, runs {@code beforeReload} and makes the engine reload them. */
    synchronized void finishReplacement(Runnable beforeReload) {
        if (replaced) {
            replaced = false;
            beforeReload.run();
            applier.invalidate();
        }
    }

    /**
     * Returns the engine's in-memory state for the next units (see {@link Engine#memorySnapshot}) with a snapshot at the same
     * position. Returns null if no units remain or the engine is not loaded.
     */
    public synchronized @Nullable Inspection inspect(int instance, long unit) {
        if (replaced || !applier.isLoaded() || unavailable.getAsBoolean()) {
            return null;
        }
        MemorySnapshot memoryState = engine.memorySnapshot(instance, unit);
        SegmentStore.StoreSnapshot snapshot = memoryState == null ? null : rows.snapshot();
        return memoryState == null || snapshot == null ? null : new Inspection(memoryState, snapshot);
    }
}
