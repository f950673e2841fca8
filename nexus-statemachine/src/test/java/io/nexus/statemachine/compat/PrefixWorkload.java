package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Thresholds;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies seeded commands to a pool of 16 delegated prefixes, to pin which of them a subscriber gets. The choice depends
 * on the pool's {@linkplain BlockLayout blocks} and on <em>wide prefixes</em>, which are reported prefixes that span
 * several of the pool's, such as a /54 in a pool of /56 prefixes.
 */
final class PrefixWorkload {
    private static final int STEPS = 45;
    private static final int POOL_LENGTH = 52;
    private static final int UNIT_LENGTH = 56;
    private static final String CIDR = "2001:db8::/52";
    private static final String RANGE = "2001:db8:0:100::-2001:db8:0:eff:ffff:ffff:ffff:ffff";

    private final CommandScript script;
    private final Choices choose;
    private final List<RadiusSession> sessions = new ArrayList<>();
    private PoolEntry pool;
    private PoolBackup backup;

    PrefixWorkload(CommandScript script, long seed) {
        this.script = script;
        choose = new Choices(seed);
    }

    void run() {
        PoolSpec spec =
                PoolSpecs.pool("p", choose.of(CIDR, CIDR, RANGE), "default", UNIT_LENGTH, 180, choose.poolTerms());
        pool = new PoolEntry(PoolSpecs.withBlocks(spec, choose.of(0, 53, 54, 54)), 1, SegmentWorkload.SEGMENT);
        script.accept(new Command.OpenPool(pool));
        connect();
        List<Runnable> events = new ArrayList<>(
                List.of(this::connect, this::connect, () -> choose.of(sessions).stop()));
        events.addAll(choose.some(6, events()));
        for (int step = 0; step < STEPS; step++) {
            script.advanceClock(choose.oneIn(15) ? BlockLayout.REST_MILLIS : choose.of(0, 0, 0, 30_000));
            choose.of(events).run();
        }
        script.apply(new Command.EndPool(pool.instance()));
        bind();
        sessions.get(0).update();
    }

    private List<Runnable> events() {
        return List.of(
                this::bind,
                this::release,
                this::reportWidePrefix,
                this::reportWidePrefix,
                this::redial,
                this::shrink,
                this::changeTerms,
                this::backUpOrRestore,
                this::emptyAndSeal,
                script::applyDue,
                this::share,
                this::reclaim,
                () -> choose.of(sessions).restartBng(false),
                this::avoidLostWrites,
                () -> revise(PoolSpecs.withBlocks(pool.spec(), choose.of(0, 53, 54))),
                () -> choose.of(sessions).update(),
                () -> choose.of(sessions).stop(),
                () -> script.apply(session().allocation(AllocType.STICKY)),
                () -> script.apply(new Command.DryRun(session().allocation(AllocType.SESSION))),
                () -> script.apply(new Command.Reserve(
                        pool.instance(), prefix(UNIT_LENGTH), Claimant.subscriber("u" + choose.below(24)))));
    }

    private void connect() {
        session().logIn();
    }

    private void redial() {
        RadiusSession session = choose.of(sessions);
        session.stop();
        session.id += "r";
        session.bng = Bng.named(gateway());
        session.logIn();
    }

    private void reportWidePrefix() {
        RadiusSession session = choose.oneIn(3) ? choose.of(sessions) : session();
        Prefix wide = prefix(choose.of(20, 53, 54, 54, 55, 55, 55, 56, 60));
        Prefix first = Prefix.masked(wide.family(), wide.hi(), 0, UNIT_LENGTH);
        session.addresses = switch (choose.below(6)) {
            case 0 -> List.of(wide);
            case 1 -> List.of(prefix(UNIT_LENGTH), wide, PoolSpecs.prefix("2001:db8:1::/48"));
            default -> List.of(first, wide);
        };
        session.start();
    }

    private RadiusSession session() {
        RadiusSession session =
                new RadiusSession(script, pool.instance(), "u" + sessions.size(), "s" + sessions.size());
        session.bng = Bng.named(gateway());
        session.requested = choose.oneIn(10) ? prefix(UNIT_LENGTH) : null;
        session.hasTimestamp = false;
        sessions.add(session);
        return session;
    }

