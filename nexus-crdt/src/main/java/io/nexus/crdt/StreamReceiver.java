package io.nexus.crdt;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state machine of a read replica for one stream. Each event returns {@link Effect}s, which the caller
 * performs in order before the next event. It uses no clock, thread or I/O. Not thread-safe.
 *
 * <p>A <em>stream</em> is one segment's sequence of change sets. A disaster recovery forks it: the new incarnation
 * continues from a surviving position, and the histories on either side of the fork are its <em>branches</em>.
 *
 * <p>A change set ({@link Step}) applies only directly after the position and on its branch; earlier ones are
 * duplicates. After a gap the receiver resubscribes from its position, which only applied change sets, corrections and
 * finished installs move. It ignores the feed during a repair or full transfer, and never repairs from a node that is
 * behind.
 *
 * <p>The receiver follows a newer incarnation directly if the replica has nothing beyond the fork point. Otherwise the
 * replica is superseded: it keeps serving reads while it is reconciled with a node on the new branch. A different
 * branch is accepted only from a newer incarnation or from a voting replica.
 *
 * <p>A corrupt replica is first repaired by key ranges, and transferred in full if that fails.
 */
public final class StreamReceiver {
    private final Set<ReceiverRule> rules;
    private final Transfer transfer;
    private final Set<String> tooOld = new HashSet<>();
    private final ReplicaStatus replica;
    private @Nullable Upstream upstream;
    private boolean subscriptionPending;

    /**
     * Creates a receiver without an upstream.
     *
     * @param position the store's position, or the start of the stream if the store is empty
     * @param forkTableOf returns the fork table that a change set writes, or null if it writes none
     */
    public StreamReceiver(Position position, Function<Step, @Nullable Branches> forkTableOf) {
        this(position, forkTableOf, EnumSet.allOf(ReceiverRule.class));
    }

    StreamReceiver(Position position, Function<Step, @Nullable Branches> forkTableOf, Set<ReceiverRule> rules) {
        this.replica = new ReplicaStatus(position, forkTableOf, rules);
        this.rules = rules;
        this.transfer = new Transfer(rules.contains(ReceiverRule.ONE_SNAPSHOT));
    }

    public Position position() {
        return replica.position;
    }

    /** Returns true if the replica is following an upstream and needs no repair. */
    public boolean live() {
        return replica.live && !replica.needsRepair() && !transfer.active();
    }

    public boolean suspect() {
        return replica.suspect;
    }

    /** Returns true while the replica is past the fork point of an abandoned incarnation. */
    public boolean superseded() {
        return replica.superseded;
    }

    /** Returns true during a repair or full transfer. */
    public boolean catchingUp() {
        return transfer.active();
    }

    /** Returns the peer that supplies the feed or transfer, or null while waiting for {@link #upstreamChosen}. */
    public @Nullable String upstream() {
        return upstream == null ? null : upstream.peer();
    }

    /** Returns true if the peer no longer has the change sets after the position, so other peers are preferable. */
    public boolean tooOldAt(String peer) {
        return tooOld.contains(peer);
    }

    /** Switches to a new upstream. A peer that is known to be behind is rejected. */
    public List<Effect> upstreamChosen(Upstream chosen) {
        List<Effect> effects = new ArrayList<>(dropUpstream());
        Cursor head = chosen.head();
        Cursor local = replica.cursor();
        boolean behind = head != null && head.sameBranch(local) && head.seq() < local.seq();
        if (behind && rules.contains(ReceiverRule.NEVER_BEHIND)) {
            effects.add(new Effect.Discard(Effect.Why.PEER_BEHIND));
            return effects;
        }
        upstream = chosen;
        if (replica.needsRepair()) {
            effects.addAll(reconcile(chosen));
        } else if (tooOld.contains(chosen.peer())) {
            effects.addAll(fetch(chosen));
        } else {
            effects.addAll(subscribe(chosen));
        }
        return effects;
    }

    /** Reports that the upstream accepted the subscription and has nothing to send yet. */
    public List<Effect> accepted(String peer) {
        return upstream != null && upstream.peer().equals(peer) && !transfer.active() ? markCaughtUp() : List.of();
    }

