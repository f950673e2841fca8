package io.nexus.cli.command.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleaseWarningsTest {
    @Test
    void withoutASearchResult_warnsOnlyOfActiveLeasesAtABng() {
        List<Allocation> released = List.of(
                allocation("10.0.0.2", "ACTIVE", "bng-1"),
                allocation("10.0.0.3", "OFFERED", "bng-1"),
                allocation("10.0.0.4", "ACTIVE", ""));

        assertThat(new ReleaseWarnings(List.of()).about(released))
                .singleElement()
                .asString()
                .startsWith("10.0.0.2 had a session (at bng-1).")
                .endsWith("does not apply to a BNG that synchronizes.");
    }

    @Test
    void withoutASearchResult_recognizesASynchronizedLease() {
        Allocation lease = allocation("10.0.0.2", "ACTIVE", "bng-1").toBuilder()
                .setAllocType(AllocType.ALLOC_TYPE_SESSION)
                .build();

        assertThat(new ReleaseWarnings(List.of()).about(List.of(lease)))
                .singleElement()
                .asString()
                .contains("keeps the address")
                .doesNotContain("another subscriber");
    }

    private static Allocation allocation(String ip, String state, String bng) {
        return Allocation.newBuilder()
                .setIp(ip)
                .setState(state)
                .setGatewayId(bng)
                .build();
    }
}
