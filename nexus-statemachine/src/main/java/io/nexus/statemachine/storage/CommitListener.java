package io.nexus.statemachine.storage;

import io.nexus.crdt.Position;
import java.util.List;

/**
 * Receives every commit with the rows' previous values, which change sets lack. Called on the segment's writer thread
 * once the commit is visible; it must not block or throw. Installs are not reported.
 */
@FunctionalInterface
public interface CommitListener {
    /** Reports one commit. The listener must not modify the updates. */
    void onCommit(Position after, List<RowUpdate> updates);
}
