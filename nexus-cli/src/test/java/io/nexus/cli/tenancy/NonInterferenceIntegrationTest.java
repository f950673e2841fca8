package io.nexus.cli.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.FreePorts;
import io.nexus.crdt.BaseSeed;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks non-interference: nothing that tenant A does changes what tenant B, or the operator, gets for B's resources.
 * B's workload runs on two separate nodes. On one of them, A sends random calls between B's.
 *
 * <p>Each seed is one round. {@code -Dseed=N} repeats a round, {@code -Dnexus.seeds=N} sets their number, and
 * {@code -Dnexus.launcher=PATH} tests another build, such as a release's {@code bin/nexus}.
 */
class NonInterferenceIntegrationTest {
    private static final int DEFAULT_ROUNDS = 3;
    private static final int OPERATIONS_OF_A_PER_STEP = 3;

    private final List<String> violations = new ArrayList<>();
    private final Set<String> acceptedOperations = new TreeSet<>();

    @Test
    void everyMutatingOperation_hasAGenerator() {
        assertThat(CallGenerators.operations())
                .containsExactlyInAnyOrderElementsOf(AccessRules.all().keySet().stream()
                        .filter(NonInterferenceIntegrationTest::mayMutate)
                        .toList());
    }

    /** Every call on a stream has its own access rule, so the rule of the stream itself needs only READ. */
    private static boolean mayMutate(String operation) {
        return operation.endsWith("StreamService/Calls")
                || !(operation.matches("GET .*|grpc\\..*")
                        || Set.of(Permission.MONITOR, Permission.READ, Permission.HISTORY)
                                .contains(AccessRules.of(operation).permission()));
    }

    @Test
    void callsOfOneTenant_changeNothingForAnother(@TempDir Path dir) throws Exception {
        long firstSeed = Long.getLong("seed", BaseSeed.get());
        int rounds = Integer.getInteger("nexus.seeds", System.getProperty("seed") == null ? DEFAULT_ROUNDS : 1);
        assertThat(rounds).as("nexus.seeds").isBetween(1, Tenants.MAX_ROUNDS);
        List<String> open = CallGenerators.operations().stream()
                .filter(Intruder::isOpenToTenants)
                .toList();
        int port = FreePorts.base();
        try (SecuredNode alone = new SecuredNode(dir.resolve("alone"), port);
                SecuredNode shared = new SecuredNode(dir.resolve("shared"), port + 10)) {
            alone.awaitReady();
            shared.awaitReady();
            for (long seed = firstSeed; seed < firstSeed + rounds; seed++) {
                runRound(seed, alone, shared);
            }
            // A valid call of some operations is rare, so further rounds may be needed to reach them all.
            int limit = rounds < DEFAULT_ROUNDS ? 0 : Math.min(4 * rounds, Tenants.MAX_ROUNDS);
            for (int round = rounds; round < limit && !acceptedOperations.containsAll(open); round++) {
                runRound(firstSeed + round, alone, shared);
            }
        }

        assertThat(String.join("\n", violations)).isEmpty();
        if (rounds >= DEFAULT_ROUNDS) {
            assertThat(acceptedOperations)
                    .as("the operations for which a generator produced a valid call")
                    .containsAll(open);
        }
    }

    /** Ends at the first write whose replies differ, because the two nodes then have different states. */
    private void runRound(long seed, SecuredNode alone, SecuredNode shared) throws Exception {
        Tenants tenants = new Tenants(Math.floorMod(seed, Tenants.MAX_ROUNDS) + 1);
        int earlierViolations = violations.size();
        tenants.create(alone);
        tenants.create(shared);
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Intruder intruder = new Intruder(shared, tenants, random);
        for (TenantWorkload.Step step : TenantWorkload.generate(tenants, random)) {
            for (int i = 0; i < OPERATIONS_OF_A_PER_STEP; i++) {
                intruder.callRandomOperation();
            }
            Reply expected = alone.send(step.call());
            assertThat(expected.isSuccess())
                    .as("seed %d, without A: %s got %s", seed, step.call(), expected)
                    .isEqualTo(step.succeeds());
            Optional<String> difference = shared.send(step.call()).differenceFrom(expected);
            if (difference.isPresent()) {
                violations.add("seed " + seed + ": " + step.call() + " " + difference.get());
                if (!step.call().target().startsWith("GET ")) {
                    break;
                }
            }
        }
        intruder.violations().forEach(violation -> violations.add("seed " + seed + ": " + violation));
        if (violations.size() > earlierViolations) {
            intruder.acceptedCalls().forEach(call -> System.out.println("seed " + seed + ", accepted from A: " + call));
        }
        acceptedOperations.addAll(intruder.acceptedOperations());
    }
}
