package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ShrinkPool;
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
import java.util.SplittableRandom;

/** Commands on one tiny pool or two, of few subscribers, so that everything meets everything. */
public final class RandomCommands {
    private static final AllocType[] TYPES = {null, null, AllocType.SESSION, AllocType.STICKY, AllocType.PERMANENT};
    private static final long[] SECONDS = {0, 0, 1, 10, 45, 300};
    private static final String[] CIDRS = {"10.0.0.0/29", "10.0.1.0/30", "2001:db8::/126"};

    private final SplittableRandom random;
    private PoolEntry first;
    private PoolEntry second;

    public RandomCommands(SplittableRandom random) {
        this.random = random;
        this.first = pool(1, CIDRS[random.nextInt(CIDRS.length)]);
        this.second = pool(2, "10.0.2.0/29");
    }

    private PoolEntry pool(int instance, String cidr) {
        PoolSpec spec = TestSegment.spec(cidr, cidr.contains(":") ? 128 : 32, random.nextBoolean() ? 0 : 30);
        PoolTerms terms = new PoolTerms(
                AllocPolicy.values()[random.nextInt(4)],
                HoldPolicy.values()[random.nextInt(2)],
                random.nextInt(3) * 20L,
                random.nextInt(3) * 15L,
                random.nextInt(2) * 90L,
                15,
                random.nextInt(3) == 0 ? 1 : 0,
                random.nextInt(3) * 100L,
                false,
                Thresholds.NONE);
        return new PoolEntry(changed(spec, terms, random.nextInt(3) == 0), instance, TestSegment.SEGMENT);
    }

    private PoolSpec changed(PoolSpec spec, PoolTerms terms, boolean excludes) {
        Prefix excluded = anyOf(spec);
        PoolSpec changed = new PoolSpecBuilder(
                        spec.id(),
                        spec.space(),
                        spec.cidr(),
                        spec.unitLength(),
                        spec.gateway(),
                        excludes ? List.of(AddressRange.of(excluded)) : List.of(),
                        spec.dns(),
                        spec.defaultTtlSeconds(),
                        spec.metadata())
                .terms(terms)
                .origin(spec.origin())
                .build();
        return changed.after(spec).shrinkingTo(spec.extent().shrinksTo());
    }

    private Prefix anyOf(PoolSpec spec) {
        AddressPlan plan = AddressPlan.of(spec.shrinkingTo(null));
        return plan.prefix(plan.staying().at(random.nextLong()));
    }

    /** Mostly as it was; else it begins to shrink, or does not any more, or becomes what it was before it did. */
    private PoolSpec resized(PoolSpec spec) {
        Prefix cidr = spec.cidr();
        int kind = random.nextInt(8);
        boolean canShrink = cidr.length() < cidr.family().bits() - 1;
        if (kind < 3 && canShrink) {
            Prefix any = anyOf(spec);
            return spec.shrinkingTo(Prefix.masked(any.family(), any.hi(), any.lo(), cidr.length() + 1));
        } else if (kind == 3) {
            return spec.shrinkingTo(null);
        } else if (kind == 4) {
            Prefix widest = spec.extent().widest();
            return new PoolSpecBuilder(
                            spec.id(),
                            spec.space(),
                            widest,
                            spec.unitLength(),
                            spec.gateway(),
                            spec.exclusions(),
                            spec.dns(),
                            spec.defaultTtlSeconds(),
                            spec.metadata())
                    .terms(spec.terms())
                    .origin(widest)
                    .build()
                    .after(spec);
        }
        return spec;
    }

    /** The segment has nothing more in what the pool gives up: the catalogue takes it away, unless it was called off. */
    void shrunk(ShrinkPool accepted) {
        PoolEntry pool = accepted.instance() == first.instance() ? first : second;
        boolean isShrinking = pool.spec().extent().shrinksTo() != null;
        if (isShrinking && pool.revision() == accepted.revision() && random.nextInt(4) > 0) {
            latest(pool.changed(pool.spec().shrunk()));
        }
    }

    private PoolEntry latest(PoolEntry next) {
        if (next.instance() == first.instance()) {
            first = next;
        } else {
            second = next;
        }
        return next;
    }

    /** What every sequence begins with. */
    public List<Command> opening() {
        return List.of(new Command.OpenPool(first), new Command.OpenPool(second));
    }

    /** To the next batch, in milliseconds: mostly little, seldom back, seldom a quarter of an hour. */
    public long pause() {
        int kind = random.nextInt(20);
        return kind == 0 ? -random.nextInt(20_000) : kind == 1 ? 900_000 : random.nextInt(kind < 8 ? 30_000 : 1_500);
    }

