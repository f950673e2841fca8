package io.nexus.statemachine.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

class GroupIdsTest {
    private static final UUID CLUSTER = UUID.fromString("01234567-89ab-4def-8123-456789abcdef");

    @Test
    void of_segment_hasItInTheDigitsThatRatisShows() {
        RaftGroupId group = GroupIds.of(CLUSTER, 23);
        assertThat(group.getUuid()).isEqualTo(UUID.fromString("01234567-89ab-4def-8000-000000000017"));
        assertThat(group.toString()).isEqualTo("group-000000000017");
        assertThat(GroupIds.segment(group)).isEqualTo(23);
        assertThat(GroupIds.segment(GroupIds.of(CLUSTER, 0))).isZero();
        assertThat(GroupIds.segment(GroupIds.of(CLUSTER, 65535))).isEqualTo(65535);
    }

    @Test
    void belongs_anotherClusterOrAnyOtherId_isFalse() {
        UUID other = UUID.fromString("11234567-89ab-4def-8123-456789abcdef");
        assertThat(GroupIds.belongs(CLUSTER, GroupIds.of(CLUSTER, 5))).isTrue();
        assertThat(GroupIds.belongs(CLUSTER, GroupIds.of(other, 5))).isFalse();
        assertThat(GroupIds.belongs(CLUSTER, RaftGroupId.valueOf(CLUSTER))).isFalse();
    }

    @Test
    void of_segmentOutOfRange_breaks() {
        assertThatThrownBy(() -> GroupIds.of(CLUSTER, 65536)).isInstanceOf(InvariantBrokenException.class);
        assertThatThrownBy(() -> GroupIds.of(CLUSTER, -1)).isInstanceOf(InvariantBrokenException.class);
    }

    @Test
    void incarnation_isInTheLowBits_andTermsOfAllHaveOneOrder() {
        RaftGroupId second = GroupIds.of(CLUSTER, 23, 2);
        assertThat(second).isNotEqualTo(GroupIds.of(CLUSTER, 23));
        assertThat(GroupIds.of(CLUSTER, 23, 1)).isEqualTo(GroupIds.of(CLUSTER, 23));
        assertThat(GroupIds.segment(second)).isEqualTo(23);
        assertThat(GroupIds.incarnation(second)).isEqualTo(2);
        assertThat(GroupIds.incarnation(GroupIds.of(CLUSTER, 65535, Integer.MAX_VALUE)))
                .isEqualTo(Integer.MAX_VALUE);
        assertThat(GroupIds.belongs(CLUSTER, GroupIds.of(CLUSTER, 65535, Integer.MAX_VALUE)))
                .isTrue();
        assertThat(GroupIds.term(1, 7)).isEqualTo(7);
        assertThat(GroupIds.term(2, 1)).isGreaterThan(GroupIds.term(1, Integer.MAX_VALUE));
        assertThatThrownBy(() -> GroupIds.of(CLUSTER, 1, 0)).isInstanceOf(InvariantBrokenException.class);
    }
}
