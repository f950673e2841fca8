package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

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
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.LearningRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies a {@link ListingStep} to its pool. Lives for one command.
 * {@link ListedAddress}, {@link MissingAddress} and {@link ReplacedSessions} have the rules for each address.
 */
record ListingHandler(SyncHandler.Context context, LearningHandler learning, PoolState pool, ListingStep step) {
    private static final long TOKEN_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);
    private static final int SCANNED_MAX = 500;

    /** Applies the step, given the token that BEGIN would return now. */
    Outcome apply(TableToken current) {
        SessionTables tables = context.transaction().tables();
        if (step.action().needsToken()) {
            Outcome rejection = rejectionOfToken(current);
            if (rejection != null) {
                return rejection;
            }
            if (step.periodMillis() != 0 && !tables.optIn(pool, step.label(), step.bng(), step.periodMillis())) {
                return tooManyBngs();
            }
            if (showsUseOfPool()) {
                tables.noteUse(pool, row -> row.label().equals(step.label()));
            }
        }
        return switch (step.action()) {
            case BEGIN -> new Outcome.Compared(current, List.of(), 0);
            case SCAN -> scan();
            case SCAN_WAITING -> page(pool.waits().units(), this::waiting);
            case COMPARE -> applyToEntries((at, name) -> new ListedAddress(at).compare(name));
            case PROTECT -> applyToEntries((at, name) -> new ListedAddress(at).protect(name));
            case END_MISSING, END_MARKS -> applyToEntries((at, name) -> new MissingAddress(at).end(ends(at)));
            case END_REPLACED -> applyToEntries((at, name) -> new ReplacedSessions(at).end(ends(at)));
            case STOP_AWAITING -> run(step.token(), () -> learning.tables(pool).onListing(this::isListingBng));
            case COUNT_TABLE -> run(step.token(), () -> tables.count(pool, step.label(), begunMillis()));
            case SKIP_TABLE ->
                run(step.token(), () -> tables.skip(pool, step.label(), begunMillis(), this::hasReportedSince));
            case OPT_OUT -> run(current, () -> tables.optOut(pool, row -> row.isCalled(step.label())));
        };
    }

    private static Outcome run(TableToken token, Runnable actionWithoutFindings) {
        actionWithoutFindings.run();
        return new Outcome.Compared(token, List.of(), 0);
    }

    private @Nullable Outcome rejectionOfToken(TableToken current) {
        if (!isValid(step.token(), current)) {
            return invalidToken();
        }
        if (step.action().needsCompleteListing() && !pool.lostWrites().followsRepair(begunMillis())) {
            return Rejections.invalid(
                    "token",
                    "the session table is older than the pool's restore or recovery, so it ends nothing. List the sessions again.");
        }
        return null;
    }

    private long begunMillis() {
        return step.token().atMillis() - step.ageMillis();
    }

    private boolean isListingBng(Bng bng) {
        return bng.isCalled(step.label());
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

    /** True if the step lists an address of the pool, or ends its learning from the BNG. The pool then needs an opted-in BNG's tables. */
    private boolean showsUseOfPool() {
        return (step.action() == Action.PROTECT && !step.entries().isEmpty())
                || (step.action() == Action.STOP_AWAITING && pool.lostWrites().follows(this::isListingBng));
    }

    private boolean hasReportedSince(long millis) {
        return pool.bngs().all().stream()
                .filter(this::isListingBng)
                .flatMap(bng -> pool.bngs().unitsFrom(bng, 0, SCANNED_MAX).stream())
                .anyMatch(unit -> any(
                        address(unit).entries, session -> session.isReporting() && session.seenAtMillis() >= millis));
    }

    /** Applies the rule to each address and its user name. A name that cannot be a subscriber id counts as empty. */
    private Outcome applyToEntries(BiFunction<AddressAtBng, String, Verdict> rule) {
        List<Finding> findings = new ArrayList<>();
        for (ListingStep.Entry entry : step.entries()) {
            long unit = pool.plan().unit(entry.address()).orElse(UnitBitmap.NONE);
            if (unit != UnitBitmap.NONE && concernsPool(unit)) {
                AddressAtBng at = address(unit);
                Verdict verdict =
                        rule.apply(at, Ids.subscriberProblem(entry.subscriber()) == null ? entry.subscriber() : "");
                findings.add(at.finding(verdict, new ReplacedSessions(at).find()));
            }
        }
        return new Outcome.Compared(step.token(), findings, 0);
    }

    /** An address that the pool leaves out gets no finding, unless the pool still has a row or a wait for it. */
    private boolean concernsPool(long unit) {
        return !pool.plan().isWithheld(unit)
                || pool.isAllocated(unit)
                || pool.isFormer(unit)
                || (pool.waits().contains(unit) && context.transaction().rules().withholdsWithoutProof());
    }

    private Outcome scan() {
        RoaringBitmap units = context.transaction().rules().detailsListings()
                ? pool.bngs().doubtfulAt(this::isListingBng)
                : RoaringBitmap.or(pool.holds().suspects(), pool.bngs().marked());
        units.or(pool.gatewayIds().unitsOf(step.label()));
        filter(pool.bngs().all(), this::isListingBng)
                .forEach(bng -> units.or(pool.bngs().unitsOf(bng)));
        return page(units, this::scanned);
    }

    /** Judges the address as if the listing lacked it. ON_TIME_UNCHANGED spares most addresses of a regular table two further reads. */
    private @Nullable Finding scanned(long unit) {
        AddressAtBng at = address(unit);
        MissingAddress missing = new MissingAddress(at);
        if (!missing.mayBeUsedByBng()) {
            return null;
        }
        Verdict verdict = missing.judge();
        List<AccountingSession> replaced = new ReplacedSessions(at).find();
        boolean isUnchanged = verdict == Verdict.ON_TIME
                && context.transaction().rules().detailsListings()
                && new ListedAddress(at).needsNoProtection()
                && replaced.isEmpty();
        return at.finding(isUnchanged ? Verdict.ON_TIME_UNCHANGED : verdict, replaced);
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

    private ProbableEnds ends(AddressAtBng at) {
        return new ProbableEnds(at, context.deduplicator());
    }

    private AddressAtBng address(long unit) {
        UnitState state = context.transaction().unit(pool, unit);
        context.bngReleases().applyCutoff(state);
        return new AddressAtBng(context.transaction(), step, state);
    }
}
