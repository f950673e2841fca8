package io.nexus.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Resume tokens contain the hash of their filter, so a token stays valid across an upgrade only if the hash does. */
class WatchFilterHashTest {
    /** Computed by release 0.1.0. */
    private static final int RELEASED_HASH = 1551762050;

    @Test
    void hash_isThatOfTheRelease() {
        Watches.Request request = new Watches.Request(
                List.of("homes"), List.of("alice"), List.of("/nexus/allocations/by-ip/10.0.0.7"), "", false);

        assertThat(WatchFilter.of(request, Set.of("subscribers")).hash()).isEqualTo(RELEASED_HASH);
    }
}
