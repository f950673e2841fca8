package io.nexus.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resume tokens contain the hash of their filter, so a token stays valid across an upgrade only if the hash does. */
class WatchFilterHashTest {
    /** Computed by release 0.1.0. */
    private static final int RELEASED_HASH = 1551762050;

    @Test
    void hash_isThatOfTheRelease() {
        Watches.Request request = new Watches.Request(
                List.of("homes"), List.of("alice"), List.of("/nexus/allocations/by-ip/10.0.0.7"), "", false, "");

        assertThat(WatchFilter.of(request, Set.of("subscribers")).hash()).isEqualTo(RELEASED_HASH);
    }

    /** The vectors were computed by release 1d9f2702. Together they set every component of a selector. */
    @ParameterizedTest
    @CsvSource({
        "/nexus, 683906072",
        "/nexus/pools/homes/config, 603663748",
        "/nexus/allocations/by-pool/homes, 1597658386",
        "/nexus/allocations/by-subscriber/alice, 426624932",
        "/nexus/allocations/by-ip/2001:db8::1, 772324128",
        "/nexus/allocations/by-space/vrf/10.0.0.7, -1942032513",
        "/nexus/subscribers/alice/sessions, -1671046953"
    })
    void hashOfAPrefix_isThatOfTheRelease(String prefix, int hash) {
        Watches.Request request = new Watches.Request(List.of(), List.of(), List.of(prefix), "", false, "");

        assertThat(WatchFilter.of(request, Set.of("subscribers")).hash()).isEqualTo(hash);
    }
}