    public List<Effect> step(String peer, Step step) {
        if (transfer.active()) {
            return discard(Effect.Why.CATCHING_UP);
        }
        if (upstream == null || !upstream.peer().equals(peer)) {
            return discard(Effect.Why.NOT_UPSTREAM);
        }
        Position after = step.after();
        if (rules.contains(ReceiverRule.BRANCH_CHECK)
                && !after.sameBranch(replica.position)
                && !replica.startsNewIncarnation(step)) {
            return otherBranch(upstream, after);
        }
        if (after.seq() <= replica.position.seq()) {
            return discard(Effect.Why.DUPLICATE);
        }
        if (rules.contains(ReceiverRule.GAP_CHECK) && after.seq() != replica.position.seq() + 1) {
            return gap(upstream);
        }
        replica.position = after;
        tooOld.clear();
        List<Effect> effects = new ArrayList<>();
        effects.add(new Effect.Apply(step));
        effects.addAll(markCaughtUp());
        return effects;
    }

    public List<Effect> verdict(String peer, Verdict verdict) {
        if (transfer.active() || upstream == null || !upstream.peer().equals(peer)) {
            return discard(Effect.Why.NOT_UPSTREAM);
        }
        return switch (verdict) {
            case STEPS -> markCaughtUp();
            case TOO_OLD -> {
                tooOld.add(peer);
                yield detach(Effect.Why.TOO_OLD);
            }
            case FORK -> upstream.member() ? supersede(upstream) : detach(Effect.Why.OTHER_BRANCH);
            case BEHIND -> detach(Effect.Why.PEER_BEHIND);
            case NOT_HERE -> detach(Effect.Why.NOT_HERE);
            case FULL -> detach(Effect.Why.FULL);
        };
    }

    /** Reports that the connection failed or timed out. */
    public List<Effect> disconnected(String peer) {
        if (upstream == null || !upstream.peer().equals(peer)) {
            return List.of();
        }
        return detach(Effect.Why.DISCONNECTED);
    }

    /** Delivers rows of the running full transfer, in ascending key order. */
    public List<Effect> chunk(long transferId, List<RowChange> rows) {
        if (transfer.stale(transferId, Transfer.Kind.FETCH)) {
            return discard(Effect.Why.OLD_SESSION);
        }
        if (!transfer.ascending(rows)) {
            return discard(Effect.Why.OUT_OF_ORDER);
        }
        return List.of(new Effect.PutRows(transferId, rows));
    }

    /** Reports that all rows have arrived and which position they belong to. */
    public List<Effect> lastChunk(long transferId, Position sourcePosition) {
        if (transfer.stale(transferId, Transfer.Kind.FETCH)) {
            return discard(Effect.Why.OLD_SESSION);
        }
        return replica.mayBeReplacedBy(sourcePosition, upstreamIsVoter())
                ? List.of(new Effect.FinishCatchUp(transferId, sourcePosition))
                : refuse(Effect.Why.PEER_BEHIND);
    }

    /** Reports a finished install or verified repair. The feed resumes from the given position. */
    public List<Effect> installed(long transferId, Position installed) {
        if (transfer.stale(transferId)) {
            return discard(Effect.Why.OLD_SESSION);
        }
        replica.replaced(installed);
        tooOld.clear();
        transfer.end();
        return upstream == null ? List.of(new Effect.ChooseUpstream(Effect.Why.DISCONNECTED)) : subscribe(upstream);
    }

    /** Reports that the full transfer failed, was refused or did not match its digest. */
    public List<Effect> catchUpFailed(long transferId) {
        return transfer.stale(transferId, Transfer.Kind.FETCH) ? List.of() : detach(Effect.Why.CATCH_UP_FAILED);
    }

    /** Reports the position of the repair source's snapshot. */
    public List<Effect> repairOffered(long transferId, Position sourcePosition) {
        if (transfer.stale(transferId, Transfer.Kind.REPAIR)) {
            return discard(Effect.Why.OLD_SESSION);
        }
        return replica.mayBeReplacedBy(sourcePosition, upstreamIsVoter())
                ? List.of(new Effect.ContinueRepair(transferId))
                : refuse(Effect.Why.PEER_BEHIND);
    }

    /**
     * Delivers the corrections that a repair has found.
     *
     * @param sourcePosition the replica's position after the corrections
     * @param ownIntact whether the local rows match the local position; if so, only a voting replica or a newer
     *     incarnation may override them
     */
    public List<Effect> repairFound(
            long transferId, Position sourcePosition, boolean ownIntact, List<RowChange> changes) {
        if (transfer.stale(transferId, Transfer.Kind.REPAIR)) {
            return discard(Effect.Why.OLD_SESSION);
        }
        if (!replica.mayBeReplacedBy(sourcePosition, upstreamIsVoter())) {
            return refuse(Effect.Why.PEER_BEHIND);
        }
        boolean sourceIsAuthoritative =
                upstreamIsVoter() || !ownIntact || sourcePosition.incarnation() > replica.position.incarnation();
        return sourceIsAuthoritative
                ? List.of(new Effect.Correct(transferId, sourcePosition, changes))
                : refuse(Effect.Why.UNDECIDED);
    }

