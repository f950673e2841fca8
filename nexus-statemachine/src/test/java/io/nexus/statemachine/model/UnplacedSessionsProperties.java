package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the summary of the addresses of unplaced sessions. */
final class UnplacedSessionsProperties {
    @Test
    void ranges_containEveryAddress_andKeepDistantGroupsApart() {
        Seeded.forAll(Rounds.scaled(100), random -> {
            List<UnplacedSessions.Range> all = new ArrayList<>();
            UnplacedSessions sum = UnplacedSessions.NONE;
            for (int page = 0; page < 3; page++) {
                List<UnplacedSessions.Range> listed = Stream.generate(() -> {
                            long address = (10L + 2L * random.nextInt(3)) << 24 | random.nextInt(1 << 12);
                            return new UnplacedSessions.Range(
                                    "s" + random.nextInt(2), new Prefix(Family.IPV4, 0, address, 32));
                        })
                        .limit(random.nextInt(200))
                        .toList();
                all.addAll(listed);
                sum = sum.plus(new UnplacedSessions(listed.size(), 0, listed));
            }
            List<UnplacedSessions.Range> ranges = sum.ranges();

            assertThat(sum.count()).isEqualTo(all.size());
            assertThat(ranges)
                    .hasSizeLessThanOrEqualTo(UnplacedSessions.RANGES_MAX)
                    .allMatch(range -> range.prefix().length() >= 20);
            assertThat(all)
                    .allMatch(each -> ranges.stream()
                            .anyMatch(range -> range.space().equals(each.space())
                                    && range.prefix().contains(each.prefix())));
        });
    }
}
