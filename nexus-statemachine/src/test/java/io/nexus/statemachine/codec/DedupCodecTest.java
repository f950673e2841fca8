package io.nexus.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand.Once;
import io.nexus.statemachine.command.DedupCommand.Pin;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.rows.Receipt;
import io.nexus.statemachine.rows.RecentRow;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the durable bytes of the deduplication commands, outcomes and receipts. */
final class DedupCodecTest {
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void command() {
        Command command = new Retry(new Once(new Pin(List.of(-1L)), -2), 5, 0);
        byte[] bytes = HEX.parseHex("02" + "4705" + "46fffffffe" + "4801ffffffffffffffff");

        assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
    }

    @Test
    void outcome() {
        Outcome outcome = new Outcome.Replayed(new Outcome.Pinned(List.of(1L)));
        byte[] bytes = HEX.parseHex("02" + "46" + "48010000000000000001");

        assertThat(OutcomeCodec.encode(outcome)).isEqualTo(bytes);
        assertThat(OutcomeCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(outcome);
    }

    @Test
    void receipt() {
        RecentRow row = new RecentRow(9, List.of(new RecentRow.Answered(7, new Receipt(3, Outcome.Accepted.CHANGED))));
        byte[] bytes = HEX.parseHex("010901" + "060000000000000007" + "00000003" + "050201010000");

        assertThat(row.encode()).isEqualTo(bytes);
        assertThat(RecentRow.decode(bytes)).isEqualTo(row);
    }

    @Test
    void nestedWrappers_areMalformed() {
        for (String hex : List.of("024705470507", "024600000000470507", "024600000000460000000007")) {
            assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(HEX.parseHex(hex))))
                    .isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void retryWithTheAgeOfTheCaller() {
        Command command = new Retry(new Pin(List.of()), 5, 3);
        byte[] bytes = HEX.parseHex("02" + "760205" + "4800");
        assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
    }
}
