package io.nexus.server.service.pool;

import io.nexus.api.v1.AddressReuse;
import io.nexus.api.v1.OptedInBng;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.server.service.bng.TableWaitStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells the operator on what evidence a pool gives the address of a RADIUS session to another subscriber, and what keeps it from relying
 * on session tables alone. Reads only memory.
 */
final class ReuseStatus {
    private static final int LISTED_MAX = 100;

    /** The names are part of the API. */
    private enum Promise {
        ACCOUNTING(
                "Accounting decides when an address is reused, so a lost or false accounting packet can cause a duplicate."),
        PARTIAL("An address is reused only after two session tables lack it, but a duplicate is still possible."),
        TABLES(
                "An address is reused only after two session tables lack it, so lost or false accounting cannot give it to"
                        + " two user names, provided that only the opted-in BNGs use the pool.");

        private final String summary;

        Promise(String summary) {
            this.summary = summary;
        }
    }

    private ReuseStatus() {}

    /**
     * Returns null for a pool without RADIUS sessions and opted-in BNGs. A limited caller may lack the right to list BNGs, so it gets no
     * names.
     */
    static @Nullable AddressReuse of(
            PoolEntry pool, PoolDirectory pools, Scope scope, long nowMillis, boolean showsIdleBngs) {
        OptInStatus status = OptInStatus.of(pool, pools);
        List<BngRow> radius = pools.bngsIn(pool.instance()).stream()
                .filter(row -> !row.bng().isOnApi())
                .toList();
        if (radius.isEmpty()
                && status.bngs().isEmpty()
                && pools.idleOptIns(pool.segment()).stream().allMatch(row -> row.in(pool.instance()) == null)) {
            return null;
        }
        List<String> obstacles = obstacles(status, radius, scope);
        Promise promise =
                status.slowest() == null ? Promise.ACCOUNTING : obstacles.isEmpty() ? Promise.TABLES : Promise.PARTIAL;
        AddressReuse.Builder reuse = AddressReuse.newBuilder()
                .setPromise(promise.name())
                .setSummary(promise.summary)
                .addAllObstacles(obstacles)
                .setWaiting(status.waiting())
                .setWaitingSummary(status.waiting() == 0 ? "" : status.describeWaiting(scope.isUnlimited()) + ".");
        List<OptInRow> shown = showsIdleBngs && scope.isUnlimited()
                ? pools.optedIn(pool.instance())
                : status.bngs().stream().filter(OptInRow::usesPool).toList();
        shown.stream()
                .sorted(Comparator.comparing(bng -> !bng.usesPool()))
                .limit(LISTED_MAX)
                .forEach(bng -> reuse.addBngs(OptedInBng.newBuilder()
                        .setName(scope.isUnlimited() ? bng.label() : "")
                        .setPeriodSeconds((int) (bng.periodMillis() / 1_000))
                        .setLastTableMs(bng.lastBegunMillis())
                        .setUsesPool(bng.usesPool())
                        .setOverdue(status.isOverdue(bng, nowMillis))));
        return reuse.build();
    }

    private static List<String> obstacles(OptInStatus status, List<BngRow> radius, Scope scope) {
        List<OptInRow> users = status.bngs().stream().filter(OptInRow::usesPool).toList();
        List<String> obstacles = new ArrayList<>();
        List<String> notOptedIn = notOptedIn(radius, users);
        if (!notOptedIn.isEmpty()) {
            obstacles.add("No regular tables cover the sessions of " + describe(notOptedIn, scope)
                    + "; `nexus bng sync --every` opts a BNG in.");
        } else if (users.isEmpty()) {
            obstacles.add("No opted-in BNG has used the pool yet.");
        }
        if (users.isEmpty()) {
            return obstacles;
        }
        List<String> beginners = users.stream()
                .filter(bng -> !bng.hasTwoTables())
                .map(OptInRow::label)
                .toList();
        if (!beginners.isEmpty()) {
            obstacles.add("The pool does not have two tables of " + describe(beginners, scope)
                    + " yet. Tables count from two minutes after the opt-in.");
        }
        if (mayLackSessions(status, users)) {
            obstacles.add(
                    "The pool may have lost writes, and has not yet learned from the tables which addresses are in use.");
        }
        if (radius.stream().anyMatch(row -> row.paths().isCopied())) {
            obstacles.add("The pool gets copied accounting, so another allocator may still hand out its addresses.");
        }
        if (status.pool().spec().options().sharedRange() != null) {
            obstacles.add("Another allocator hands out "
                    + status.pool().spec().options().sharedRange() + ", and does not wait for the tables.");
        }
        return obstacles;
    }

    /** Also true after an early {@code pool resume}, until the tables for which the pool would have waited have arrived. */
    private static boolean mayLackSessions(OptInStatus status, List<OptInRow> users) {
        LearningRow learning = status.learning();
        if (learning == null || learning.phase() == LearningRow.Phase.OVER) {
            return status.isRestoring();
        }
        return learning.phase() == LearningRow.Phase.LEARNING
                || users.stream().anyMatch(bng -> bng.earlierBegunMillis() < status.tablesCountFromMillis());
    }

    /** A BNG whose packets identify it in two ways has two rows. One label covers both if one row is the other's alias. */
    private static List<String> notOptedIn(List<BngRow> radius, List<OptInRow> users) {
        Set<Bng> covered = new HashSet<>();
        for (BngRow row : radius) {
            List<Bng> identities = row.alias() == null ? List.of(row.bng()) : List.of(row.bng(), row.alias());
            for (OptInRow user : users) {
                if (identities.stream().anyMatch(bng -> bng.isCalled(user.label()) && fits(user, bng))) {
                    identities.stream().filter(bng -> fits(user, bng)).forEach(covered::add);
                }
            }
        }
        return radius.stream()
                .map(BngRow::bng)
                .filter(bng -> !covered.contains(bng))
                .map(bng -> bng.isAnonymous() ? bng.source() : bng.describe())
                .distinct()
                .sorted()
                .toList();
    }

    /** True unless an attribute contradicts the stored identity, which is only the label if the BNG had no session when it was opted in. */
    private static boolean fits(OptInRow user, Bng bng) {
        return user.bng().equals(Bng.named(user.label()))
                || user.bng().completedBy(bng).mayBe(bng.completedBy(user.bng()));
    }

    private static String describe(List<String> names, Scope scope) {
        if (scope.isUnlimited()) {
            return TableWaitStatus.describe(names);
        }
        return names.size() == 1 ? "1 BNG" : names.size() + " BNGs";
    }
}
