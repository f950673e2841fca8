package io.nexus.api.admin.audit;

import io.nexus.api.error.Problem;
import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifications for callers who do not wait: one is begun, and asked after later. The last one is remembered until the
 * node ends. Thread-safe, never blocks.
 */
public final class Verifications {
    private final AuditEndpoint audits;
    private volatile @Nullable Run last;

    public Verifications(AuditEndpoint audits) {
        this.audits = audits;
    }

    /**
     * How far a verification is.
     *
     * @param report null: it is under way, or failed
     * @param failure null: it is under way, or done
     */
    public record Progress(
            VerifyProgress progress,
            @Nullable VerifyReport report,
            @Nullable Problem failure) {}

    /**
     * Begins one.
     *
     * @param segments none: all; 0 is the meta group
     * @throws io.nexus.api.error.ProblemException if another one is under way on this node, or a segment does not exist
     */
    public void start(List<Integer> segments) {
        Run run = new Run();
        audits.verify(segments, run);
        last = run;
    }

    /** Of the one that was begun last; null: there was none since the node started. */
    public @Nullable Progress last() {
        Run run = last;
        return run == null ? null : run.now;
    }

    private static final class Run implements AuditCaller<VerifyResponse> {
        volatile Progress now = new Progress(VerifyProgress.getDefaultInstance(), null, null);

        @Override
        public void answered(VerifyResponse answer) {
            now = answer.hasReport()
                    ? new Progress(now.progress, answer.getReport(), null)
                    : new Progress(answer.getProgress(), null, null);
        }

        @Override
        public void ended(@Nullable Problem failure) {
            if (failure != null) {
                now = new Progress(now.progress, null, failure);
            }
        }
    }
}
