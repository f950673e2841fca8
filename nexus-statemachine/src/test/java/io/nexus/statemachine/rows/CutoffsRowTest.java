package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.CutoffsRow.Cutoff;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class CutoffsRowTest {
    private static final CutoffsRow ROW = new CutoffsRow(List.of(
            new Cutoff("bng-1", 1, 300, 1_790_000_000_000L, 200_000, 4_096), new Cutoff("bng-2", 2, 7, 0, 1, 0)));

    private static AllocationRow row(String gateway, int incarnation, long seq) {
        return new AllocationRowBuilder(
                        AllocType.SESSION, 1, incarnation, seq, 5, Identity.of("walter"), new byte[0], 1, 1, 2)
                .stage(Stage.ACTIVE)
                .attachment(gateway.isEmpty() ? Attachment.NONE : new Attachment(gateway, ""))
                .build();
    }

    @Test
    void encoded_isAsDrawn_andDamageIsRefused() {
        byte[] good = ROW.encode();
        assertThat(HexFormat.of().formatHex(good))
                .isEqualTo("010205626e672d3101ac0280d8c1a28c34c09a0c802005626e672d320207000100");
        assertThat(CutoffsRow.decode(good)).isEqualTo(ROW);
        for (int length = 0; length < good.length; length++) {
            byte[] cut = Arrays.copyOf(good, length);
            assertThatThrownBy(() -> CutoffsRow.decode(cut)).isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void ended_isWhatTheGatewayHadBeforeTheStep() {
        assertThat(ROW.of(row("bng-1", 1, 299))).isEqualTo(ROW.cutoffs().get(0));
        assertThat(ROW.of(row("bng-1", 1, 300))).isNull();
        assertThat(ROW.of(row("bng-1", 2, 1))).isNull();
        assertThat(ROW.of(row("bng-2", 1, 1_000_000))).isEqualTo(ROW.cutoffs().get(1));
        assertThat(ROW.of(row("bng-3", 1, 1))).isNull();
        assertThat(ROW.of(row("", 1, 1))).isNull();
    }

    @Test
    void held_isWhatNoCutoffEnded() {
        MapRows rows = new MapRows(new NexusIndexRule());
        rows.commit(List.of(new RowUpdate(RowKeys.cutoffs(9), null, ROW.encode())));
        byte[] over = row("bng-1", 1, 299).encode();
        byte[] late = row("bng-1", 1, 301).encode();
        byte[] plain = row("", 1, 1).encode();
        rows.commit(List.of(
                new RowUpdate(RowKeys.allocation(9, 1), null, over),
                new RowUpdate(RowKeys.allocation(9, 2), null, late),
                new RowUpdate(RowKeys.allocation(9, 3), null, plain)));

        assertThat(CutoffsRow.held(rows, RowKeys.allocation(9, 1), over)).isNull();
        assertThat(CutoffsRow.held(rows, RowKeys.allocation(9, 2), late)).isEqualTo(late);
        assertThat(CutoffsRow.held(rows, RowKeys.allocation(9, 3), plain)).isEqualTo(plain);
        assertThat(CutoffsRow.in(rows, 9).left()).isEqualTo(200_001);
        assertThat(CutoffsRow.in(rows, 8)).isEqualTo(CutoffsRow.NONE);
    }

    /** Read just before it was carried out: what is there by now counts, not what was read. */
    @Test
    void held_ofARowThatChangedMeanwhile_isWhatIsThereNow() {
        MapRows rows = new MapRows(new NexusIndexRule());
        byte[] before = row("bng-1", 1, 299).encode();

        assertThat(CutoffsRow.held(rows, RowKeys.allocation(9, 1), before)).isNull();
    }
}
