package io.nexus.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JoinTokensTest {
    /** A token may be used after an upgrade, and the cluster has only the hash that the earlier release stored. */
    @Test
    void hash_isTheSha256OfTheText() {
        assertThat(JoinTokens.hash("000102030405060708090a0b0c0d0e0f\n"))
                .isEqualTo("d65df89f702eec58ca3c7bf2001c9ffc7cd80553ae01d42a799ba26756142d96");
    }
}
