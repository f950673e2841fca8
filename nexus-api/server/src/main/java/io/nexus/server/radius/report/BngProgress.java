package io.nexus.server.radius.report;

import io.nexus.api.v1.RadiusBngStep;
import io.nexus.api.v1.RadiusObstacle;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far one BNG has come on its way from the old allocator to Nexus. Its latest new session gives the direction, and its leases
 * show whether older sessions still report the other way.
 *
 * @param status null if the BNG has no lease
 */
record BngProgress(String name, @Nullable BngStatus status, BngLogins logins) {
    private static final int COMMANDS_MAX = 5;

    /** The names are part of the API. */
    enum Step {
        SHADOW(
                "Once nothing blocks it, give Nexus a share of its pools that the old allocator does not use. Then point the BNG at the nodes."),
        MOVING("Keep copying the accounting until the older sessions have ended or send accounting to the nodes."),
        MOVED("Once every BNG has moved and nothing blocks it, you can retire the old allocator and stop the copy."),
        MOVING_BACK(
                "Keep the nodes and the BNG's proxy entry until the older sessions have ended or send accounting to the AAA server.");

        final String next;

        Step(String next) {
            this.next = next;
        }
    }

    /** Returns the BNGs that have leases or lack a pool, by name. */
    static List<BngProgress> of(List<BngStatus> withLeases, Map<String, BngLogins> logins) {
        List<BngProgress> all = new ArrayList<>();
        Map<String, BngLogins> others = new HashMap<>(logins);
        for (BngStatus bng : withLeases) {
            List<String> names = CutOverCheck.names(bng).distinct().toList();
            names.forEach(others::remove);
            all.add(new BngProgress(
                    names.get(0),
                    bng,
                    names.stream()
                            .map(logins::get)
                            .filter(Objects::nonNull)
                            .reduce(BngLogins.getDefaultInstance(), TrafficTotals::sum)));
        }
        others.values().stream()
                .filter(bng -> bng.getWithoutAddress() + bng.getWithoutPool() > 0)
                .forEach(bng -> all.add(new BngProgress(bng.getBng(), null, bng)));
        all.sort(Comparator.comparing(BngProgress::name));
        return all;
    }

    long copiedSessions() {
        return status == null ? 0 : status.evidence().copied();
    }

    long directSessions() {
        return status == null ? 0 : status.evidence().direct();
    }

    Step step() {
        if (logins.getDirectMs() > logins.getCopiedMs() || (logins.getCopiedMs() == 0 && directSessions() > 0)) {
            return copiedSessions() > 0 ? Step.MOVING : Step.MOVED;
        }
        return directSessions() > 0 ? Step.MOVING_BACK : Step.SHADOW;
    }

    /** Returns the IPv4 pools of a BNG whose logins come to Nexus. Many BNGs assign IPv6 themselves. */
    Stream<PoolEntry> neededPools() {
        if (status == null || step() == Step.SHADOW || step() == Step.MOVING_BACK) {
            return Stream.empty();
        }
        return status.pools().stream()
                .map(BngStatus.InPool::pool)
                .filter(pool -> pool.spec().cidr().family() == Family.IPV4);
    }

    /** Returns the pools of a BNG whose logins go to the old allocator. */
    Stream<PoolEntry> poolsOfOldAllocator() {
        boolean isServedThere = step() == Step.MOVING_BACK || (step() == Step.SHADOW && copiedSessions() > 0);
        return status != null && isServedThere ? status.pools().stream().map(BngStatus.InPool::pool) : Stream.empty();
    }

    RadiusBngStep describe(List<RadiusObstacle> obstacles) {
        return RadiusBngStep.newBuilder()
                .setBng(name)
                .setStep(step().name())
                .setCopiedSessions(copiedSessions())
                .setDirectSessions(directSessions())
                .addAllBlockedBy(obstacles.stream()
                        .map(RadiusObstacle::getReason)
                        .filter(reason -> CutOverCheck.blocks(reason, this))
                        .toList())
                .setNext(step().next)
                .addAllCommands(commands().limit(COMMANDS_MAX).toList())
                .build();
    }

    private Stream<String> commands() {
        if (status == null || step() == Step.MOVED) {
            return Stream.empty();
        }
        if (step() == Step.SHADOW) {
            return status.pools().stream().map(part -> TwoAllocators.shareCommand(part.pool()));
        }
        Bng bng = status.identities().get(0);
        return Stream.of(bng.name(), bng.ipv4(), bng.ipv6(), bng.source())
                .filter(label -> !label.isEmpty())
                .limit(1)
                .map(label -> Remedy.nexus("bng show").operand(label).text());
    }
}
