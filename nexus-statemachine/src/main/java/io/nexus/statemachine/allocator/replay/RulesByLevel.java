package io.nexus.statemachine.allocator.replay;

import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.allocator.session.ReportRules;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects the rules of the feature level at which a command was proposed. */
public final class RulesByLevel {
    private static final SegmentRules LEVEL_1 = new Level1SegmentRules();
    private static final SegmentRules LEVEL_2 = new Level2SegmentRules();
    private static final SegmentRules LEVEL_3 = new Level3SegmentRules();
    private static final SegmentRules LEVEL_4 = new Level4SegmentRules();
    private static final SegmentRules LEVEL_5 = new Level5SegmentRules();
    private static final SegmentRules NEWEST = new SegmentRules();

    private RulesByLevel() {}

    /** Selects by the segment's guard row, which exists from feature level 2 on. */
    public static SegmentRules ofSegment(@Nullable ExpiryGuardRow guard) {
        return switch (guard == null ? FeatureLevel.LEVEL_1 : guard.limits().featureLevel()) {
            case FeatureLevel.LEVEL_1 -> LEVEL_1;
            case FeatureLevel.LEVEL_2 -> LEVEL_2;
            case FeatureLevel.LEVEL_3 -> LEVEL_3;
            case FeatureLevel.LEVEL_4 -> LEVEL_4;
            case FeatureLevel.LEVEL_5 -> LEVEL_5;
            default -> NEWEST;
        };
    }

    public static LoginRules of(LoginAttempt login, Attachment attachment) {
        return switch (login.featureLevel()) {
            case FeatureLevel.LEVEL_1 -> new Level1LoginRules(login, attachment);
            case FeatureLevel.LEVEL_2 -> new Level2LoginRules(login, attachment);
            case FeatureLevel.LEVEL_3 -> new Level3LoginRules(new Level3LineMatcher(login, attachment));
            default -> new LoginRules(new LineMatcher(login, attachment));
        };
    }

    public static ReportRules of(SessionReport report, SegmentRules segment) {
        ReportTiming timing = report.timing();
        return switch (timing == null ? FeatureLevel.LEVEL_1 : timing.featureLevel()) {
            case FeatureLevel.LEVEL_1 -> new Level1ReportRules(report);
            case FeatureLevel.LEVEL_2 -> new Level2ReportRules(new Level2ReportMatcher(report));
            case FeatureLevel.LEVEL_3 -> new Level3ReportRules(new Level3ReportMatcher(report));
            default ->
                new ReportRules(
                        segment.findsDroppedSessionsByLine()
                                ? new ReportMatcher(report)
                                : new Level5ReportMatcher(report));
        };
    }

    /** Selects by the segment's guard row, which exists from feature level 2 on. */
    public static SessionLiveness liveness(
            long nowMillis, @Nullable ExpiryGuardRow guard, Function<Bng, @Nullable BngRow> bngs) {
        if (guard == null) {
            return new ClockLiveness(nowMillis);
        }
        return switch (guard.limits().featureLevel()) {
            case FeatureLevel.LEVEL_2 -> new Level2Liveness(nowMillis, guard, bngs);
            case FeatureLevel.LEVEL_3 -> new Level3Liveness(nowMillis, guard, bngs);
            case FeatureLevel.LEVEL_4, FeatureLevel.LEVEL_5 -> new Level5Liveness(nowMillis, guard, bngs);
            default -> new SessionLiveness(nowMillis, guard, bngs);
        };
    }
}
