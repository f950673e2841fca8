package io.nexus.server.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.history.UnitReader.Reservation;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads parts of 20,000 reservations, also in pools that have grown downwards, whose rows are not in address order. */
final class ReservationScanTest {
    private static final int INSTANCE = 7;
    private static final int PAGE = 300;

    private final MapRows stored = new MapRows();
    private int rowsRead;

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/16, 10.0.0.0/16, 32",
        "10.0.165.0/24, 10.0.0.0/16, 32",
        "2001:db8:a5a5::/48, 2001:db8::/32, 64"
    })
    void page_isInAddressOrder_andReadsFewOtherRows(String original, String grown, int unitLength) {
        PoolSpec spec = TestSegment.spec(grown, unitLength, 60).after(TestSegment.spec(original, unitLength, 60));
        long[] units = LongStream.range(0, 20_000).map(number -> 3 * number).toArray();
        byte[] row = new ReservationRow(Claimant.subscriber("jane"), 1, null, 0).encode();
        stored.commit(LongStream.of(units)
                .mapToObj(unit -> new RowUpdate(RowKeys.reservation(INSTANCE, unit), null, row))
                .toList());
        List<Prefix> all = LongStream.of(units)
                .mapToObj(unit -> AddressPlan.prefix(spec, unit))
                .sorted()
                .toList();

        assertThat(read(spec, ReservationScan.ALL)).isEqualTo(all);
        for (int start = 0; start < all.size(); start += 1_999) {
            Prefix from = all.get(start);
            Predicate<Prefix> isNotBefore = part -> from.compareTo(part.lastAddress()) <= 0;

            assertThat(read(spec, new ReservationScan(isNotBefore, PAGE)))
                    .isEqualTo(all.subList(start, Math.min(start + PAGE, all.size())));
            assertThat(rowsRead).isLessThan(3_000);
            assertThat(read(spec, new ReservationScan(from::overlaps, PAGE))).containsExactly(from);
        }
    }

    private List<Prefix> read(PoolSpec spec, ReservationScan scan) {
        rowsRead = 0;
        return scan.read(new CountingRows(), INSTANCE, spec).stream()
                .map(Reservation::prefix)
                .toList();
    }

    private final class CountingRows implements Rows {
        @Override
        public void scan(byte[] prefix, byte[] from, RowTaker visitor) {
            stored.scan(prefix, from, (key, value) -> {
                rowsRead++;
                return visitor.take(key, value);
            });
        }

        @Override
        public void scan(byte[] prefix, RowVisitor visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void holdings(long subscriberHash, RowVisitor visitor) {
            throw new UnsupportedOperationException();
        }
    }
}
