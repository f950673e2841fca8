package io.nexus.cli.bench.workload;

import io.nexus.cli.command.bench.Workloads;

/** A benchmark scenario. */
public interface Workload {
    /** Prepares the pools, measures, and adds the results to the context's report. The caller cleans up. */
    void run(WorkloadContext context) throws InterruptedException;

    /** Creates the workload that the user chose. */
    static Workload create(Workloads chosen) {
        return switch (chosen) {
            case ALLOCATE -> new AllocateWorkload();
            case RENEW -> new RenewWorkload();
            case CHURN -> new ChurnWorkload();
            case LOOKUP -> new LookupWorkload();
            case MIXED -> new MixedWorkload();
            case STORM -> new StormWorkload();
            case NEARLY_FULL -> new NearlyFullWorkload();
            case EXPIRY -> new ExpiryWorkload();
            case SHARED_NAME -> new SharedNameWorkload();
            case WHOHAD -> new WhoHadWorkload();
            case SYNC -> new SyncWorkload();
            case CATCHUP -> new CatchUpWorkload();
            case SCALE -> new ScaleWorkload();
            case KEEP_LEASES -> new KeepLeasesWorkload();
            case TARGETS -> new TargetsWorkload();
            case OUTAGE -> new OutageWorkload();
        };
    }
}
