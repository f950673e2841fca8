package io.nexus.server.service.history;

import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.SyncStatus;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Describes the claims of BNGs on the API on one address for {@code explain}: which BNG keeps the address, why it does, and which
 * command frees it.
 *
 * @param rows those of the pool's segment
 * @param directory restricted to the reader's scope
 * @param nowMillis the lease clock of the pool's segment
 */
record ClaimText(PoolEntry pool, SegmentStore rows, PoolDirectory directory, Scope reader, long nowMillis) {
    /** Like {@link #clauses}, but suggests no release for an ordinary session at a BNG that calls. */
    List<String> leaseClauses(List<Claim> claims, Identity holder) {
        return clauses(claims, holder, claim -> !isOrdinary(claim) || !isCalling(claim.gateway()));
    }

    /** Returns a clause for each claim, and then one for each BNG that keeps the address without a deadline. */
    List<String> clauses(List<Claim> claims, Identity holder) {
        return clauses(claims, holder, claim -> true);
    }

    private List<String> clauses(List<Claim> claims, Identity holder, Predicate<Claim> needsRemedy) {
        Stream<String> remedies = claims.stream()
                .filter(claim -> claim.isSynchronized() && !claim.gateway().isEmpty() && isVisible(claim, holder))
                .filter(needsRemedy)
                .map(Claim::gateway)
                .distinct()
                .map(this::remedy);
        return Stream.concat(claims.stream().map(claim -> clause(claim, holder)), remedies)
                .toList();
    }

    private static boolean isOrdinary(Claim claim) {
        return claim.otherHolder() == null
                && claim.end() == Claim.End.NONE
                && (claim.state() == Claim.State.ACTIVE || claim.state() == Claim.State.OFFERED);
    }

    private boolean isCalling(String gateway) {
        BngRow row = directory.bngIn(pool.instance(), Bng.ofApi(gateway));
        return row != null && row.reportedAtMillis() != 0 && !row.isSilent(nowMillis);
    }

    private boolean isVisible(Claim claim, Identity holder) {
        Identity other = claim.otherHolder();
        return other == null || reader.isOwnUser(other.subscriber(), holder.subscriber());
    }

    private String clause(Claim claim, Identity holder) {
        String bng = claim.gateway().isEmpty() ? "further BNGs" : claim.gateway();
        String where = " at " + bng;
        Identity other = claim.otherHolder();
        if (other != null) {
            return "possibly still used by "
                    + (isVisible(claim, holder) ? other.subscriber() + where : "another subscriber");
        }
        return switch (claim.end()) {
            case NONE -> stateClause(claim, where);
            case UNLISTED_ONCE ->
                "one table or answer of " + bng + " lacks the session, and a second one has to confirm that"
                        + possibleStandbys(claim);
            case UNLISTED -> "the session table of " + bng + " lacks the session";
            case UNPROVEN_RELEASE, GATEWAY_RELEASED, RELEASED ->
                claim.isSynchronized()
                        ? "Nexus cannot tell whether the session" + where + " has ended, and asks at its next call"
                        : "a released session" + where + " may still be up";
        };
    }

    /** Names the other BNGs of the pool that keep calling and owe a table, because the second denial waits for them. */
    private String possibleStandbys(Claim claim) {
        SortedSet<String> names = new TreeSet<>();
        rows.scan(RowKeys.allOf(RowKeys.SYNC), (key, value) -> {
            SyncRow row = SyncRow.decode(value);
            if (row.owesTable()
                    && row.checks().pools().contains(pool.instance())
                    && nowMillis - row.caller().calledAtMillis() < SyncStatus.SILENCE_MILLIS
                    && !row.key().gateway().equals(claim.gateway())) {
                names.add(reader.isUnlimited() ? row.key().gateway() : "another BNG");
            }
        });
        return names.isEmpty()
                ? ""
                : "; a standby may have taken the session over, and Nexus awaits the session table of "
                        + names.first()
                        + (names.size() > 1 ? " and of " + (names.size() - 1) + " more" : "");
    }

    private static String stateClause(Claim claim, String where) {
        return switch (claim.state()) {
            case OFFERED -> "offer" + where;
            case ACTIVE -> "session" + where;
            case HANDED_OVER -> "a standby has taken over the session" + where + ", which has not released it";
            case CONTESTED ->
                "an earlier session" + where + " has not been released, and may go on unless a newer one comes up";
            case DISPLACED ->
                "an earlier session" + where + " has not been released"
                        + (claim.isSynchronized() ? ", and the BNG is told at its next call to end it" : "");
            case DISCONNECTED ->
                "an operator has disconnected the session" + where
                        + (claim.isSynchronized()
                                ? ", which the BNG learns at its next call"
                                : ", so its next renewal fails");
        };
    }

    /** The time of the last call shows a BNG that is silent, and also one whose calls no longer reach the pool. */
    private String remedy(String gateway) {
        BngRow row = directory.bngIn(pool.instance(), Bng.ofApi(gateway));
        String lastCall = row == null || row.reportedAtMillis() == 0
                ? " has not called for this pool yet"
                : " last called for this pool at " + Instant.ofEpochSecond(row.reportedAtMillis() / 1_000);
        String release = Remedy.nexus("release")
                .option("--bng", gateway)
                .option("--pool", pool.spec().id())
                .option("--if-silent")
                .text();
        return gateway + lastCall + "; if it is gone for good, `" + release + "` frees all its addresses in the pool";
    }
}
