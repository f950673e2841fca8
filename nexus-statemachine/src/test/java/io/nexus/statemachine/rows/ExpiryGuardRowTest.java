package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.model.ExpiryLimits;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpiryGuardRowTest {
    private static final HexFormat HEX = HexFormat.of();

    @ParameterizedTest
    @CsvSource({
        "5, true,  false, 040102030405010607",
        "6, true,  false, 05010203040500010607",
        "6, false, true,  05010203040501000607"
    })
    void row_hasTheBytesOfItsFeatureLevel(int level, boolean isSuspended, boolean isSilenceConfigured, String bytes) {
        ExpiryGuardRow row =
                new ExpiryGuardRow(new ExpiryLimits(1, 2, level, isSuspended, isSilenceConfigured), 3, 4, 5, 6, 7);

        assertThat(HEX.formatHex(row.encode())).isEqualTo(bytes);
        assertThat(ExpiryGuardRow.decode(HEX.parseHex(bytes))).isEqualTo(row);
    }

    @Test
    void rowOfALaterVersion_isRefused() {
        assertThatThrownBy(() -> ExpiryGuardRow.decode(HEX.parseHex("06010203040501000607")))
                .hasMessageContaining("unknown version 6");
    }
}
