package io.nexus.crdt;

import java.util.List;

/**
 * An action requested by a {@link StreamReceiver}. The caller performs the actions in order, before the next event. A
 * {@code session} identifies one repair or full transfer (catch-up).
 */
public sealed interface Effect {

    /** Commit the change set; call {@link StreamReceiver#digestMismatch} if the resulting digest is wrong. */
    record Apply(Step step) implements Effect {}

    /** Subscribe to the peer's change sets after the cursor. */
    record Subscribe(String peer, Cursor from) implements Effect {}

    /** Cancel the subscription, if the peer is still reachable. */
    record Unsubscribe(String peer) implements Effect {}

    /** Start a full transfer of the segment from the peer, keeping the current rows readable. */
    record StartCatchUp(long session, String peer) implements Effect {}

    /** Add rows to the install in progress. */
    record PutRows(long session, List<RowChange> rows) implements Effect {}

    /** Make the installed rows current, then call {@link StreamReceiver#installed} or {@code catchUpFailed}. */
    record FinishCatchUp(long session, Position position) implements Effect {}

    /** Start a repair: recount this replica and the peer's, then call {@link StreamReceiver#repairOffered}. */
    record StartRepair(long session, String peer) implements Effect {}

    /** The peer's snapshot is acceptable: continue, then call repairFound or repairFailed. */
    record ContinueRepair(long session) implements Effect {}

    /**
     * Apply the corrections in one batch and recount the rows. Call {@link StreamReceiver#installed} if they match the
     * position, otherwise repairFailed.
     */
    record Correct(long session, Position position, List<RowChange> changes) implements Effect {}

    /** Abort the install or repair, and cancel the RPC that supplies its rows. */
    record AbandonCatchUp(long session) implements Effect {}

    /** An event was deliberately ignored. */
    record Discard(Why why) implements Effect {}

    /** Choose an upstream now: the receiver has none. */
    record ChooseUpstream(Why why) implements Effect {}

    /** The replica is following an upstream without gaps. */
    record MarkLive() implements Effect {}

    /** The replica has writes on an abandoned branch. It keeps serving reads while it is reconciled. */
    record MarkSuperseded() implements Effect {}

    /** The replica differs from the log. It keeps serving reads and is repaired once a source is found. */
    record MarkSuspect(Why why) implements Effect {}

    /** The reason for an effect, for logs and metrics. */
    enum Why {
        DUPLICATE,
        GAP,
        OTHER_BRANCH,
        OLD_BRANCH,
        NOT_UPSTREAM,
        CATCHING_UP,
        OLD_SESSION,
        OUT_OF_ORDER,
        PEER_BEHIND,
        TOO_OLD,
        NOT_HERE,
        DISCONNECTED,
        DIGEST,
        FULL,
        PEER_WRONG,
        UNDECIDED,
        REPAIR_FAILED,
        CATCH_UP_FAILED
    }
}
