package io.nexus.statemachine.model;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An accounting Start, Interim-Update or Stop, without its addresses.
 *
 * @param subscriber the user name; empty if the packet had none
 * @param parentId the id of the parent session or multilink bundle; empty if none
 * @param login from the Class attribute; 0 if unknown
 * @param links Acct-Link-Count; 0 if absent
 * @param beganAtMillis when the session began, by its session time and delay
 * @param sessionKey equal in all reports of the session, and used to remember its Stop; 0 if the session has no id
 * @param timing null for a report of feature level 1
 */
public record SessionReport(
        Set<Flag> flags,
        String subscriber,
        Bng bng,
        AccessLine line,
        Attachment attachment,
        String sessionId,
        String parentId,
        long login,
        int links,
        long beganAtMillis,
        long sessionKey,
        @Nullable ReportTiming timing) {

    /** The order is part of the durable format. */
    public enum Flag {
        STOP,
        /** The packet proves that the session runs under a parent session. */
        SERVICE,
        /** The packet names IPv6 addresses and no IPv4 address, as the session of one address family does. */
        ONLY_IPV6,
        /** Subscriber, line and login were copied from a lease that the packet names in another pool. */
        RESOLVED,
        /** The node has not ruled out other sessions, so this one must not stand for a login that was not recorded. */
        HAS_SIBLINGS,
        /**
         * Another pool knows the session already, or may know another session of its line. This one bit stores both
         * {@link SessionReport#withoutLoginClaim} and {@link SessionReport#withoutProofOfEnd}, so each implies the other.
         */
        CONTINUED,
        /** The Class attribute names a lease of this pool's kind, in this pool or another. Needs feature level 2. */
        HAS_TAGGED_LEASE,
        /** A lease in another pool shows that the line's latest login came from this BNG. Needs feature level 3. */
        HAS_LOGIN_AT_BNG
    }

    public SessionReport {
        flags = Set.copyOf(flags);
        TextLimit.require("user name", subscriber, Ids.SUBSCRIBER_MAX);
        TextLimit.require("session id", sessionId, AccountingSession.ID_BYTES_MAX);
        TextLimit.require("parent session id", parentId, AccountingSession.ID_BYTES_MAX);
        if (flags.contains(Flag.HAS_LOGIN_AT_BNG) && (timing == null || timing.featureLevel() < FeatureLevel.LEVEL_3)) {
            throw new IllegalArgumentException(
                    "The flag HAS_LOGIN_AT_BNG needs an accounting packet of feature level 3");
        }
        if (links < 0 || beganAtMillis < 0 || !attachment.isPossible()) {
            throw new IllegalArgumentException(
                    "The link count, start time or attachment of an accounting packet is out of range");
        }
    }

    public int requiredFeatureLevel() {
        if (timing != null) {
            return timing.counters().isNone() ? timing.featureLevel() : FeatureLevel.LEVEL_6;
        }
        return is(Flag.HAS_TAGGED_LEASE) ? FeatureLevel.LEVEL_2 : line.requiredFeatureLevel();
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }

    /** The same report, of a session that another pool knows already. */
    public SessionReport continued() {
        return with(Flag.CONTINUED);
    }

    /** Returns a report that keeps a lease, but does not take a waiting login without a session id for its own. */
    public SessionReport withoutLoginClaim() {
        return continued();
    }

    /** False after {@link #withoutLoginClaim}. */
    public boolean mayClaimLogin() {
        return !is(Flag.CONTINUED);
    }

    /** Returns a Stop that ends its session, but does not prove that no other session of the line uses the address. */
    public SessionReport withoutProofOfEnd() {
        return continued();
    }

    /** False after {@link #withoutProofOfEnd}.  */
    public boolean mayProveEnd() {
        return !is(Flag.CONTINUED);
    }

    public SessionReport with(Flag flag) {
        Set<Flag> more = EnumSet.of(flag);
        more.addAll(flags);
        return new SessionReport(
                more,
                subscriber,
                bng,
                line,
                attachment,
                sessionId,
                parentId,
                login,
                links,
                beganAtMillis,
                sessionKey,
                timing);
    }

    /** The same report, as if its packet had no user name. */
    public SessionReport unnamed() {
        return new SessionReport(
                flags, "", bng, line, attachment, sessionId, parentId, login, links, beganAtMillis, sessionKey, timing);
    }

    /** The same report for the other leases of the line that it matched. */
    public SessionReport resolved(String holder, AccessLine holderLine, long holderLogin, boolean isFirstReport) {
        Set<Flag> more = isFirstReport ? EnumSet.of(Flag.RESOLVED) : EnumSet.of(Flag.RESOLVED, Flag.CONTINUED);
        more.addAll(flags);
        return new SessionReport(
                more,
                holder,
                bng,
                holderLine,
                attachment,
                sessionId,
                parentId,
                login == 0 ? holderLogin : login,
                links,
                beganAtMillis,
                sessionKey,
                timing);
    }
}
