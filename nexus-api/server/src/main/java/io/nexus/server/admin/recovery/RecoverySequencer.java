package io.nexus.server.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.admin.recovery.RebuildPlan.Verdict;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the steps of one recovery across its segments. It checks all plans before it changes anything. It surveys a
 * lost segment again just before the rebuild, because earlier segments can take minutes and nodes may have returned.
 *
 * <p>A rebuilt segment must not allocate from outdated pool definitions. If the current ones are not available yet, the
 * segment stays unsettled and is retried at the end, so that it does not delay the others.
 */
final class RecoverySequencer {
    private static final Logger LOG = LoggerFactory.getLogger(RecoverySequencer.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final boolean acceptDataLoss;
    private final Steps steps;
    private final Set<Integer> settled = new HashSet<>();

    /** The operations on one segment. */
    interface Steps {
        /** Surveys the segment again and returns a fresh plan. */
        RebuildPlan replan(int segment);

        /** Starts a new Raft group, which refuses new allocations until it is settled. */
        void rebuild(RebuildPlan lost) throws IOException, InterruptedException;

        /**
         * Sends a segment the pool changes that it missed. Throws {@link ProblemException} if they are not known yet.
         *
         * @param isFinalAttempt true for the final attempt, which may wait longer because it delays no healthy segment
         */
        void updatePools(int segment, boolean isFinalAttempt) throws InterruptedException;

        /** Submits the pending orphans and settles the segment. Returns false if it was already settled. */
        boolean settle(int segment) throws IOException, InterruptedException;
    }

    RecoverySequencer(boolean acceptDataLoss, Steps steps) {
        this.acceptDataLoss = acceptDataLoss;
        this.steps = steps;
    }

    /**
     * Recovers the segments. A failure to rebuild the meta group ends the run, because all other decisions are
     * committed there. After any other failure, the remaining segments are processed first.
     *
     * @throws ProblemException for a plan that cannot or must not be executed, or for the first failure
     */
    void run(List<RebuildPlan> surveyed) throws InterruptedException {
        surveyed.forEach(this::check);
        List<ProblemException> failures = new ArrayList<>();
        List<Integer> deferred = new ArrayList<>();
        // An earlier recovery may have left the catalogue unsettled, which blocks the pool updates of all segments.
        if (surveyed.stream().noneMatch(plan -> plan.segment() == META_SEGMENT)
                && finish(META_SEGMENT, false) != null) {
            deferred.add(META_SEGMENT);
        }
        for (RebuildPlan surveyedPlan : surveyed) {
            int segment = surveyedPlan.segment();
            ProblemException problem = surveyedPlan.verdict() == Verdict.LOST ? rebuild(segment) : null;
            if (problem != null && segment == META_SEGMENT) {
                throw problem;
            }
            if (problem != null) {
                failures.add(problem);
            } else if (finish(segment, false) != null) {
                deferred.add(segment);
            }
        }
        for (int segment : deferred) {
            ProblemException problem = finish(segment, true);
            if (problem != null) {
                failures.add(problem);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /** Returns the failure, or null if the segment was rebuilt or has regained its quorum. */
    private @Nullable ProblemException rebuild(int segment) throws InterruptedException {
        return attempt(segment, () -> {
            RebuildPlan plan = steps.replan(segment);
            check(plan);
            if (plan.verdict() == Verdict.LOST) {
                steps.rebuild(plan);
            }
        });
    }

    /** Updates the segment's pools and settles it. Returns the failure, or null on success. */
    private @Nullable ProblemException finish(int segment, boolean isFinalAttempt) throws InterruptedException {
        return attempt(segment, () -> {
            steps.updatePools(segment, isFinalAttempt);
            if (!settled.contains(segment)) {
                boolean newlySettled = steps.settle(segment);
                settled.add(segment);
                if (newlySettled) {
                    // Some pools are deleted only if empty, which is known only after adoption.
                    steps.updatePools(segment, isFinalAttempt);
                }
            }
        });
    }

    /** One step in the recovery of a segment. */
    @FunctionalInterface
    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private static @Nullable ProblemException attempt(int segment, Action action) throws InterruptedException {
        try {
            action.run();
            return null;
        } catch (ProblemException e) {
            return e;
        } catch (IOException | UncheckedIOException | StorageFailureException | MalformedBytesException e) {
            return segmentFailure(segment, e);
        }
    }

    /** Turns an unreadable replica or recovery file into a failure of this segment alone. */
    private static ProblemException segmentFailure(int segment, Exception cause) {
        LOG.atWarn().addKeyValue("segment", segment).setCause(cause).log("Recovery of a segment failed");
        return Problem.retry(
                        Reason.OWNER_UNREACHABLE,
                        RETRY_AFTER,
                        "Recovery of segment %d failed: %s. Fix the cause, then repeat the command.",
                        segment,
                        String.valueOf(cause.getMessage()))
                .exception();
    }

    private void check(RebuildPlan plan) {
        if (plan.verdict() == Verdict.HOPELESS) {
            throw Problem.of(Reason.NO_LEADER, "Segment %d cannot be recovered: %s.", plan.segment(), plan.reason())
                    .exception();
        }
        if (plan.verdict() == Verdict.LOST && plan.mayLoseData() && !acceptDataLoss) {
            throw Problem.field(
                            "accept_data_loss",
                            "Recovering %s may lose acknowledged writes: %s. If the missing nodes cannot return, add"
                                    + " --accept-data-loss.",
                            plan.segment() == META_SEGMENT ? "the meta group" : "segment " + plan.segment(),
                            plan.losses().get(0))
                    .exception();
        }
    }
}
