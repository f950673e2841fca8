package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Role;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestFingerprintTest {
    /** A field that the fingerprint omits would let a different request pass as a retry. */
    @Test
    void everyFieldOfAPool_changesTheFingerprint() {
        PoolSpec full = RequestHashTest.withEverySetting("p", AllocPolicy.LRU, HoldPolicy.STRICT).toBuilder()
                .setBlockLength(28)
                .setSharedRange("10.1.0.64/27")
                .addOnRequest("10.1.0.11")
                .build();
        PoolSpec empty = PoolSpec.getDefaultInstance();

        assertThat(PoolSpec.getDescriptor().getFields())
                .allSatisfy(field -> assertThat(RequestFingerprint.of(empty.toBuilder()
                                .setField(field, full.getField(field))
                                .build()))
                        .as(field.getName())
                        .isNotEqualTo(RequestFingerprint.of(empty)));
    }

    @Test
    void valueWithoutAFixedText_isRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> RequestFingerprint.of(Role.BNG));
        assertThatIllegalArgumentException().isThrownBy(() -> RequestFingerprint.of(Set.of("unordered")));
    }
}
