package io.nexus.server.admin.verify;

import io.nexus.api.v1.VerifyProgress;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.cluster.error.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs verifications for clients that start one and poll for the result. It keeps the latest one in memory only.
 * Thread-safe and non-blocking.
 */
public final class Verifications {
    private final AuditEndpoint audits;
    private volatile @Nullable Run last;

    public Verifications(AuditEndpoint audits) {
        this.audits = audits;
    }

    /**
     * The state of a verification.
     *
     * @param report null unless the verification has completed
     * @param failure null unless the verification has failed
     */
    public record Progress(
            VerifyProgress progress,
            @Nullable VerifyReport report,
            @Nullable Problem failure) {}

    /**
     * Starts a verification.
     *
     * @param segments the segments to verify, where 0 is the meta group; empty for all
     * @throws io.nexus.cluster.error.ProblemException if another verification is running on this node, or a segment does
     *     not exist
     */
    public void start(List<Integer> segments) {
        Run run = new Run();
        audits.verify(segments, run);
        last = run;
    }

    /** Returns the state of the latest verification, or null if there has been none since the node started. */
    public @Nullable Progress last() {
        Run run = last;
        return run == null ? null : run.state;
    }

    private static final class Run implements AuditObserver<VerifyResponse> {
        volatile Progress state = new Progress(VerifyProgress.getDefaultInstance(), null, null);

        @Override
        public void onResponse(VerifyResponse response) {
            state = response.hasReport()
                    ? new Progress(state.progress, response.getReport(), null)
                    : new Progress(response.getProgress(), null, null);
        }

        @Override
        public void onFinished(@Nullable Problem failure) {
            if (failure != null) {
                state = new Progress(state.progress, null, failure);
            }
        }
    }
}