    /**
     * Reports a failed repair.
     *
     * @param ownIntact whether the local rows match the local position
     */
    public List<Effect> repairFailed(long transferId, RepairFailure failure, boolean ownIntact) {
        Upstream from = upstream;
        if (transfer.stale(transferId, Transfer.Kind.REPAIR) || from == null) {
            return List.of();
        }
        return switch (failure) {
            case TOO_MUCH, MISFIT -> fetch(from);
            case SOURCE_WRONG -> {
                replica.suspect &= !ownIntact; // the source caused the digest mismatch
                yield detach(Effect.Why.PEER_WRONG);
            }
            case BROKEN -> {
                replica.repairFailed();
                yield detach(Effect.Why.REPAIR_FAILED);
            }
        };
    }

    /** Reports that a recount, or a voting replica at the same position, shows this replica to be corrupt. */
    public List<Effect> foundWrong() {
        return replica.suspect || transfer.active() ? List.of() : markSuspect(Effect.Why.DIGEST);
    }

    /**
     * Reports that the store rejected the last {@link Effect.Apply} because of a digest mismatch.
     *
     * @param stored the store's unchanged position
     */
    public List<Effect> digestMismatch(Position stored) {
        replica.position = stored;
        return markSuspect(Effect.Why.DIGEST);
    }

    private List<Effect> otherBranch(Upstream from, Position remote) {
        if (remote.incarnation() < replica.position.incarnation()) {
            return detach(Effect.Why.OLD_BRANCH);
        }
        if (remote.incarnation() > replica.position.incarnation()) {
            // A later seq may only mean a lost change set. On resubscription the sender checks the branch.
            return remote.seq() > replica.position.seq() + 1 ? gap(from) : supersede(from);
        }
        // One incarnation has two histories, so one of the two stores does not belong to this log.
        return from.member() ? markSuspect(Effect.Why.OTHER_BRANCH) : detach(Effect.Why.OTHER_BRANCH);
    }

    private List<Effect> supersede(Upstream from) {
        replica.superseded = true;
        return prepend(new Effect.MarkSuperseded(), reconcile(from));
    }

    private List<Effect> reconcile(Upstream from) {
        if (replica.repairAttemptsExhausted()) {
            return fetch(from);
        }
        replica.live = false;
        return List.of(new Effect.StartRepair(transfer.begin(Transfer.Kind.REPAIR), from.peer()));
    }

    private List<Effect> gap(Upstream from) {
        if (subscriptionPending) {
            return discard(Effect.Why.GAP); // sent before the peer received the new cursor
        }
        return prepend(new Effect.Discard(Effect.Why.GAP), subscribe(from));
    }

    private List<Effect> markSuspect(Effect.Why reason) {
        replica.suspect = true;
        replica.live = false;
        return prepend(new Effect.MarkSuspect(reason), detach(reason));
    }

    private List<Effect> markCaughtUp() {
        subscriptionPending = false;
        if (replica.live || replica.needsRepair()) {
            return List.of();
        }
        replica.live = true;
        return List.of(new Effect.MarkLive());
    }

    private List<Effect> fetch(Upstream from) {
        replica.live = false;
        return List.of(new Effect.StartCatchUp(transfer.begin(Transfer.Kind.FETCH), from.peer()));
    }

    private List<Effect> subscribe(Upstream to) {
        subscriptionPending = true;
        return List.of(new Effect.Subscribe(to.peer(), replica.cursor()));
    }

    private List<Effect> detach(Effect.Why reason) {
        List<Effect> effects = new ArrayList<>(dropUpstream());
        effects.add(new Effect.ChooseUpstream(reason));
        return effects;
    }

    private List<Effect> refuse(Effect.Why reason) {
        return prepend(new Effect.Discard(reason), detach(reason));
    }

    private List<Effect> dropUpstream() {
        Upstream previous = upstream;
        if (previous == null) {
            return List.of();
        }
        boolean active = transfer.active();
        upstream = null;
        transfer.end();
        replica.live = false;
        return List.of(active ? new Effect.AbandonCatchUp(transfer.id()) : new Effect.Unsubscribe(previous.peer()));
    }

    private boolean upstreamIsVoter() {
        return upstream != null && upstream.member();
    }

    private static List<Effect> prepend(Effect first, List<Effect> rest) {
        List<Effect> effects = new ArrayList<>();
        effects.add(first);
        effects.addAll(rest);
        return effects;
    }

    private static List<Effect> discard(Effect.Why reason) {
        return List.of(new Effect.Discard(reason));
    }
}
