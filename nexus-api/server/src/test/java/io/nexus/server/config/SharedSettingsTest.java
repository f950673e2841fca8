package io.nexus.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class SharedSettingsTest {
    private static final String FIRST_HASH = "a1".repeat(32);
    private static final String SECOND_HASH = "b2".repeat(32);

    @Test
    void of_ignoresSpellingAndPerNodeSettings() {
        assertThat(settings(Map.of("NEXUS_PEER_TTL", "60s", "NEXUS_REPLICATION", "3", "NEXUS_PEER_ID", "n1")))
                .containsEntry("clset.peer_ttl", "1m")
                .isEqualTo(
                        settings(Map.of("NEXUS_PEER_TTL", "1m", "NEXUS_STORE_MEMORY", "1GiB", "NEXUS_AUTH", "auto")));
    }

    @Test
    void of_comparesAdminKeysAsASetWithoutRevealingThem() {
        Map<String, String> both = settings(Map.of("NEXUS_ADMIN_KEY_HASHES", FIRST_HASH + "," + SECOND_HASH));

        assertThat(both)
                .isEqualTo(settings(Map.of("NEXUS_ADMIN_KEY_HASHES", SECOND_HASH + "," + FIRST_HASH)))
                .isNotEqualTo(settings(Map.of("NEXUS_ADMIN_KEY_HASHES", FIRST_HASH + "," + "c3".repeat(32))));
        assertThat(both.toString()).doesNotContain("a1a1", "b2b2");
    }

    @Test
    void of_omitsANumberOfSegmentsThatIsLeftToTheCluster() {
        assertThat(settings(Map.of())).doesNotContainKey("cluster.segments");
        assertThat(settings(Map.of("NEXUS_SEGMENTS", "12"))).containsEntry("cluster.segments", "12");
    }

    private static Map<String, String> settings(Map<String, String> environment) {
        return SharedSettings.of(
                ConfigLoader.load(null, environment, "127.0.0.1").config());
    }
}
