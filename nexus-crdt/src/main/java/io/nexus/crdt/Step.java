package io.nexus.crdt;

import java.util.List;

/**
 * A change set: the rows that one applied batch changed, in order, and the resulting position. The change set with seq
 * {@code n} applies only to a store at seq {@code n - 1} on the same branch.
 */
public record Step(Position after, List<RowChange> changes) {
    public Step {
        changes = List.copyOf(changes);
    }

    public int stream() {
        return after.stream();
    }

    public long seq() {
        return after.seq();
    }
}
