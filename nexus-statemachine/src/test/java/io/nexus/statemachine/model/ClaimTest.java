package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClaimTest {
    /** Rows store this number, and a lease takes its device from it. */
    @Test
    void macAddress_keepsAllSixOctets() {
        byte[] octets = {2, 0x11, 0x22, (byte) 0xb3, 0x44, 0x55};

        assertThat(Claim.macOf(octets)).isEqualTo(0x0211_22b3_4455L);
        assertThat(Claim.octetsOf(Claim.macOf(octets))).isEqualTo(octets);
    }
}
