package io.nexus.statemachine.model;

import io.nexus.crdt.Token;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Says that one BNG on the API may be using an address. A grant adds the claim, and only that BNG's own release proves its
 * end. Needs feature level 4.
 *
 * <p>The {@link State} says how the BNG's session stands to the lease. These are all of its transitions. "This BNG" is the
 * claim's, and "-" means no claim. An offer is a claim of its own, so a BNG can have one beside the claim of an earlier session.
 *
 * <pre>
 * From                 To            Trigger                                                     Class
 * -                    OFFERED       An Offer to this BNG, unless its session is ACTIVE          ClaimGrants, LeaseClaims
 * - or any             ACTIVE        An Allocate, Confirm or takeover by this BNG succeeds       ClaimGrants, LeaseClaims
 *                                    A renewal with in_use gets the lease back                   ClaimReclaims
 *                                    This BNG's table takes or creates the lease                 ListedSessionWriter
 * OFFERED              ACTIVE        A Confirm without a gateway id may have been this BNG's     ClaimGrants
 * CONTESTED            ACTIVE        The newer session's claim ends before that session came up  ClaimReleases
 * ACTIVE               HANDED_OVER   Another BNG renews, reclaims or lists the same session      LeaseClaims
 *                                    This BNG's release may mean a lost session or another pool  ClaimReleases
 * ACTIVE, HANDED_OVER  CONTESTED     The holder gets a newer session at another BNG, by the API  LeaseClaims
 *                                    or by RADIUS, and this BNG synchronizes
 *                      DISPLACED     The same, and this BNG does not synchronize                 LeaseClaims
 * DISCONNECTED         DISPLACED     The holder gets a newer session at another BNG              LeaseClaims
 *                                    This BNG's release may be that of a lost session            ClaimReleases
 * CONTESTED            DISPLACED     The newer session renews, is listed or sends its Start      Claims, ListedSessionWriter
 * - or any             CONTESTED     This BNG's table has a session that gets no lease           ListedSessionWriter
 * - or any             DISPLACED     This BNG lists or reclaims another subscriber's address     ListedSessionWriter, ClaimReclaims
 * any but OFFERED      DISPLACED     Another subscriber's renewal with in_use replaces the       LeaseClaims
 *                                    restored lease. A table that does so leaves the state.
 * ACTIVE, HANDED_OVER  DISCONNECTED  An operator disconnects the session                         ClaimGrants
 * any                  DISCONNECTED  An operator releases the lease, and this BNG synchronizes   ReleasesWithoutId
 *                                    A release without a gateway id is probably this BNG's       ReleasesWithoutId
 *                                    This BNG lists a session whose claim has the end RELEASED   ListedSessionWriter
 * any                  -             This BNG's release or decline proves the session's end      ClaimReleases
 *                                    The claim has ended, and the time for a reclaim is over     ClaimLiveness
 *                                    This BNG does not synchronize, and uses the lease by RADIUS LeaseClaims
 *                                    An operator has released it, and another subscriber's       LeaseClaims
 *                                    lease of the address begins. A recent claim becomes a
 *                                    probable end instead, if a BNG on the API gets that lease.
 *                                    The row has too many claims, so one stands for the oldest   LeaseClaims
 * OFFERED              -             The owner declines                                          ClaimReleases
 *                                    A running session gets the address back                     ClaimReclaims, ListedSessionWriter
 *                                    A pool group turns its provisional offer into the grant     PoolGroupBindingHandler
 * </pre>
 *
 * <p>A claim can also end without proof. It then stays in the row and keeps its state, and its {@link End} says why:
 *
 * <pre>
 * To                Trigger                                                                      Class
 * UNPROVEN_RELEASE  A release of this BNG may be that of another session                         ClaimReleases
 *                   A release without a gateway id is probably this BNG's                        ReleasesWithoutId
 *                   This BNG sends a RADIUS Stop, which may be that of another session           LeaseUsageWriter
 *                   This BNG's table has the session, but the address has changed since          ListedSessionWriter
 * UNLISTED_ONCE     This BNG's complete table, or its answer to a question, lacks the session    ClaimSweeper
 * UNLISTED          A later table or answer lacks it too. At level 4, the first one is enough.   ClaimSweeper
 * GATEWAY_RELEASED  Somebody releases all leases of this BNG                                     LeaseClaims
 * RELEASED          An operator releases the lease, and this BNG does not synchronize            ReleasesWithoutId
 * NONE              This BNG renews, reclaims or lists the session after all                     as above
 * </pre>
 *
 * <p>A claim also lapses at its deadline, and then keeps the end NONE. Three further marks are independent of all this. A claim
 * {@linkplain #isSynchronized has no deadline} once its BNG synchronizes, until that BNG is silent for {@code silent_bng_max}.
 * Its grant may be a {@linkplain Grant#isRepeat repeat}. It has {@linkplain #otherHolder another holder} once the address has
 * passed to another subscriber.
 *
 * @param attachment the BNG and the circuit. The gateway id is empty if the claim stands for those that did not fit the row.
 * @param mac the device's MAC address as a number; 0 if unknown
 * @param otherHolder the subscriber of the BNG's session if that is not the holder of the row; otherwise null
 * @param leaseMillis the lease time that the BNG was last granted; 0 for an offer or a permanent allocation
 * @param expiresAtMillis when the claim lapses, or has ended; {@link #NEVER} for a permanent allocation
 */
public record Claim(
        State state,
        Attachment attachment,
        long mac,
        @Nullable Identity otherHolder,
        Grant grant,
        long leaseMillis,
        long expiresAtMillis,
        End end) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The deadline of the claim and the lease of a BNG that synchronizes. Only the BNG, an operator or a long silence ends them. */
    public static final long SYNCHRONIZED = Expiry.MILLIS_MAX - 999;

    /** A pool adopts a generation that a BNG states only if it is below this one, so that a faulty BNG cannot use up the pool's generations. */
    public static final int STATED_GENERATION_MAX = 1 << 30;

    /**
     * The same limit for a generation that no lost grant explains. It is lower, because a pool whose own generations have passed
     * {@link #STATED_GENERATION_MAX} recognizes no lost grant.
     */
    public static final int UNEXPLAINED_GENERATION_MAX = 1 << 29;

    /** The order is part of the durable format. */
    public enum State {
        /** The BNG has an offer, and uses the address only after it has confirmed that. */
        OFFERED,
        /** The BNG has the subscriber's newest session. */
        ACTIVE,
        /**
         * The session no longer owns the lease, but this BNG may take it back. A standby BNG has taken the same session over, or
         * a release after lost writes or through a pool group may have been that of another session.
         */
        HANDED_OVER,
        /** A newer session has the address, so the BNG has to end its own. */
        DISPLACED,
        /** An operator has ordered the end of the session. */
        DISCONNECTED,
        /** Another BNG was granted the address, and has yet to show that its session came up. Only for a BNG that synchronizes. */
        CONTESTED
    }

    /** How the claim has ended without proof. The order is part of the durable format. */
    public enum End {
        NONE,
        /** The BNG's release may have been that of an earlier session. */
        UNPROVEN_RELEASE,
        /** The BNG's session table lacks the address. */
        UNLISTED,
        /** All leases of the BNG were released. */
        GATEWAY_RELEASED,
        /** Somebody other than the BNG has released the lease, so the BNG cannot reclaim it. */
        RELEASED,
        /**
         * One table or answer lacks the address. It may be wrong, so the claim keeps others out until the BNG has denied the
         * session again. Only for a BNG that synchronizes; needs feature level 5.
         */
        UNLISTED_ONCE
    }

    /**
     * The last Allocate, Offer, Confirm or takeover that was granted to the BNG.
     *
     * @param firstGeneration the oldest generation that the session may know, because responses get lost
     * @param generation the generation that the BNG was last told
     * @param seq with the incarnation, the position in the segment's log; 0 if the grant precedes that log
     * @param isRepeat an earlier session at the BNG may have had the same generation
     */
    public record Grant(
            int firstGeneration, int generation, int incarnation, long seq, long atMillis, boolean isRepeat) {
        public Grant {
            if (firstGeneration < 0 || generation < 0 || incarnation < 0 || seq < 0 || atMillis < 0) {
                throw new IllegalArgumentException("A grant has a negative generation, position or time");
            }
        }

        /** False for a grant that this log has not made: an imported or restored one, or one that a table has added. */
        public boolean hasLogPosition() {
            return seq != 0;
        }

        public boolean isAt(Token token) {
            return incarnation == token.incarnation() && seq == token.seq();
        }

        public boolean isAfter(Token token) {
            return incarnation == token.incarnation() ? seq > token.seq() : incarnation > token.incarnation();
        }

        /** Returns the grant as a repeat with these generations. */
        public Grant repeated(int first, int last) {
            return new Grant(first, last, incarnation, seq, atMillis, true);
        }

        /** Returns the grant with a time that is at least this one. */
        public Grant notBefore(long millis) {
            return new Grant(firstGeneration, generation, incarnation, seq, Math.max(atMillis, millis), isRepeat);
        }

        public Grant withGeneration(int next) {
            return new Grant(Math.min(firstGeneration, next), next, incarnation, seq, atMillis, isRepeat);
        }
    }

    public Claim {
        if (leaseMillis < 0 || leaseMillis > PoolRules.TTL_SECONDS_MAX * 1_000 || expiresAtMillis < 0) {
            throw new IllegalArgumentException("The lease time or deadline of a claim is out of range");
        }
    }

    public static long macOf(byte[] octets) {
        long mac = 0;
        for (byte octet : octets) {
            mac = mac << Byte.SIZE | Byte.toUnsignedLong(octet);
        }
        return mac;
    }

    public static byte[] octetsOf(long mac) {
        return mac == 0
                ? new byte[0]
                : Arrays.copyOfRange(
                        ByteBuffer.allocate(Long.BYTES).putLong(mac).array(), 2, Long.BYTES);
    }

    public String gateway() {
        return attachment.gateway();
    }

    /** True if the claim is for the holder of the row, and has this state. */
    public boolean isHolders(State wanted) {
        return state == wanted && otherHolder == null;
    }

    /** True if the claim is at this BNG, and for the holder of the row. */
    public boolean isAt(String gateway) {
        return otherHolder == null && gateway().equals(gateway);
    }

    /** True if the holder's newest session is at this BNG, and nothing has ended its claim. */
    public boolean isRunningAt(String gateway) {
        return state == State.ACTIVE && isAt(gateway) && end == End.NONE;
    }

    /** True if the claim is that of the holder's newest session, which may renew or reclaim the lease. */
    public boolean mayContinue() {
        return (isHolders(State.ACTIVE) || isHolders(State.HANDED_OVER)) && end != End.RELEASED;
    }

    /** True if the session may know this generation, or if the argument is 0. */
    public boolean mayKnow(int generation) {
        return generation == 0 || (grant.firstGeneration <= generation && generation <= grant.generation);
    }

    public boolean hasToEnd() {
        return state == State.DISPLACED || state == State.DISCONNECTED;
    }

    public boolean isSynchronized() {
        return expiresAtMillis == SYNCHRONIZED;
    }

    public Claim synchronize() {
        return new Claim(state, attachment, mac, otherHolder, grant, leaseMillis, SYNCHRONIZED, End.NONE);
    }

    /** Returns a claim that keeps no lease, but keeps others out until its BNG has said whether it has the session. */
    public Claim inQuestion() {
        return new Claim(state, attachment, mac, otherHolder, grant, leaseMillis, SYNCHRONIZED, End.UNPROVEN_RELEASE);
    }

    /** Returns a released claim as a probable end. Its session still cannot reclaim the lease. */
    public Claim probablyReleased() {
        return new Claim(
                State.DISCONNECTED,
                attachment,
                mac,
                otherHolder,
                grant,
                leaseMillis,
                expiresAtMillis,
                End.UNPROVEN_RELEASE);
    }

    /** Returns the claim after the first table or answer that lacks its session. */
    public Claim unlistedOnce() {
        return new Claim(state, attachment, mac, otherHolder, grant, leaseMillis, SYNCHRONIZED, End.UNLISTED_ONCE);
    }

    /** True if the BNG's latest table or answer lacks the session. */
    public boolean isUnlisted() {
        return end == End.UNLISTED || end == End.UNLISTED_ONCE;
    }

    public Claim withDeadline(long millis) {
        return new Claim(state, attachment, mac, otherHolder, grant, leaseMillis, millis, end);
    }

    public Claim in(State next) {
        return new Claim(next, attachment, mac, otherHolder, grant, leaseMillis, expiresAtMillis, end);
    }

    public Claim with(Grant next) {
        return new Claim(state, attachment, mac, otherHolder, next, leaseMillis, expiresAtMillis, end);
    }

    public Claim on(Attachment circuit, long device) {
        return new Claim(
                state,
                attachment.after(circuit),
                device == 0 ? mac : device,
                otherHolder,
                grant,
                leaseMillis,
                expiresAtMillis,
                end);
    }

    /** Returns the claim for a row of another holder. */
    public Claim moved(Identity from, Identity to) {
        Identity user = otherHolder == null ? from : otherHolder;
        return new Claim(
                state, attachment, mac, user.equals(to) ? null : user, grant, leaseMillis, expiresAtMillis, end);
    }

    /** Returns the claim with the terms of a lease, whose deadline is 0 if it is permanent. */
    public Claim renewed(long grantedMillis, long deadlineMillis) {
        return new Claim(
                state,
                attachment,
                mac,
                otherHolder,
                grant,
                state == State.OFFERED ? 0 : Math.min(grantedMillis, PoolRules.TTL_SECONDS_MAX * 1_000),
                isSynchronized() ? SYNCHRONIZED : deadlineMillis == 0 ? NEVER : deadlineMillis,
                End.NONE);
    }

    /** Returns the claim as ended by this time. The later constant of two ends prevails. A BNG that synchronizes is asked about a release instead. */
    public Claim ended(End how, long byMillis) {
        if (isSynchronized() && (how == End.UNPROVEN_RELEASE || how == End.RELEASED)) {
            return how == End.RELEASED ? in(State.DISCONNECTED) : inQuestion();
        }
        End earlier = isUnlisted() ? End.UNLISTED : end;
        return new Claim(
                state,
                attachment,
                mac,
                otherHolder,
                grant,
                leaseMillis,
                Math.min(expiresAtMillis, byMillis),
                how.compareTo(earlier) > 0 ? how : earlier);
    }
}
