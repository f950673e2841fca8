package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AgeLimitTest {
    private final AgeLimit limit = new AgeLimit(Duration.ofSeconds(60));

    @Test
    void require_allWithinTheLimit_passes() {
        assertThatCode(() -> limit.require(Map.of(0, 0L, 1, 60_000L))).doesNotThrowAnyException();
    }

    @Test
    void require_olderOrUnknown_namesThem() {
        Map<Integer, Long> ages = new TreeMap<>(Map.of(0, 5L, 3, 60_001L, 7, -1L));
        BackupException failure = catchThrowableOfType(BackupException.class, () -> limit.require(ages));
        assertThat(failure).hasMessageContaining("older than 60 s: 3 (60 s), 7 (unknown).");
        assertThat(failure.stale()).isTrue();
        assertThatCode(() -> AgeLimit.NONE.require(ages)).doesNotThrowAnyException();
    }

    /** During an upgrade: a node of the version before says nothing of ages. */
    @Test
    void ages_ofAnOlderNode_areUnknown() {
        Position position = Position.start(3, 1, 1);
        DescribeBackupResponse old = DescribeBackupResponse.newBuilder()
                .addPositions(ByteString.copyFrom(PositionCodec.encode(position)))
                .build();
        assertThat(AgeLimit.ages(old)).containsExactly(Map.entry(3, -1L));
        assertThat(AgeLimit.age(old, 0)).isEqualTo(-1);
        assertThat(AgeLimit.age(old.toBuilder().addAgesMs(7).build(), 0)).isZero();
    }
}
