package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.codec.MalformedBytesException;
import org.junit.jupiter.api.Test;

final class RecoveryRowTest {
    @Test
    void incarnation_isLimitedToTheRangeThatCanBeEncoded() {
        RecoveryRow highest = new RecoveryRow(Integer.MAX_VALUE, true, 1, 2, 3, 0);
        byte[] bytes = highest.encode();
        assertThat(RecoveryRow.decode(bytes)).isEqualTo(highest);

        bytes[1] = (byte) 0x80;

        assertThatThrownBy(() -> RecoveryRow.decode(bytes)).isInstanceOf(MalformedBytesException.class);
    }
}
