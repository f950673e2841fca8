package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.TestSegment.spec;

import io.nexus.crdt.Position;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;

/** For tests of a segment that was rebuilt from one copy, while others held more. */
public abstract class AdoptionFixture {
    final TestSegment segment = new TestSegment();
    /** The branch that was left: the same pool, other decisions. */
    final TestSegment left = new TestSegment();

    @BeforeEach
    void pools() {
        segment.with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
        left.with(1, TestSegment.with(spec("10.0.0.0/28", 32, 0), TestSegment.FORGETFUL));
    }

    public static Command.BeginIncarnation begin(boolean holding) {
        Position parent = Position.start(TestSegment.SEGMENT, 1, 9);
        return new Command.BeginIncarnation(
                new Incarnation(TestSegment.SEGMENT, 2, 77, parent, List.of("n1"), holding));
    }

    Orphan orphan(Allocation allocation) {
        byte[] row = Objects.requireNonNull(left.rows.get(RowKeys.allocation(1, allocation.unit())));
        return new Orphan(1, allocation.unit(), row);
    }

    static Command.AdoptOrphans adopt(boolean last, Orphan... orphans) {
        return new Command.AdoptOrphans(2, List.of(orphans), last);
    }

    RecoveryRow row() {
        return RecoveryRow.decode(Objects.requireNonNull(segment.rows.get(RowKeys.recovery())));
    }
}
