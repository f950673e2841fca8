package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.crdt.Rounds;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Seeded;
import io.nexus.statemachine.model.Thresholds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * Callers of one group at once, in one thread: what they ask of the logs is decided in any order, answers get lost,
 * commands come again late, this node is behind, offers run out, the group changes. However it goes, nobody has two
 * confirmed addresses in the group, and no address two owners.
 */
final class GroupWalkProperties {
    private static final int ROUNDS = 150;
    private static final int SUBSCRIBERS = 12;

    private static PoolTerms terms(SplittableRandom random) {
        return new PoolTerms(
                AllocPolicy.ROTATE,
                random.nextBoolean() ? HoldPolicy.SOFT : HoldPolicy.STRICT,
                random.nextBoolean() ? 3_600 : 0,
                0,
                60,
                60,
                0,
                0,
                false,
                Thresholds.NONE);
    }

    @Test
    void calls_atOnce_neverEndWithTwoConfirmedAddresses() {
        Seeded.forAll(Rounds.scaled(ROUNDS), random -> run(random, false));
    }

    /** What cannot find this flaw is too weak. */
    @Test
    void claims_thatTheHomeIsNotAskedAbout_areFoundOut() {
        assertThatThrownBy(() -> Seeded.forAll(ROUNDS, random -> run(random, true)))
                .isInstanceOf(AssertionError.class);
    }

    private static void run(SplittableRandom random, boolean isFlawed) {
        AtomicReference<ShuffledRouter> made = new AtomicReference<>();
        GroupFixture nexus = new GroupFixture(log -> {
            made.set(new ShuffledRouter(log, random));
            if (isFlawed) {
                made.get().believeClaims();
            }
            return made.get();
        });
        ShuffledRouter router = made.get();
        List<String> pools = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            String id = "pool-" + (char) ('a' + random.nextInt(26)) + i;
            nexus.pool(id, "10.0." + i + ".0/29", terms(random)); // five addresses each
            pools.add(id);
        }
        GroupEntry group = nexus.group("g", pools.toArray(String[]::new));
        nexus.lag(random.nextInt(4));
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int turn = 0; turn < 120; turn++) {
            call(nexus, calls, random);
            for (int steps = random.nextInt(6); steps > 0 && !router.isIdle(); steps--) {
                router.step();
                nexus.look();
                assertOneBinding(nexus.allocated());
            }
            if (random.nextInt(12) == 0) {
                nexus.clockMillis.addAndGet(random.nextInt(40_000));
                nexus.log.expire();
            }
            if (random.nextInt(60) == 0) {
                Collections.shuffle(pools, new Random(random.nextLong()));
                group = nexus.update(group, pools);
            }
        }
        while (!router.isIdle()) {
            router.step();
            nexus.look();
        }
        nexus.clockMillis.addAndGet(120_000);
        nexus.log.expire();
        assertOneBinding(nexus.allocated());
        assertThat(calls).allMatch(CompletableFuture::isDone);
        assertThat(nexus.wrong()).isEmpty();
        everybodyGetsHisOwnAgain(nexus, router);
    }

    private static void call(GroupFixture nexus, List<CompletableFuture<?>> calls, SplittableRandom random) {
        String subscriber = "s" + random.nextInt(SUBSCRIBERS);
        switch (random.nextInt(8)) {
            case 0 ->
                calls.add(nexus.allocations.release(
                        GroupFixture.release(subscriber, "g", random.nextBoolean() ? "" : "r" + random.nextInt(3)),
                        nexus.context()));
            case 1 -> calls.add(nexus.allocations.offer(GroupFixture.ask(subscriber, "g"), nexus.context()));
            case 2 ->
                calls.add(nexus.allocations.renew(
                        AllocationRequests.renew(subscriber, "g")
                                .setTtlSeconds(60)
                                .build(),
                        nexus.context()));
            default ->
                calls.add(nexus.allocations
                        .allocate(ask(subscriber, random), nexus.context())
                        .thenAccept(granted -> nexus.told(granted.view().allocation())));
        }
    }

    /** Some are repeated under their name, as after an answer that was lost. */
    private static AllocateRequest ask(String subscriber, SplittableRandom random) {
        String requestId = random.nextBoolean() ? "" : "a" + random.nextInt(4);
        return AllocationRequests.allocate(subscriber, "g")
                .setRequestId(requestId)
                .build();
    }

    private static void assertOneBinding(List<Allocation> allocated) {
        Map<String, Allocation> confirmed = new HashMap<>();
        for (Allocation allocation : allocated) {
            if (!allocation.stage().isOffer()) {
                Allocation other = confirmed.put(allocation.holder().subscriber(), allocation);
                assertThat(other)
                        .as("%s has %s too", allocation.holder().subscriber(), allocation.prefix())
                        .isNull();
            }
        }
    }

    /** When it is quiet again every call works, and who has something gets that again. */
    private static void everybodyGetsHisOwnAgain(GroupFixture nexus, ShuffledRouter router) {
        nexus.lag(0);
        Map<String, Allocation> before = new HashMap<>();
        nexus.allocated().stream()
                .filter(allocation -> !allocation.stage().isOffer())
                .forEach(allocation -> before.put(allocation.holder().subscriber(), allocation));
        for (int i = 0; i < SUBSCRIBERS; i++) {
            String subscriber = "s" + i;
            Granted granted = quietly(
                    router, () -> nexus.allocations.allocate(GroupFixture.ask(subscriber, "g"), nexus.context()));
            Allocation had = before.get(subscriber);
            if (had != null) {
                assertThat(granted.view().allocation().prefix()).isEqualTo(had.prefix());
            }
        }
        assertOneBinding(nexus.allocated());
    }

    /** Tried again as a caller would. */
    private static Granted quietly(
            ShuffledRouter router, java.util.function.Supplier<CompletableFuture<Granted>> asking) {
        for (int attempt = 0; attempt < 20; attempt++) {
            CompletableFuture<Granted> call = asking.get();
            while (!router.isIdle()) {
                router.step();
            }
            if (!call.isCompletedExceptionally()) {
                return call.join();
            }
        }
        throw new AssertionError("never answered");
    }
}
