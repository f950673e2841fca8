package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import io.nexus.crdt.Rounds;
import io.nexus.statemachine.audit.Violation;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mixes the calls of BNGs on the API with RADIUS sessions, BNG releases, restores and shrinks. */
final class ClaimReplicaProperties {
    static LongStream seeds() {
        return LongStream.range(BaseSeed.get(), BaseSeed.get() + Rounds.scaled(60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void reloadedReplica_writesTheSameBytes_andPassesTheAudit(long seed) {
        for (SeededWorkload workload : SeededWorkload.WITH_CLAIMS) {
            CommandLog log = workload.log(seed);
            Replica replica = new Replica(log.segment());
            for (CommandLog.Entry entry : log.entries()) {
                Batch batch = entry.decodedBatch();
                replica.apply(batch);
                assertThat(replica.lastEntry()).as("%s: %s", log.name(), batch).isEqualTo(entry);
                assertThat(replica.audit().violations())
                        .as("%s: %s", log.name(), batch)
                        // The workload restores a pool beside its earlier instance, and at revision 0 even during a
                        // shrink.
                        .filteredOn(violation -> violation.kind() != Violation.Kind.OVERLAP
                                && violation.kind() != Violation.Kind.WITHHELD)
                        .isEmpty();
                replica.rows()
                        .scan(
                                RowKeys.allOf(RowKeys.ALLOCATION),
                                (key, value) -> assertThat(UnitRow.decode(value).encode())
                                        .isEqualTo(value));
                replica.restart();
            }
        }
    }
}
