package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Thresholds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Commands on small pools of every kind, of few subscribers. */
final class CollidingCommands {
    private static final List<PoolEntry> POOLS = List.of(
            pool("10.0.0.0/29", 32, 0, terms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 60, 0, 1), 1),
            pool("10.0.1.0/28", 32, 60, terms(AllocPolicy.LRU, HoldPolicy.SOFT, 5, 20, 0), 2),
            pool("2001:db8::/60", 64, 0, terms(AllocPolicy.RANDOM, HoldPolicy.STRICT, 30, 20, 2), 3),
            pool("10.0.2.0/30", 32, 30, terms(AllocPolicy.ROTATE, HoldPolicy.SOFT, 0, 0, 0), 4),
            pool("2001:db8:1::/127", 128, 0, terms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 30, 10, 0), 5),
            pool("10.0.3.0/29", 32, 0, terms(AllocPolicy.LOWEST, HoldPolicy.STRICT, 0, 40, 0), 6),
            pool("10.0.4.0/29", 32, 20, terms(AllocPolicy.LRU, HoldPolicy.STRICT, 0, 0, 0), 7));

    private static final AllocType[] TYPES = {null, null, null, AllocType.SESSION, AllocType.STICKY, AllocType.PERMANENT
    };
    private static final long[] SECONDS = {0, 0, 1, 10, 45, 300};

    private final SplittableRandom random;
    private final Map<Integer, PoolEntry> latest = new TreeMap<>();

    CollidingCommands(SplittableRandom random) {
        this.random = random;
        POOLS.forEach(pool -> latest.put(pool.instance(), pool));
    }

    private static PoolEntry pool(String cidr, int unitLength, long ttlSeconds, PoolTerms terms, int instance) {
        return TestSegment.entry(TestSegment.with(TestSegment.spec(cidr, unitLength, ttlSeconds), terms), instance);
    }

    private static PoolTerms terms(AllocPolicy policy, HoldPolicy hold, long held, long rest, int limit) {
        return new PoolTerms(
                policy,
                hold,
                held,
                rest,
                limit == 1 ? 0 : 90,
                15,
                limit,
                limit == 1 ? 0 : held == 60 ? 86_400 : 200,
                false,
                Thresholds.NONE);
    }

    /**
     * @param releases gateways may be released in this batch, and no terms change
     * @param clockMillis about now
     * @param isCutOff whether the release of a gateway is still being carried out in a pool instance
     */
    Command next(boolean releases, long clockMillis, IntPredicate isCutOff) {
        PoolEntry pool = POOLS.get(random.nextInt(POOLS.size()));
        int instance = random.nextInt(60) == 0 ? 99 : pool.instance();
        int kind = random.nextInt(100);
        if (kind < 6 && releases) {
            return releaseGateway(pool.instance(), clockMillis);
        } else if (kind < 12) {
            boolean isReleasing = releases || isCutOff.test(pool.instance());
            return new Command.OpenPool(random.nextInt(3) == 0 ? revised(pool.instance(), isReleasing) : pool);
        } else if (kind < 13) {
            return new Command.SealPool(instance);
        } else if (kind < 15) {
            return random.nextInt(3) == 0
                    ? new Command.Unreserve(instance, prefix(pool))
                    : new Command.Reserve(instance, prefix(pool), claimant());
        } else if (kind < 23) {
            return new Command.Offer(
                    instance,
                    owner(),
                    new byte[0],
                    random.nextInt(4) == 0 ? prefix(pool) : null,
                    SECONDS[random.nextInt(SECONDS.length)],
                    attachment());
        } else if (kind < 28) {
            return new Command.Confirm(
                    instance,
                    owner(),
                    random.nextInt(4) == 0 ? prefix(pool) : null,
                    TYPES[random.nextInt(TYPES.length)],
                    SECONDS[random.nextInt(SECONDS.length)],
                    attachment());
        } else if (kind < 33) {
            return new Command.Decline(instance, owner(), somePrefix(pool), generation(), "");
        } else if (kind < 57) {
            return new Command.Allocate(
                    instance,
                    owner(),
                    mac(),
                    random.nextInt(4) == 0 ? prefix(pool) : null,
                    TYPES[random.nextInt(TYPES.length)],
                    SECONDS[random.nextInt(SECONDS.length)],
                    attachment());
        } else if (kind < 67) {
            long seconds = SECONDS[random.nextInt(SECONDS.length)];
            return new Command.Renew(instance, owner(), seconds, generation(), attachment());
        } else if (kind < 90) {
            return new Command.Release(instance, owner(), somePrefix(pool), generation(), someGateway());
        } else if (kind < 97) {
            return new Command.Expire(instance, random.longs(5, 0, 20).toArray());
        }
        return new Command.Tick();
    }

    private Command releaseGateway(int instance, long clockMillis) {
        long idleSince = clockMillis - random.nextInt(-1_000, 30_000);
        return switch (random.nextInt(4)) {
            case 0, 1 -> new Command.ReleaseGateway(instance, gateway(), 0, Command.ReleaseGateway.UNDIVIDED);
            case 2 -> new Command.ReleaseGateway(instance, gateway(), idleSince, Command.ReleaseGateway.UNDIVIDED);
            default -> new Command.ReleaseGateway(instance, gateway(), idleSince, random.nextInt(6));
        };
    }

    private Attachment attachment() {
        return random.nextInt(4) == 0
                ? Attachment.NONE
                : new Attachment(gateway(), random.nextInt(3) == 0 ? "1/" + random.nextInt(2) : "");
    }

    /** Of what is given back: mostly whatever it is. */
    private @Nullable Prefix somePrefix(PoolEntry pool) {
        return random.nextInt(5) == 0 ? prefix(pool) : null;
    }

    private String someGateway() {
        return random.nextInt(4) == 0 ? gateway() : "";
    }

    private String gateway() {
        return random.nextInt(3) == 0 ? "bng-2" : "bng-1";
    }

    /** Seldom one, and then one of the first: often another than that of what is held. */
    private int generation() {
        return random.nextInt(3) > 0 ? 0 : 1 + 2 * random.nextInt(20);
    }

    /** The next revision of a pool: with other exclusions, policies or times, or twice as wide. */
    private PoolEntry revised(int instance, boolean isReleasing) {
        PoolEntry now = latest.get(instance);
        if (isReleasing) {
            return now; // what is left of what was released is decided by the terms of when its row is changed
        }
        PoolSpec spec = now.spec();
        Prefix cidr = spec.cidr();
        boolean grows = random.nextInt(4) == 0 && spec.unitLength() - cidr.length() < 5;
        Prefix wide = grows ? Prefix.masked(cidr.family(), cidr.hi(), cidr.lo(), cidr.length() - 1) : cidr;
        PoolTerms terms = spec.terms();
        PoolTerms other = new PoolTerms(
                AllocPolicy.values()[random.nextInt(4)],
                HoldPolicy.values()[random.nextInt(2)],
                terms.holdSeconds(),
                terms.quarantineSeconds(),
                terms.declineSeconds(),
                terms.offerSeconds(),
                terms.subscriberLimit(),
                terms.historySeconds(),
                random.nextInt(6) == 0,
                Thresholds.NONE);
        Prefix excluded = AddressPlan.prefix(spec, random.nextInt(1 << spec.unitLength() - cidr.length()));
        PoolEntry next = new PoolEntry(
                new PoolSpecBuilder(
                                spec.id(),
                                spec.space(),
                                wide,
                                spec.unitLength(),
                                spec.gateway(),
                                random.nextBoolean() ? List.of(AddressRange.of(excluded)) : List.of(),
                                spec.dns(),
                                spec.defaultTtlSeconds(),
                                spec.metadata())
                        .terms(random.nextBoolean() ? other : terms)
                        .origin(spec.origin())
                        .build(),
                instance,
                now.segment(),
                now.revision() + 1,
                false);
        latest.put(instance, next);
        return next;
    }

    private Claimant claimant() {
        Identity owner = owner();
        return switch (random.nextInt(3)) {
            case 0 -> Claimant.mac(new byte[] {0, 0, 0, 0, 0, (byte) random.nextInt(3)});
            case 1 ->
                owner.duid().length > 0
                        ? Claimant.duid(owner.duid(), owner.iaid())
                        : Claimant.subscriber(owner.subscriber());
            default -> Claimant.subscriber(owner.subscriber());
        };
    }

    private byte[] mac() {
        return random.nextBoolean() ? new byte[0] : new byte[] {0, 0, 0, 0, 0, (byte) random.nextInt(3)};
    }

    private Identity owner() {
        String subscriber = "sub-" + random.nextInt(8);
        return random.nextInt(4) == 0
                ? new Identity(subscriber, new byte[] {(byte) random.nextInt(2)}, random.nextInt(2))
                : Identity.of(subscriber);
    }

    /** A unit of the pool, often a free one, seldom no unit at all. */
    private Prefix prefix(PoolEntry pool) {
        if (random.nextInt(12) == 0) {
            return TestSegment.prefix("10.0.0.4/30");
        }
        PoolSpec spec = latest.get(pool.instance()).spec();
        int bits = spec.unitLength() - spec.cidr().length();
        return AddressPlan.prefix(spec, random.nextInt(1 << bits));
    }
}