    /** After lost writes, the pool takes its free prefixes in another order. */
    private void avoidLostWrites() {
        script.apply(new LearningCommand.Begin(pool.instance(), script.lastCommandId(), 0, choose.below(4), 0));
        if (!choose.oneIn(4)) {
            script.apply(new LearningCommand.End(pool.instance(), choose.oneIn(5)));
        }
    }

    private void reclaim() {
        RadiusSession caller = session();
        caller.requested = prefix(UNIT_LENGTH);
        caller.acquire(new Reclaim(caller.allocation(AllocType.SESSION), 0, 0));
    }

    private void share() {
        PoolSpec spec = pool.spec();
        AddressRange range = AddressRange.of(prefix(choose.of(54, 55, 56)));
        if (spec.addresses().contains(range)) {
            revise(spec.withOptions(
                    choose.oneIn(2)
                            ? spec.options().withSharedRange(range)
                            : spec.options().withOnRequest(List.of(range))));
        }
    }

    private void bind() {
        script.apply(
                new BlockCommand.BindBlock(pool.instance(), prefix(choose.of(53, 54, 54)), gateway(), choose.oneIn(4)));
    }

    private void release() {
        script.apply(new BlockCommand.ReleaseBlocks(pool.instance(), choose.oneIn(2) ? null : prefix(54), gateway()));
    }

    /** Starts or completes a shrink. A segment that was rebuilt may get the smaller pool without having agreed to it. */
    private void shrink() {
        PoolSpec spec = pool.spec();
        if (spec.extent().shrinksTo() != null) {
            if (script.apply(new ShrinkPool(pool.instance(), pool.revision())) instanceof Outcome.Accepted
                    || choose.oneIn(3)) {
                revise(spec.shrunk());
            }
        } else if (spec.range() == null && spec.cidr().length() == POOL_LENGTH) {
            revise(spec.shrinkingTo(prefix(POOL_LENGTH + 1)));
        }
    }

    /** Also grows the pool to its full size again. */
    private void changeTerms() {
        PoolSpec before = pool.spec();
        String addresses = before.range() == null ? CIDR : RANGE;
        PoolTerms terms = choose.oneIn(4)
                ? new PoolTerms(
                        AllocPolicy.LOWEST, HoldPolicy.SOFT, 60, 0, 90, 15, 0, 0, /* draining= */ true, Thresholds.NONE)
                : choose.poolTerms();
        PoolSpec spec = PoolSpecs.pool("p", addresses, "default", UNIT_LENGTH, 180, terms)
                .after(before);
        revise(PoolSpecs.withBlocks(spec, before.options().blockLength()));
    }

    private void revise(PoolSpec spec) {
        pool = pool.changed(spec);
        script.apply(new Command.OpenPool(pool));
    }

    private void emptyAndSeal() {
        script.applyMany(
                2,
                i -> new Command.ReleaseGateway(
                        pool.instance(), "bng-" + (i + 1), 0, Command.ReleaseGateway.UNDIVIDED));
        if (pool.spec().options().blockLength() != 0) {
            script.apply(new Command.SealPool(pool.instance()));
        }
    }

    private void backUpOrRestore() {
        if (backup == null) {
            backup = new PoolBackup(script, pool);
        } else if (choose.oneIn(2)) {
            backup.recover(pool.instance(), choose.oneIn(2) ? script::repeatLast : this::bind);
        } else {
            pool = new PoolEntry(
                    pool.spec(), pool.instance() + choose.below(2), pool.segment(), pool.revision(), false);
            sessions.forEach(session -> session.pool = pool.instance());
            backup.restore(pool.instance(), () -> script.advanceClock(60_000));
        }
    }

    private String gateway() {
        return choose.of("bng-1", "bng-1", "bng-1", "bng-2", "bng-2", "");
    }

    private Prefix prefix(int length) {
        Prefix cidr = PoolSpecs.prefix(CIDR);
        return Prefix.masked(cidr.family(), cidr.hi() + 256L * choose.below(16), 0, length);
    }
}
