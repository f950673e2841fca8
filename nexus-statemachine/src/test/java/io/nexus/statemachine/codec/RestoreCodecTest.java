package io.nexus.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.BeginRestore;
import io.nexus.statemachine.command.RestoreCommand.NoteRecords;
import io.nexus.statemachine.command.RestoreCommand.PlacePool;
import io.nexus.statemachine.command.RestoreCommand.RestoreGroup;
import io.nexus.statemachine.command.RestoreCommand.RestoreIsp;
import io.nexus.statemachine.command.RestoreCommand.RestoreRows;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Restoration.Stage;
import io.nexus.statemachine.rows.RestorationRow;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestoreCodecTest {
    private static final PoolEntry POOL = new PoolEntry(
            new PoolSpecBuilder(
                            "p",
                            "default",
                            AddressText.parsePrefix("10.0.0.0/28").get(),
                            32,
                            null,
                            List.of(),
                            List.of(),
                            0,
                            Map.of())
                    .build(),
            5,
            3,
            2,
            false);

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static void keeps(Command command, String form) {
        byte[] bytes = CommandCodec.encode(command);
        assertThat(hex(bytes)).isEqualTo(form);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
    }

    /** What is in logs already must be read for ever. */
    @Test
    void commands_keepTheirForm() {
        String pool = hex(PoolEntryCodec.encode(POOL)).substring(2);
        keeps(new BeginRestore(POOL, true, -2, 6, 300, 80, 0), "021e01" + pool + "01fffffffffffffffe06ac0250");
        keeps(new BeginRestore(POOL, true, -2, 6, 300, 80, 300), "021e08" + pool + "01fffffffffffffffe06ac0250ac02");
        keeps(new PlacePool(9, POOL, false, List.of()), "021e030000000000000009" + pool + "00");
        GroupEntry group = new GroupEntry("g", "default", Family.IPV4, List.of("p"), 4, 3, 1);
        keeps(
                new RestoreGroup(group),
                "021e05" + hex(GroupEntryCodec.encode(group)).substring(2));
        IspEntry isp =
                new IspEntry(new IspSpec("i", "", "", List.of("p"), List.of(), Map.of(), LoginPolicy.DEFAULT), 7);
        keeps(new RestoreIsp(isp), "021e06" + hex(IspEntryCodec.encode(isp)).substring(2));
        keeps(new NoteRecords(9, true), "021e07000000000000000901");
    }

    @Test
    void aCommand_hasOneEncoding() {
        String pool = hex(PoolEntryCodec.encode(POOL)).substring(2);
        byte[] other = HexFormat.of().parseHex("021e08" + pool + "01fffffffffffffffe06ac0250" + "00");
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(other)))
                .isInstanceOf(MalformedBytesException.class);
    }

    @Test
    void rows_keepTheirForm() {
        RowChange row = new RowChange(new byte[] {3, 1}, new byte[] {2, 0, 1});
        RestoreRows restore = new RestoreRows(5, 9, 300, 302, List.of(row), Stage.SERVING);
        byte[] bytes = CommandCodec.encode(restore);
        assertThat(hex(bytes)).isEqualTo("021e02050000000000000009ac02ae020102030103020001" + "01");
        RestoreRows read = (RestoreRows) CommandCodec.decode(ByteBuffer.wrap(bytes));
        assertThat(read.next()).isEqualTo(302);
        assertThat(read.then()).isEqualTo(Stage.SERVING);
        assertThat(read.rows().get(0).value()).containsExactly(2, 0, 1);
    }

    @Test
    void outcomes_keepTheirForm() {
        Outcome outcome = new Outcome.Restored(
                new Restoration(9, Stage.COMPLETE, true, 300, 1), List.of(new LeftOut(2, LeftOut.Why.ENDED, "x")));
        byte[] bytes = OutcomeCodec.encode(outcome);
        assertThat(hex(bytes)).isEqualTo("021e00000000000000090201ac020101020201" + "78");
        assertThat(OutcomeCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(outcome);
    }

    @Test
    void restorationRow_keepsItsForm() {
        RestorationRow row = new RestorationRow(new Restoration(9, Stage.SERVING, true, 300, 1));
        assertThat(hex(row.encode())).isEqualTo("0100000000000000090101ac0201");
        assertThat(RestorationRow.decode(row.encode())).isEqualTo(row);
        assertThatThrownBy(() -> RestorationRow.decode(HexFormat.of().parseHex("0100000000000000090501ac0201")))
                .isInstanceOf(MalformedBytesException.class);
    }
}
