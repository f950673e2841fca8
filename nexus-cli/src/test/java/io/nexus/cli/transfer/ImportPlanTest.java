package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.AddressText;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a file asks for against what a cluster has. */
class ImportPlanTest {
    private static final long NOW = 1_800_000_000;

    private static ImportRow row(String subscriber, String ip, long expiresAt) {
        Allocation wanted = Allocation.newBuilder()
                .setPoolId("p")
                .setSubscriberId(subscriber)
                .setExpiresAt(expiresAt)
                .build();
        return new ImportRow(
                RowPosition.ofLine(1),
                wanted,
                AddressText.parsePrefix(ip + "/32").get(),
                0);
    }

    private static Allocation held(String subscriber, String ip) {
        return Allocation.newBuilder()
                .setPoolId("p")
                .setSubscriberId(subscriber)
                .setIp(ip)
                .setPrefixLength(32)
                .build();
    }

    @Test
    void rows_areNew_unchanged_conflicting_orOver() {
        ImportRow fresh = row("new", "10.0.0.2", NOW + 60);
        ImportRow same = row("same", "10.0.0.3", NOW + 60);
        ImportRow taken = row("late", "10.0.0.4", 0);
        ImportRow moved = row("moved", "10.0.0.5", 0);
        ImportRow over = row("over", "10.0.0.6", NOW - 1);
        List<ImportRow> rows = List.of(fresh, same, taken, moved, over);
        TargetPool pool = new TargetPool(Pool.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24"))
                .build());
        ImportPlan plan = new ImportPlan(rows, pool, NOW, held -> false);

        plan.compare(held("same", "10.0.0.3"));
        plan.compare(held("somebody", "10.0.0.4"));
        plan.compare(held("moved", "10.0.0.99"));
        plan.compare(held("of no interest", "10.0.0.100"));
        plan.decide(address -> null, false);

        assertThat(fresh.state()).isEqualTo(State.NEW);
        assertThat(fresh.ttl(NOW)).isEqualTo(60);
        assertThat(same.state()).isEqualTo(State.UNCHANGED);
        assertThat(taken.detail()).contains("somebody");
        assertThat(moved.detail()).contains("10.0.0.99");
        assertThat(over.state()).isEqualTo(State.ENDED);
        assertThat(rows.stream().collect(Collectors.groupingBy(ImportRow::state, Collectors.counting())))
                .containsEntry(State.NEW, 1L)
                .containsEntry(State.UNCHANGED, 1L)
                .containsEntry(State.CONFLICTING, 2L)
                .containsEntry(State.ENDED, 1L);
    }

    @Test
    void lease_isGivenForWhatItHasLeft_andAPermanentOneForGood() {
        Allocation permanent = Allocation.newBuilder()
                .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
                .build();

        assertThat(row("a", "10.0.0.2", NOW + 5).ttl(NOW)).isEqualTo(5);
        assertThat(row("a", "10.0.0.2", 0).ttl(NOW)).isZero();
        assertThat(new ImportRow(
                                RowPosition.ofLine(1),
                                permanent,
                                AddressText.parsePrefix("10.0.0.2/32").get(),
                                0)
                        .ttl(NOW))
                .isZero();
    }
}
