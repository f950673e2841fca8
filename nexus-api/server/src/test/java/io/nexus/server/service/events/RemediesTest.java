package io.nexus.server.service.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Refusal;
import org.junit.jupiter.api.Test;

/** Covers the advice that a refusal carries. */
final class RemediesTest {
    @Test
    void takenAddress_advisesToEndTheSession() {
        assertThat(refusal("ADDRESS_TAKEN").getAdvice())
                .contains("end its session first")
                .doesNotContain("Free");
    }

    @Test
    void recoveringPool_hasACommandThatAReaderCanRun() {
        assertThat(refusal("SEGMENT_RECOVERING").getRemedy()).isEqualTo("nexus pool show homes");
    }

    private static Refusal refusal(String reason) {
        return Remedies.addTo(Refusal.newBuilder()
                .setReason(reason)
                .setPoolId("homes")
                .setSubscriberId("joe")
                .build());
    }
}
