package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.LookupResponse;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.Texts;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TextsTest {
    private static final NodeNames NAMES = new NodeNames(Map.of("3f2a", "n1"));

    @Test
    void freshness_saysWhoAnsweredAndHowOldTheDataIs() {
        LookupResponse response = LookupResponse.newBuilder()
                .setAnsweredBy("3f2a")
                .setStalenessMs(12)
                .addAsOf(part(3, 42, 12, "member"))
                .addAsOf(part(4, 7, 1, "owner"))
                .build();
        assertThat(Texts.freshness(response, NAMES)).isEqualTo("answered by n1, at most 12 ms old");
    }

    @Test
    void freshness_ofUnknownAge_saysSo() {
        LookupResponse response = LookupResponse.newBuilder()
                .setAnsweredBy("3f2a")
                .setStalenessMs(-1)
                .addAsOf(part(3, 42, -1, "follower"))
                .build();
        assertThat(Texts.freshness(response, NAMES)).contains("age unknown");
    }

    @Test
    void role_distinguishesVotersFromReadReplicas() {
        assertThat(Texts.role("member")).isEqualTo("voter");
        assertThat(Texts.role("follower")).isEqualTo("read replica");
    }

    private static AsOf part(int segment, long seq, long age, String role) {
        return AsOf.newBuilder()
                .setSegment(segment)
                .setIncarnation(1)
                .setSeq(seq)
                .setStalenessMs(age)
                .setRole(role)
                .build();
    }
}
