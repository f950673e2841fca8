package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.compat.PoolSpecs;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates seeded commands for the command log fixture that use the pools of feature level 1: an IPv4 range that grows
 * and shrinks, an IPv6 range with a RADIUS attribute whose clients have long DUIDs, and a pool without withheld
 * addresses.
 */
final class RandomRangePoolCommands {
    static final List<Integer> INSTANCES = List.of(3, 4, 8);

    private final SplittableRandom random;
    private final List<PoolEntry> pools = new ArrayList<>();

    RandomRangePoolCommands(SplittableRandom random) {
        this.random = random;
        List<PoolSpec> specs = List.of(
                spec("range", "10.0.3.5-10.0.3.14", 32),
                PoolSpecs.withAttribute(
                        spec("range6", "2001:db8:0:300::-2001:db8:0:9ff:ffff:ffff:ffff:ffff", 56),
                        RadiusAttribute.FRAMED_IPV6_PREFIX),
                PoolSpecs.withAllAddresses(spec("ppp", "10.0.8.0/29", 32)));
        for (int i = 0; i < specs.size(); i++) {
            pools.add(TestSegment.entry(specs.get(i), INSTANCES.get(i)));
        }
    }

    private PoolSpec spec(String id, String addresses, int unitLength) {
        AllocPolicy policy = List.of(AllocPolicy.values()).get(random.nextInt(4));
        HoldPolicy hold = random.nextBoolean() ? HoldPolicy.SOFT : HoldPolicy.STRICT;
        PoolTerms terms = new PoolTerms(
                policy, hold, random.nextInt(3) * 20L, random.nextInt(2) * 15L, 90, 15, 0, 200, false, Thresholds.NONE);
        return PoolSpecs.pool(id, addresses, "default", unitLength, 120, terms);
    }

    List<Command> opening() {
        return pools.stream().<Command>map(Command.OpenPool::new).toList();
    }

    PoolEntry ipv4Range() {
        return pools.get(0);
    }

    Command next() {
        PoolEntry pool = pools.get(random.nextInt(pools.size()));
        int instance = pool.instance();
        byte[] duid = new byte[pool.spec().unitLength() == 32 ? 0 : 129 + random.nextInt(2)];
        Identity holder = new Identity("s" + random.nextInt(6), duid, 0);
        AddressPlan plan = AddressPlan.of(pool.spec());
        Prefix any = plan.prefix(random.nextLong(plan.unitCount()));
        Attachment attachment = new Attachment("g" + random.nextInt(2), "");
        return switch (random.nextInt(12)) {
            case 0 -> resize();
            case 1 -> new ShrinkPool(ipv4Range().instance(), ipv4Range().revision());
            case 2 ->
                new Command.Reserve(
                        instance, any, duid.length == 0 ? Claimant.subscriber("s0") : Claimant.duid(duid, 0));
            case 3 -> new Command.Unreserve(instance, any);
            case 4, 5 -> new Command.Release(instance, holder, null, 0, "");
            case 6 -> new Command.Renew(instance, holder, 200, 0, Attachment.NONE);
            case 7 -> new Command.Allocate(instance, holder, TestSegment.NO_MAC, any, null, 0, Attachment.NONE);
            default -> new Command.Allocate(instance, holder, TestSegment.NO_MAC, null, null, 0, attachment);
        };
    }

    /** Starts a shrink of the IPv4 range, or grows it, possibly beyond its covering prefix. */
    private Command resize() {
        PoolSpec spec = ipv4Range().spec();
        long first = spec.addresses().first().lo() & 0xff;
        long last = spec.addresses().last().lo() & 0xff;
        PoolSpec next = random.nextBoolean() && last - first > 3
                ? PoolSpecs.shrinking(spec, range(first + 1, last - 2))
                : PoolSpecs.pool(spec.id(), range(Math.max(0, first - 1), last + 2), "default", 32, 120, spec.terms())
                        .after(spec);
        pools.set(0, ipv4Range().changed(next));
        return new Command.OpenPool(ipv4Range());
    }

    /** Completes a shrink that the segment has accepted, as the catalogue does. */
    void shrunk(ShrinkPool accepted) {
        PoolEntry pool = ipv4Range();
        if (accepted.revision() == pool.revision() && pool.spec().extent().shrinksTo() != null) {
            pools.set(0, pool.changed(pool.spec().shrunk()));
        }
    }

    private static String range(long first, long last) {
        return "10.0.3." + first + "-10.0.3." + last;
    }
}
