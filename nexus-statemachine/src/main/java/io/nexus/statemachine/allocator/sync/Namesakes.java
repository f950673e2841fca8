package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.SyncRow;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Tells a BNG from the callers that have its gateway id and another scope. A claim names only the id, so the table of one such
 * caller could end the claims of another. Three rules prevent that:
 *
 * <ol>
 *   <li>Two callers are <em>rivals</em> in every pool that both reach, for as long as both keep calling. Neither frees an
 *       address there. If a BNG has only changed its key, the calls with the old one stop, and that ends the rivalry.
 *   <li>A pool is <em>foreign</em> to a caller if only other scopes have used it under this id. Their BNG may be cut off, or may
 *       renew instead of calling. The caller neither frees nor keeps the claims there until it requests or lists an address.
 *       After a restore, the pool has no record of the scopes. It is then foreign to all callers if the BNG with this id renews.
 *   <li>A pool is <em>shared</em> if several scopes have used it under this id. A table frees nothing there even if the other
 *       scope is silent, because Nexus cannot tell a replaced key from a BNG that is cut off. The pool forgets the other scope
 *       when a table lists all claims of the id, or when the operator waives the BNG.
 * </ol>
 *
 * <p>Rows below feature level 5 record neither pools nor scopes, so no rule applies to them. Pure.
 *
 * <p>A backup records neither the callers nor the scopes. After a restore, or an upgrade from feature level 4, only the rule for
 * rivals therefore protects a BNG that synchronizes, until it has listed or requested an address.
 *
 * @param others the rows of the other scopes
 * @param silence decides whether the other scopes keep calling
 */
public record Namesakes(SyncRow.Key caller, List<SyncRow> others, BngSilence silence) {
    /** Selects the other scopes from all rows with the caller's gateway id. */
    static Namesakes of(SyncRow.Key caller, List<SyncRow> named, BngSilence silence) {
        return new Namesakes(caller, filter(named, row -> !row.key().equals(caller)), silence);
    }

    /** Returns an instance for the rules about foreign and shared pools, which need no rows of other scopes. */
    static Namesakes of(SyncRow.Key caller) {
        return new Namesakes(caller, List.of(), BngSilence.SINCE_LAST_CALL);
    }

    /** Returns the others that reach the pool and have called since shortly before this time. */
    public List<SyncRow> rivalsAt(int instance, long millis) {
        return filter(others, other -> silence.isCalling(other, instance, millis));
    }

    boolean isForeign(PoolState pool, SegmentRules rules) {
        BngRow row = pool.bngTable().get(Bng.ofApi(caller.gateway()));
        if (row == null || !rules.checksTables()) {
            return false;
        }
        return row.onApi().tenants().isEmpty()
                ? !pool.bngs().claims().synchronizes(caller.gateway())
                : row.onApi().belongsToOtherThan(caller.tenant());
    }

    boolean isShared(PoolState pool) {
        BngRow row = pool.bngTable().get(Bng.ofApi(caller.gateway()));
        return row != null && row.onApi().tenants().size() > 1;
    }

    /** True if a namesake renews leases in the pool. A learning pool then has to await its renewals, and not the caller's tables. */
    boolean isRenewedByOther(PoolState pool, SegmentRules rules) {
        return isForeign(pool, rules)
                && pool.bngs().hasReports(Bng.ofApi(caller.gateway()))
                && !pool.bngs().claims().synchronizes(caller.gateway());
    }

    /** True if a table that the caller has read after this time may end claims in the pool. */
    boolean mayFree(PoolState pool, SegmentRules rules, long millis) {
        return !isForeign(pool, rules)
                && !isShared(pool)
                && rivalsAt(pool.instance(), millis).isEmpty();
    }

    /** Returns when the last rivalry in these pools ended, or 0. An earlier table has freed nothing, so another one is due. */
    long aloneSinceMillis(RoaringBitmap pools, long nowMillis) {
        return others.stream()
                .filter(other -> RoaringBitmap.intersects(pools, other.checks().pools()))
                .mapToLong(other -> silence.sinceMillis(other) + SyncCommand.OUTAGE_MILLIS)
                .filter(millis -> millis <= nowMillis)
                .max()
                .orElse(0);
    }
}
