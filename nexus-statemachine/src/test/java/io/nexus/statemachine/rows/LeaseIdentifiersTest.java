package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaseIdentifiersTest {
    private static final int IDENTIFIERS = 7;

    @ParameterizedTest
    @EnumSource(AllocType.class)
    void eachIdentifierCountsButNoTime(AllocType type) {
        for (int set = 0; set < 1 << IDENTIFIERS; set++) {
            byte[] before = row(type, set, 0);
            assertThat(LeaseIdentifiers.areSame(before, row(type, set, 900_000)))
                    .isTrue();
            assertThat(LeaseIdentifiers.areSame(before, Arrays.copyOf(before, 4)))
                    .isFalse();
            for (int changed = 0; changed < IDENTIFIERS; changed++) {
                assertThat(LeaseIdentifiers.areSame(before, row(type, set ^ (1 << changed), 0)))
                        .isFalse();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(AllocType.class)
    void holdMatchesOnlyALeaseWithItsSubscriberAndDuid(AllocType type) {
        for (int set = 0; set < 1 << IDENTIFIERS; set++) {
            byte[] lease = row(type, set, 0);
            AllocationRow decoded = AllocationRow.decode(lease);
            FormerRow held = new FormerRow(FormerRow.Kind.YIELDING, decoded.holder(), 2, 0, 0, 0, 1, 0);
            Suspicion restart = new Suspicion(Suspicion.Cause.RESTART, Bng.named("bng"), decoded, 1, 0, false, 0);
            for (byte[] hold :
                    List.of(held.encode(), held.withSuspicion(restart).encode())) {
                assertThat(LeaseIdentifiers.isHoldOf(lease, hold)).isTrue();
                assertThat(List.of(row(type, set ^ 1, 0), row(type, set ^ 2, 0), hold, Arrays.copyOf(lease, 4)))
                        .noneMatch(other -> LeaseIdentifiers.isHoldOf(other, hold));
            }
            assertThat(LeaseIdentifiers.isHoldOf(lease, row(type, set ^ 16, 0))).isFalse();
        }
    }

    /** Each bit of {@code set} selects one of two values of an identifier. */
    private static byte[] row(AllocType type, int set, long millis) {
        Identity holder = new Identity("user" + (set & 1), new byte[2 * (set & 2)], set & 4);
        byte[] mac = new byte[(set & 8) == 0 ? 0 : AllocationRow.MAC_BYTES];
        Attachment attachment = (set & 16) == 0 ? Attachment.NONE : new Attachment("bng", "circuit");
        AccessLine line = new AccessLine(set & 32, 0, 1 + (set & 64), 0, 0, 0, 0, 0, 0);
        long deadline = type == AllocType.PERMANENT ? 0 : 2 * millis + 1;
        return new AllocationRowBuilder(type, 1, 0, 0, 7, holder, mac, 0, millis, deadline)
                .stage(Stage.ACTIVE)
                .attachment(attachment)
                .build()
                .withUsage(new LeaseUsage(new LeaseUsage.Binding(line, 1, false, 0, 0), List.of(), millis), 0, millis)
                .encode();
    }
}
