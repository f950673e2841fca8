package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Claimant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReservationRowTest {
    private static final ReservationRow ROW =
            new ReservationRow(Claimant.subscriber("vip"), 1_700_000_000_000L, null, 0);

    @Test
    void row_isReadBack_andNeverHalf() {
        byte[] good = ROW.encode();
        assertThat(ReservationRow.decode(good)).isEqualTo(ROW);
        for (int length = 0; length < good.length; length++) {
            byte[] cut = Arrays.copyOf(good, length);
            assertThatThrownBy(() -> ReservationRow.decode(cut)).isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void rowOfVersion1_doesNotSaySinceWhen() {
        byte[] old = {1, 0, 3, 'v', 'i', 'p'};
        assertThat(ReservationRow.decode(old)).isEqualTo(new ReservationRow(ROW.claimant(), 0, null, 0));
    }

    @Test
    void keyOfOneThatIsOver_namesUnitAndEnd_besideTheTenuresOfTheUnit() {
        byte[] key = RowKeys.pastReservation(3, RowKeys.UNIT_MAX, 1L << 41);
        assertThat(RowKeys.instance(key)).isEqualTo(3);
        assertThat(RowKeys.unit(key)).isEqualTo(RowKeys.UNIT_MAX);
        assertThat(RowKeys.endedAtMillis(key)).isEqualTo(1L << 41);
        assertThat(RowKeys.isOfOneUnit(key, RowKeys.endingAt(key, 5))).isTrue();
        assertThat(RowKeys.isOfOneUnit(key, RowKeys.history(3, RowKeys.UNIT_MAX, 1L << 41)))
                .isFalse();
    }
}
