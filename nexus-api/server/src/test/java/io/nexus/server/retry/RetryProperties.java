package io.nexus.server.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.BaseSeed;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A retry has no second effect, for every mutating call. {@code -Dseed=N} repeats one run; {@code -Dnexus.seeds=N} sets
 * the number of runs.
 *
 * <p>A new RPC or command type fails this test until {@link RandomCalls} produces it or a list below explains why not.
 */
final class RetryProperties {
    private static final int RUNS = 6;
    private static final int STEPS = 700;

    private static final Set<String> READ_ONLY_RPCS = Set.of(
            "LookupBySubscriber",
            "LookupByIP",
            "WhoHad",
            "Explain",
            "Audit",
            "Digests",
            "Verify",
            "DescribeBackup",
            "ReadSegment",
            "ReadRecords",
            "Status",
            "GetHashring",
            "GetGroup",
            "ListGroups",
            "GetIsp",
            "ListIsps",
            "ListCredentials",
            "Get",
            "List",
            "GetPool",
            "ListPools",
            "GetUsage",
            "GetAddressMap",
            "ListBlocks",
            "ListReservations",
            "ListAllocations",
            "Search",
            "StreamAllocations",
            "GetSubscriber",
            "ListSubscribers",
            "GetSession",
            "ListSessions",
            "GetDevice",
            "ListDevices",
            "ListConflicts",
            "ListBngs",
            "ListAlerts",
            "GetRadiusReport",
            "PlanDisconnect",
            "ListEvents",
            "ListRefusals",
            "Inspect",
            "TellFound",
            "DescribeLogs",
            "ReadLog",
            "GetUpgradeStatus",
            "Diagnose",
            "Watch");

    private static final Set<String> RPCS_WITHOUT_REQUEST_ID = Set.of(
            // Carries the requests of AllocationService to the same service methods.
            "Calls",
            // The backup id and a row counter mark the progress: RestoreProperties, BackupRestoreTest.
            "RestoreRows",
            "RestoreRecords",
            // Each names an incarnation, which never comes back.
            "Recover",
            "AgreeMeta",
            "KeepFound",
            // It changes no state, and names one session, which a BNG can end only once.
            "Disconnect",
            // The token and the page number identify a page, and a call without one only marks the time.
            "SyncGateway",
            // The token keeps a retry from ending a later session.
            "ApplyListing",
            "CompareListing",
            // A retry only asks for one more table.
            "RequestTable",
            // A retry only dates the same backup a moment later.
            "RecordBackup",
            // A join token admits one node id.
            "Join",
            // A clock that has reached the wall time does not step again.
            "ConfirmClock",
            // The feature level never goes down.
            "FinalizeUpgrade");

    private static final Set<String> COMMANDS_OF_NO_CALL = Set.of(
            // Read only.
            "DryRun",
            "FindIsp",
            // Like OpenPool, it changes nothing once the segment has that revision.
            "OpenPoolAwaiting",
            // The leader proposes these by itself, and the engine checks each target again.
            "FinishRelease",
            "ForgetHistory",
            "ForgetClaim",
            "ShrinkPool",
            // Ends one generation of an offer after two concurrent allocates: GroupWalkProperties.
            "WithdrawOffer",
            // Creates an allocation only after a restore or recovery. ReclaimTest repeats it.
            "Reclaim",
            // Marks one generation of a lease, so a duplicate stores the same value.
            "Disconnect",
            // RADIUS packets have no request id. RadiusSimulationProperties repeats packets and applies commands twice.
            "Login",
            "RollBackLogin",
            "Report",
            "CheckLease",
            "FindBngs",
            "EndBngSessions",
            // A login at another BNG proposes these, and a duplicate adds no evidence: BngFailoverSimulationTest.
            "NoteDeparture",
            "NoteRefusal",
            "MarkFailed",
            "MarkWorking",
            // A RADIUS reply moves a static address: StaticAddressHttpTest.
            "Move",
            // Nodes propose these for lease expiry, and a duplicate stores the same values.
            "SetLimits",
            "RaiseLevel",
            "SetClockOffset",
            "SkipTime",
            "RelayHeartbeat",
            "DoubtRestart",
            "QueueRestart",
            "ContinueRestarts",
            // Only wraps an allocation in a pool that RADIUS uses: RadiusSuspectHttpTest.
            "LastResort",
            // Of the RPCs without a request id.
            "ListingStep",
            "Survey",
            "CountIdle",
            "NoteFailure",
            "RequestTable",
            "RestoreRows",
            "NoteRecords",
            "RecordBackup",
            "BeginIncarnation",
            "AdoptOrphans",
            "EndPool",
            "RecoverSegment",
            "AdoptPools",
            "PoolsPage",
            "AdmitNode",
            "RaiseFeatureLevel",
            // Nodes propose these for the topology. Each names a cluster id, a node id, a plan version or a move id.
            "FoundCluster",
            "ReplaceNode",
            "BeginMove",
            "AdvanceMove",
            "PreferOwner",
            "AddSegment",
            "ChangeNodeAddresses");

    @Test
    void retryOfAnyCall_atAnyLaterTime_changesNothing() throws Exception {
        Long given = Long.getLong("seed");
        int runs = given != null ? 1 : Integer.getInteger("nexus.seeds", RUNS);
        Set<String> rpcs = new HashSet<>();
        Set<String> commandTypes = new HashSet<>();
        int expired = 0;
        for (int run = 0; run < runs; run++) {
            long seed = given != null ? given : BaseSeed.get() - 1 + run;
            try (RetrySimulation simulation = new RetrySimulation(seed)) {
                for (int step = 0; step < STEPS; step++) {
                    simulation.step();
                }
                rpcs.addAll(simulation.retriedRpcs);
                commandTypes.addAll(simulation.commandTypes);
                expired += simulation.expiredRetries;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("failed with -Dseed=" + seed, e);
            }
        }
        if (runs < RUNS) {
            return; // too few steps to reach everything
        }
        assertThat(expired).as("retries beyond the window").isPositive();
        rpcs.addAll(READ_ONLY_RPCS);
        rpcs.addAll(RPCS_WITHOUT_REQUEST_ID);
        assertThat(rpcs)
                .as("RPCs that were retried or are listed")
                .containsExactlyInAnyOrderElementsOf(ApiInventory.rpcs());
        commandTypes.addAll(COMMANDS_OF_NO_CALL);
        assertThat(commandTypes)
                .as("command types that were applied or are listed")
                .containsExactlyInAnyOrderElementsOf(ApiInventory.commandTypes());
    }

    /** The cluster cannot recognize a retry that has a new request id, so the property must fail for such retries. */
    @Test
    void simulation_detectsASecondEffect() {
        try (RetrySimulation simulation = new RetrySimulation(0)) {
            simulation.changesRequestIds = true;
            assertThatThrownBy(() -> {
                        for (int step = 0; step < STEPS; step++) {
                            simulation.step();
                        }
                    })
                    .hasMessageContaining("the last retry changed");
        }
    }
}