    public Command next() {
        PoolEntry pool = random.nextInt(4) > 0 ? first : second;
        int instance = random.nextInt(80) == 0 ? 99 : pool.instance();
        int kind = random.nextInt(100);
        if (kind < 4) {
            return new Command.OpenPool(random.nextInt(4) == 0 ? pool : revised(pool));
        } else if (kind < 5) {
            return new Command.SealPool(instance);
        } else if (kind < 7) {
            return new ShrinkPool(instance, Math.max(0, pool.revision() - random.nextInt(8) / 7));
        } else if (kind < 11) {
            return random.nextInt(4) == 0
                    ? new Command.Unreserve(instance, prefix(pool))
                    : new Command.Reserve(instance, prefix(pool), claimant());
        } else if (kind < 13) {
            return new Command.ReleaseGateway(instance, gateway(), 0, Command.ReleaseGateway.UNDIVIDED);
        } else if (kind < 20) {
            return new Command.Offer(instance, owner(), mac(), wish(pool), seconds(), attachment());
        } else if (kind < 25) {
            return new Command.Confirm(instance, owner(), wish(pool), type(), seconds(), attachment());
        } else if (kind < 31) {
            return new Command.Decline(instance, owner(), wish(pool), generation(), from());
        } else if (kind < 61) {
            return new Command.Allocate(instance, owner(), mac(), wish(pool), type(), seconds(), attachment());
        } else if (kind < 68) {
            return new Command.Renew(instance, owner(), seconds(), generation(), attachment());
        } else if (kind < 86) {
            return new Command.Release(instance, owner(), wish(pool), generation(), from());
        } else if (kind < 98) {
            return new Command.Expire(instance, random.longs(5, 0, 9).distinct().toArray());
        }
        return new Command.Tick();
    }

    private PoolEntry revised(PoolEntry pool) {
        PoolTerms t = pool.spec().terms();
        PoolTerms terms = new PoolTerms(
                random.nextBoolean() ? t.policy() : AllocPolicy.values()[random.nextInt(4)],
                t.holdPolicy(),
                t.holdSeconds(),
                t.quarantineSeconds(),
                t.declineSeconds(),
                t.offerSeconds(),
                t.subscriberLimit(),
                t.historySeconds(),
                random.nextInt(6) == 0,
                Thresholds.NONE);
        return latest(pool.changed(resized(changed(pool.spec(), terms, random.nextBoolean()))));
    }

    private Identity owner() {
        String subscriber = "s" + random.nextInt(5);
        return random.nextInt(4) == 0 ? new Identity(subscriber, new byte[] {1}, 1) : Identity.of(subscriber);
    }

    private byte[] mac() {
        return random.nextInt(3) > 0 ? new byte[0] : new byte[] {0, 0, 0, 0, 0, (byte) random.nextInt(2)};
    }

    private Claimant claimant() {
        return switch (random.nextInt(3)) {
            case 0 -> Claimant.mac(new byte[] {0, 0, 0, 0, 0, (byte) random.nextInt(2)});
            case 1 -> Claimant.duid(new byte[] {1}, 1);
            default -> Claimant.subscriber("s" + random.nextInt(5));
        };
    }

    /** Mostly none; else one of two gateways, and sometimes one of two circuits, with or without its gateway. */
    private Attachment attachment() {
        if (random.nextInt(5) > 1) {
            return Attachment.NONE;
        }
        String circuit = random.nextInt(3) == 0 ? "c" + random.nextInt(2) : "";
        return new Attachment(circuit.isEmpty() || random.nextInt(3) > 0 ? gateway() : "", circuit);
    }

    /** Where what is given back was used: mostly nobody says it. */
    private String from() {
        return random.nextInt(5) > 0 ? "" : gateway();
    }

    private String gateway() {
        return "g" + random.nextInt(2);
    }

    private AllocType type() {
        return TYPES[random.nextInt(TYPES.length)];
    }

    private long seconds() {
        return SECONDS[random.nextInt(SECONDS.length)];
    }

    private int generation() {
        return random.nextInt(5) > 0 ? 0 : 1 + 2 * random.nextInt(4);
    }

    private Prefix wish(PoolEntry pool) {
        return random.nextInt(4) > 0 ? null : prefix(pool);
    }

    private Prefix prefix(PoolEntry pool) {
        PoolSpec spec = pool.spec();
        return random.nextInt(30) == 0 ? TestSegment.prefix("10.9.0.1/32") : anyOf(spec);
    }
}
