package io.nexus.statemachine.model;

import io.nexus.statemachine.model.AccountingSession.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The access line that a lease belongs to, and the RADIUS sessions that use it. It is stored in the lease's row, so the Raft
 * log orders it with every other change of the lease.
 *
 * @param binding null if no login or report has bound the lease to a line
 * @param sessions in the order of their last packets
 * @param inferredAtMillis the stored form of {@link #doubtSinceMillis}, {@link #markedUnverified} and {@link #IMPORTED_SESSION};
 *     0 for none. Needs feature level 3.
 * @param claims the BNGs on the API that may use the address
 */
public record LeaseUsage(
        @Nullable Binding binding,
        List<AccountingSession> sessions,
        long inferredAtMillis,
        ImportState importState,
        Claims claims) {
    public static final int SESSIONS_MAX = 16;
    public static final LeaseUsage NONE = new LeaseUsage(null, List.of());

    /**
     * An import has shown a running session that has not reported yet, so the lease's expiry proves nothing. The time of the
     * inference is only a marker, and too old to put a Stop in doubt.
     */
    public static final LeaseUsage IMPORTED_SESSION = new LeaseUsage(null, List.of(), 1);

    /**
     * The access line and lease parameters that the latest login established.
     *
     * @param leases the number of leases that the login asked for, in all pools
     * @param hasIpv4 one of those leases is an IPv4 address
     * @param leaseSecondsMin the shortest extension that fits the report interval which the BNG was given
     * @param gatewayHash the hash of the gateway id that RADIUS attached the lease to; a different gateway id shows
     *     that an API call moved the lease
     */
    public record Binding(AccessLine line, int leases, boolean hasIpv4, long leaseSecondsMin, int gatewayHash) {
        public Binding {
            if (leases < 0 || leaseSecondsMin < 0 || leaseSecondsMin > PoolRules.TTL_SECONDS_MAX) {
                throw new IllegalArgumentException("The lease count or lease time of a login is out of range");
            }
        }

        /** The same binding, attached to this gateway id. */
        public Binding at(String gateway) {
            return new Binding(line, leases, hasIpv4, leaseSecondsMin, gateway.hashCode());
        }

        public Binding withLine(AccessLine other) {
            return new Binding(other, leases, hasIpv4, leaseSecondsMin, gatewayHash);
        }

        public boolean isAt(String gateway) {
            return gatewayHash == gateway.hashCode();
        }
    }

    /** Whether the holder has requested an imported allocation. Such a request may change nothing else. Stored by ordinal. */
    public enum ImportState {
        /** No import has created the allocation at feature level 3, or a binding shows its use. */
        UNTRACKED,
        UNUSED,
        USED
    }

    public LeaseUsage(@Nullable Binding binding, List<AccountingSession> sessions, long inferredAtMillis) {
        this(binding, sessions, inferredAtMillis, ImportState.UNTRACKED, Claims.NONE);
    }

    public LeaseUsage(@Nullable Binding binding, List<AccountingSession> sessions) {
        this(binding, sessions, 0);
    }

    public LeaseUsage {
        sessions = List.copyOf(sessions);
        if (sessions.size() > SESSIONS_MAX) {
            throw new IllegalArgumentException("A lease cannot have more than " + SESSIONS_MAX + " sessions");
        }
    }

    /** See {@link #IMPORTED_SESSION}. */
    public boolean hasImportedSession() {
        return binding == null && inferredAtMillis == IMPORTED_SESSION.inferredAtMillis;
    }

    public LeaseUsage withImportState(ImportState state) {
        return new LeaseUsage(binding, sessions, inferredAtMillis, state, claims);
    }

    public LeaseUsage withClaims(Claims next) {
        return next.equals(claims) ? this : new LeaseUsage(binding, sessions, inferredAtMillis, importState, next);
    }

    /** Returns when the lease last dropped a session that may be up, or when an offered address became suspect; 0 if never. */
    public long doubtSinceMillis() {
        return inferredAtMillis;
    }

    public LeaseUsage inDoubtSince(long millis) {
        return new LeaseUsage(binding, sessions, millis, importState, claims);
    }

    /** Records that a change of the row does not verify it after lost writes. The mark is a doubt since the very end of the loss. */
    public LeaseUsage markedUnverified(long lossEndedMillis) {
        return inDoubtSince(lossEndedMillis);
    }

    public boolean isMarkedUnverified(long lossEndedMillis) {
        return inferredAtMillis == lossEndedMillis;
    }

    /** Removes that mark, and keeps the doubt. */
    public LeaseUsage verified() {
        return inDoubtSince(inferredAtMillis - 1);
    }

    /** True if nothing is known of a line or a RADIUS session, whatever the import state and the claims. */
    public boolean isNone() {
        return binding == null && sessions.isEmpty() && inferredAtMillis == 0;
    }

    /** True if the lease lists a session of a line to which it was bound earlier. */
    public boolean hasDisplacedSession() {
        for (AccountingSession session : sessions) {
            if (session.isDisplaced()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the bound line, which may be unknown, and then the lines of the displaced sessions. */
    public List<AccessLine> lines() {
        List<AccessLine> lines = new ArrayList<>(1);
        lines.add(binding == null ? AccessLine.UNKNOWN : binding.line());
        for (AccountingSession session : sessions) {
            AccessLine displaced = session.timing().displacedLine();
            if (displaced != null) {
                lines.add(displaced);
            }
        }
        return lines;
    }

    /** The lowest feature level at which a row may store this. */
    public int requiredFeatureLevel() {
        if (needsLevel6()) {
            return FeatureLevel.LEVEL_6;
        }
        if (claims.needLevel5()) {
            return FeatureLevel.LEVEL_5;
        }
        if (!claims.isNone() || markedUntilMillis() != 0) {
            return FeatureLevel.LEVEL_4;
        }
        if (inferredAtMillis != 0 || importState != ImportState.UNTRACKED) {
            return FeatureLevel.LEVEL_3;
        }
        int level = binding == null ? FeatureLevel.LEVEL_1 : binding.line().requiredFeatureLevel();
        for (AccountingSession session : sessions) {
            if (session.isDisplaced()
                    || session.timing().rollbackLine() != null
                    || session.timing().path() != SessionPath.None.UNMEASURED) {
                return FeatureLevel.LEVEL_3;
            }
            level = session.timing().equals(SessionTiming.NONE) ? level : FeatureLevel.LEVEL_2;
        }
        return level;
    }

    /** True if a live session of the line may still use the address. */
    public boolean isInUse(Predicate<AccountingSession> isLive) {
        for (AccountingSession session : sessions) {
            if ((session.isUser() || hasUnseenLinks(session)) && isLive.test(session)) {
                return true;
            }
        }
        return false;
    }

    /** The line's session that reported last; null if none is listed. */
    public @Nullable AccountingSession latestUser() {
        AccountingSession latest = null;
        for (AccountingSession session : sessions) {
            latest = session.isUser() && !session.isMark() ? session : latest;
        }
        return latest;
    }

    /** Returns the time until which a session of another line may use the address, or 0 if there is no such session. */
    public long foreignUseUntilMillis() {
        long until = 0;
        for (AccountingSession session : sessions) {
            until = session.reportsFromOtherLine() ? Math.max(until, session.expiresAtMillis()) : until;
        }
        return until;
    }

    /** RFC 2866, section 5.12: a bundle ends when as many sessions have stopped as the highest link count says. */
    private boolean hasUnseenLinks(AccountingSession member) {
        return member.state() == State.STOPPED
                && member.links()
                        > sessions.stream()
                                .filter(other -> other.state() == State.STOPPED
                                        && other.related().equals(member.related()))
                                .count();
    }

    public boolean needsLevel6() {
        for (AccountingSession session : sessions) {
            if (session.timing().needsLevel6()) {
                return true;
            }
        }
        return false;
    }

    public List<ListingMark> marks() {
        return sessions.stream()
                .map(ListingMark::decode)
                .filter(Objects::nonNull)
                .toList();
    }

    /** True if a listing has shown a session on the address that need not be the holder's. */
    public boolean hasMarkOfOtherLine() {
        return marks().stream().anyMatch(mark -> !mark.isOfHolder());
    }

    /** Returns when the last mark lapses; 0 if there is none. Every change of a lease asks, so this is a plain loop. */
    public long markedUntilMillis() {
        long until = 0;
        for (AccountingSession entry : sessions) {
            until = entry.isMark() ? Math.max(until, entry.expiresAtMillis()) : until;
        }
        return until;
    }
}
