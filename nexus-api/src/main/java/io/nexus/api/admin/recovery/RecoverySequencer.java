package io.nexus.api.admin.recovery;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.admin.recovery.RebuildPlan.Verdict;
import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.statemachine.codec.MalformedBytes;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.StorageFailure;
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
 * Goes through the segments of one recovery. Nothing is begun before all of it may be done; and a segment that was lost is
 * looked at again when its turn comes, because those before it take minutes, and nodes come back. None gives out anything
 * new by the rules of an old copy: where the present ones are not known yet, it waits, and the others do not.
 */
final class RecoverySequencer {
    private static final Logger LOG = LoggerFactory.getLogger(RecoverySequencer.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final boolean acceptDataLoss;
    private final Steps steps;
    private final Set<Integer> settled = new HashSet<>();

    /** What is done with one segment. */
    interface Steps {
        /** As it is now. */
        RebuildPlan look(int segment);

        /** Begins a new group, which gives out nothing new until it is settled. */
        void rebuild(RebuildPlan lost) throws IOException, InterruptedException;

        /**
         * Tells a segment what it missed of its pools. Fails with a ProblemException if that is not known yet.
         *
         * @param isLast nobody waits for it
         */
        void inform(int segment, boolean isLast) throws InterruptedException;

        /** Enters what other copies held; false if neither this recovery nor an earlier one left that to do. */
        boolean settle(int segment) throws IOException, InterruptedException;
    }

    RecoverySequencer(boolean acceptDataLoss, Steps steps) {
        this.acceptDataLoss = acceptDataLoss;
        this.steps = steps;
    }

    /**
     * Fails with {@link ProblemException} where a segment cannot, or must not, be rebuilt. If that turns out on the way, or
     * one fails, the others are gone through first, as far as the catalogue is there for them.
     */
    void run(List<RebuildPlan> surveyed) throws InterruptedException {
        surveyed.forEach(this::check);
        List<ProblemException> failures = new ArrayList<>();
        List<Integer> late = new ArrayList<>();
        // An earlier recovery may have stopped before the catalogue was settled, and no segment hears of its pools
        // until then.
        if (surveyed.stream().noneMatch(plan -> plan.segment() == META_SEGMENT) && open(META_SEGMENT, false) != null) {
            late.add(META_SEGMENT);
        }
        for (RebuildPlan seen : surveyed) {
            int segment = seen.segment();
            ProblemException problem = seen.verdict() == Verdict.LOST ? rebuild(segment) : null;
            if (problem != null && segment == META_SEGMENT) {
                throw problem;
            }
            if (problem != null) {
                failures.add(problem);
            } else if (open(segment, false) != null) {
                late.add(segment);
            }
        }
        for (int segment : late) {
            ProblemException problem = open(segment, true);
            if (problem != null) {
                failures.add(problem);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /** Why that cannot be; null: it is done, or it serves again. */
    private @Nullable ProblemException rebuild(int segment) throws InterruptedException {
        return failure(segment, () -> {
            RebuildPlan plan = steps.look(segment);
            check(plan);
            if (plan.verdict() == Verdict.LOST) {
                steps.rebuild(plan);
            }
        });
    }

    /** Why the segment does not serve with all that became of its pools, and of what others held; null: it does. */
    private @Nullable ProblemException open(int segment, boolean isLast) throws InterruptedException {
        return failure(segment, () -> {
            steps.inform(segment, isLast);
            if (!settled.contains(segment)) {
                boolean isSettled = steps.settle(segment);
                settled.add(segment);
                if (isSettled) {
                    steps.inform(segment, isLast); // some pools end only if they are empty, and that is known now
                }
            }
        });
    }

    /** A part of the recovery of one segment. */
    @FunctionalInterface
    private interface Part {
        void run() throws IOException, InterruptedException;
    }

    private static @Nullable ProblemException failure(int segment, Part part) throws InterruptedException {
        try {
            part.run();
            return null;
        } catch (ProblemException e) {
            return e;
        } catch (IOException | UncheckedIOException | StorageFailure | MalformedBytes e) {
            return brokeOff(segment, e);
        }
    }

    /** A copy, or what was written down, cannot be read: that is this segment's failure, and no other's. */
    private static ProblemException brokeOff(int segment, Exception cause) {
        LOG.atWarn().addKeyValue("segment", segment).setCause(cause).log("recovery of a segment broke off");
        return Problem.retry(
                        Reason.OWNER_UNREACHABLE,
                        RETRY_AFTER,
                        "the recovery of segment %d broke off: %s",
                        segment,
                        String.valueOf(cause.getMessage()))
                .exception();
    }

    private void check(RebuildPlan plan) {
        if (plan.verdict() == Verdict.HOPELESS) {
            throw Problem.of(Reason.NO_LEADER, "segment %d: %s", plan.segment(), plan.reason())
                    .exception();
        }
        ReplicaReport outdated = plan.outdatedSurvivor();
        if (outdated != null) {
            throw Problem.of(
                            Reason.UPGRADE_REQUIRED,
                            "segment %d: only %s has the last log entries, and its version cannot send them. Restart it with this version, then repeat the command",
                            plan.segment(),
                            outdated.name())
                    .exception();
        }
        if (plan.verdict() == Verdict.LOST && plan.mayLose() && !acceptDataLoss) {
            throw Problem.field(
                            "accept_data_loss",
                            "%s: %s. If that has to be, say --accept-data-loss",
                            plan.segment() == META_SEGMENT ? "the meta group" : "segment " + plan.segment(),
                            plan.losses().get(0))
                    .exception();
        }
    }
}
