package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.recovery.LearningHandler;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.SessionTables;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.ListingStep.Finding;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Applies a {@link ListingStep} to its pool. {@link ListedAddress} has the rules for each address. Lives for one command. */
record ListingHandler(SyncHandler.Context context, LearningHandler learning, PoolState pool, ListingStep step) {
    private static final long TOKEN_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);
    private static final int SCANNED_MAX = 500;

    /** Applies the step, given the token that BEGIN would return now. */
    Outcome apply(TableToken current) {
        if (step.action() == Action.BEGIN) {
            return new Outcome.Compared(current, List.of(), 0);
        }
        SessionTables tables = context.transaction().tables();
        if (step.action() == Action.OPT_OUT) {
            tables.optOut(pool, row -> row.isCalled(step.label()));
            return new Outcome.Compared(current, List.of(), 0);
        }
        TableToken token = step.token();
        if (!isValid(token, current)) {
            return invalidToken();
        }
        if (step.action().needsCompleteListing()
                && !pool.lostWrites().followsRepair(token.atMillis() - step.ageMillis())) {
            return Rejections.invalid(
                    "token",
                    "the listing is older than the pool's restore or recovery, so it ends nothing. List the sessions again.");
        }
        if (step.periodMillis() != 0 && !tables.optIn(pool, step.label(), step.bng(), step.periodMillis())) {
            return tooManyBngs();
        }
        if ((step.action() == Action.PROTECT && !step.entries().isEmpty()) || isAwaited()) {
            tables.noteUse(pool, row -> row.label().equals(step.label()));
        }
        long begunMillis = token.atMillis() - step.ageMillis();
        switch (step.action()) {
            case SCAN -> {
                return scan();
            }
            case SCAN_WAITING -> {
                return page(pool.waits().units(), this::waiting);
            }
            case STOP_AWAITING -> learning.tables(pool).onListing(bng -> bng.isCalled(step.label()));
            case COUNT_TABLE -> tables.count(pool, step.label(), begunMillis);
            case SKIP_TABLE -> tables.skip(pool, step.label(), begunMillis, this::hasReportedSince);
            default -> {
                return applyToEntries();
            }
        }
        return new Outcome.Compared(token, List.of(), 0);
    }

    static boolean isValid(TableToken token, TableToken current) {
        return token.epoch() == current.epoch()
                && token.incarnation() == current.incarnation()
                && token.seq() <= current.seq()
                && Math.abs(current.atMillis() - token.atMillis()) <= TOKEN_MILLIS_MAX;
    }

    static Outcome invalidToken() {
        return Rejections.invalid(
                "token",
                "is over an hour old, belongs to another BNG or pool, or precedes a recovery. List the sessions again.");
    }

    static Outcome tooManyBngs() {
        return Rejections.invalid(
                "bng", "is new, and the pool has reached its limit of " + LearningRow.BNGS_MAX + " opted-in BNGs");
    }

    static boolean awaits(PoolState pool, String label) {
        return pool.lostWrites().follows(bng -> bng.isCalled(label));
    }

    /** True if this step ends a learning pool's wait for the BNG. If the BNG is opted in, the pool must then wait for two tables. */
    private boolean isAwaited() {
        return step.action() == Action.STOP_AWAITING && awaits(pool, step.label());
    }

    private boolean hasReportedSince(long millis) {
        return pool.bngs().all().stream()
                .filter(bng -> bng.isCalled(step.label()))
                .flatMap(bng -> pool.bngs().unitsFrom(bng, 0, SCANNED_MAX).stream())
                .anyMatch(unit -> address(unit).hasReportedSince(millis));
    }

    private Outcome applyToEntries() {
        List<Finding> findings = new ArrayList<>();
        for (ListingStep.Entry entry : step.entries()) {
            long unit = pool.plan().unit(entry.address()).orElse(UnitBitmap.NONE);
            if (unit != UnitBitmap.NONE
                    && (pool.isAllocated(unit)
                            || pool.isFormer(unit)
                            || (pool.waits().contains(unit)
                                    && context.transaction().rules().withholdsWithoutProof())
                            || !pool.plan().isWithheld(unit))) {
                ListedAddress address = address(unit);
                findings.add(address.finding(apply(address, entry.subscriber())));
            }
        }
        return new Outcome.Compared(step.token(), findings, 0);
    }

    private Verdict apply(ListedAddress address, String listedName) {
        String name = Ids.subscriberProblem(listedName) == null ? listedName : "";
        return switch (step.action()) {
            case PROTECT -> address.protect(name);
            case END_MISSING, END_MARKS -> address.endMissing();
            case END_REPLACED -> address.endReplaced();
            default -> address.compare(name);
        };
    }

    private Outcome scan() {
        RoaringBitmap units = context.transaction().rules().detailsListings()
                ? pool.bngs().doubtfulAt(bng -> bng.isCalled(step.label()))
                : RoaringBitmap.or(pool.holds().suspects(), pool.bngs().marked());
        units.or(pool.gatewayIds().unitsOf(step.label()));
        pool.bngs().all().stream()
                .filter(bng -> bng.isCalled(step.label()))
                .forEach(bng -> units.or(pool.bngs().unitsOf(bng)));
        return page(units, unit -> {
            ListedAddress address = address(unit);
            return address.mayBeUsedByBng() ? address.finding(address.judgeScanned()) : null;
        });
    }

    /** A wait does not record the BNG of the lease that has ended, so every BNG gets all of them. This reads no stored row. */
    private @Nullable Finding waiting(long unit) {
        String subscriber = Objects.requireNonNull(pool.waits().get(unit)).subscriber();
        return pool.isAllocated(unit) || subscriber.isEmpty()
                ? null
                : new Finding(pool.plan().prefix(unit), Verdict.ONLY_BNG_WAITING, subscriber, "", "", 0, false, "");
    }

    private Outcome page(RoaringBitmap units, LongFunction<@Nullable Finding> judge) {
        PeekableIntIterator each = units.getIntIterator();
        each.advanceIfNeeded((int) step.fromUnit());
        List<Finding> findings = new ArrayList<>();
        for (int read = 0; read < SCANNED_MAX && each.hasNext(); read++) {
            Finding finding = judge.apply(Integer.toUnsignedLong(each.next()));
            if (finding != null) {
                findings.add(finding);
            }
        }
        return new Outcome.Compared(step.token(), findings, each.hasNext() ? Integer.toUnsignedLong(each.next()) : 0);
    }

    private ListedAddress address(long unit) {
        UnitState state = context.transaction().unit(pool, unit);
        context.bngReleases().applyCutoff(state);
        return new ListedAddress(context, step, state);
    }
}
