package io.nexus.statemachine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Rounds;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Seeded;
import io.nexus.statemachine.model.Stage;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Encodes and decodes the row forms of feature level 4. */
final class ClaimRowProperties {
    private static final Identity ANN = Identity.of("ann");
    private static final Attachment OWNER = new Attachment("bng-1", "port");
    private static final AllocationRow LEASE = new AllocationRowBuilder(
                    AllocType.SESSION, 99, 1, 5, 7, ANN, new byte[0], 1_000, 2_000, 9_000)
            .stage(Stage.ACTIVE)
            .attachment(OWNER)
            .build();

    @Test
    void claims_surviveInALeaseAndInASuspectAddress() {
        Seeded.forAll(Rounds.scaled(500), random -> {
            Claims claims = new Claims(
                    Stream.generate(() -> claim(random))
                            .limit(random.nextInt(Claims.MAX + 1))
                            .toList(),
                    1 + random.nextInt(99),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean());
            AllocationRow lease = LEASE.withClaims(claims);
            Suspicion suspicion = new Suspicion(
                    oneOf(Suspicion.Cause.values(), random),
                    Bng.ofApi("bng-1"),
                    lease,
                    60_000,
                    random.nextInt(60_000),
                    false,
                    0);
            for (UnitRow row : List.of(lease, former(FormerRow.Kind.YIELDING).withSuspicion(suspicion))) {
                UnitRow decoded = UnitRow.decode(row.encode());
                assertThat(decoded.claims()).isEqualTo(claims);
                assertThat(decoded.encode()).isEqualTo(row.encode());
            }
        });
    }

    @Test
    void decline_keepsItsMark() {
        FormerRow declined = former(FormerRow.Kind.DECLINED).withQuarantine(60_000, true);

        assertThat(UnitRow.decode(declined.encode())).isEqualTo(declined);
    }

    private static FormerRow former(FormerRow.Kind kind) {
        return new FormerRow(kind, ANN, 100, 1, 6, 9_000, 0, 1_000);
    }

    /** Each field often has the lease's value, which the encoding omits. */
    private static Claim claim(SplittableRandom random) {
        return new Claim(
                oneOf(Claim.State.values(), random),
                oneOf(new Attachment[] {OWNER, OWNER, Attachment.NONE, new Attachment("bng-2", "")}, random),
                random.nextBoolean() ? 0 : random.nextLong(1L << 48),
                random.nextBoolean() ? null : new Identity("bob", new byte[random.nextInt(20)], random.nextInt()),
                new Claim.Grant(
                        random.nextInt(50),
                        random.nextInt(50, 100),
                        random.nextInt(9),
                        random.nextLong(1L << 50),
                        random.nextInt(3_000),
                        random.nextBoolean()),
                random.nextBoolean() ? LEASE.leaseMillis() : random.nextInt(1 << 30),
                oneOf(new Long[] {LEASE.expiresAtMillis(), Claim.NEVER, random.nextLong(1L << 42)}, random),
                oneOf(Claim.End.values(), random));
    }

    private static <T> T oneOf(T[] values, SplittableRandom random) {
        return values[random.nextInt(values.length)];
    }
}
