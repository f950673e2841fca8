package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.ClaimSegment.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.allocator.ClaimSegment;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that claims stay with their address when a row is full, and when a lease ends or begins. */
final class LeaseClaimsTest {
    private final ClaimSegment pool = new ClaimSegment();

    /** The ninth claim makes one claim stand for the two oldest, and either of them may have the later deadline. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fullRow_keepsOthersOutUntilTheLatestDeadlineOfItsOldestClaims(int withLongLease) {
        List<Allocation> grants = IntStream.rangeClosed(0, Claims.MAX)
                .mapToObj(i -> pool.bng("bng-" + i).allocate(Identity.of("ann"), i == withLongLease ? 5 * TTL : TTL))
                .toList();
        Prefix address = grants.get(0).prefix();
        assertThat(pool.row(grants.get(0)).claims().all()).hasSize(Claims.MAX);
        for (int i = 2; i < grants.size(); i++) {
            pool.bng("bng-" + i).release(grants.get(i));
        }

        pool.run(5 * TTL - 1);
        assertThat(pool.fill()).hasSize(3).doesNotContain(address);

        pool.run(2);
        assertThat(pool.fill()).containsExactly(address);
    }

    /** The restored row knew ann's session only as a conflict. Her reclaim shows that she was given the address. */
    @Test
    void reclaimOfARestoredLease_keepsOnlyTheClaimsOfOtherSubscribersAsLapsedOnes() {
        TestBng bng = pool.bng("bng-1");
        Allocation bob = pool.bng("bng-2").allocate("bob");
        Reclaim ann = bng.inUse("ann", bob.prefix(), 41);
        bng.list(ann);
        pool.loseWrites();

        TestBng.granted(bng.send(ann));

        assertThat(pool.row(bob).claims().all())
                .extracting(claim -> claim.gateway() + " " + claim.state())
                .containsExactly("bng-2 DISPLACED", "bng-1 ACTIVE");
    }
}
