package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.crdt.Token;
import io.nexus.server.admin.recovery.replay.LogReader;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.admin.recovery.replay.ScratchCopy;
import io.nexus.server.admin.recovery.replay.StagedCopies;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.NoPeers;
import io.nexus.server.service.TestLog;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.allocator.TestBng;
import io.nexus.statemachine.allocator.TestSegment;
import io.nexus.statemachine.audit.SegmentAudit;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Thresholds;
import io.nexus.statemachine.ratis.LogApplier;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.SegmentStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays log tails onto the committed rows of one survivor, installs the result, and allocates from it. */
class TailReplayTest implements TailReplay.Survivors, FeedListener {
    private static final int SEGMENT = 1;
    private static final int POOL = 1;
    private static final Position GENESIS = Position.start(SEGMENT, 1, 9);
    private static final long LEASE = 600;
    private static final long FIRST = 2;

    /** Gives the lowest free address, and frees a released one at once. */
    private final PoolSpec spec = new PoolSpecBuilder(
                    "p", "default", TestLog.prefix("10.0.0.0/18"), 32, null, List.of(), List.of(), 0, Map.of())
            .terms(new PoolTerms(AllocPolicy.LOWEST, HoldPolicy.SOFT, 0, 0, 0, 60, 0, 86_400, false, Thresholds.NONE))
            .build();

    private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    private final SegmentStore rows = store.segment(SEGMENT);
    private final TestRaftLog log = new TestRaftLog(1);
    private final Map<String, TestRaftLog> logs = new HashMap<>(Map.of("a", log));
    private final List<Position> left = new ArrayList<>();

    private RecoveryFiles files;
    private TailReplay replay;
    private Map<OrphanSearch.Candidate, ReplicaReport> conflicts;

    @BeforeEach
    void commitOneAllocation(@TempDir Path dir) {
        files = new RecoveryFiles(dir);
        replay = new TailReplay(files, this);
        log.append(new Command.OpenPool(new PoolEntry(spec, POOL, SEGMENT))).append(allocate("anna"));
        commit(log);
    }

    @Test
    void entries_applyInLogOrder() throws Exception {
        log.append(allocate("bert"))
                .append(release("anna"))
                .elect(2)
                .append(allocate("carl"))
                .afterSeconds(100)
                .append(new Command.Renew(POOL, Identity.of("bert"), 5_000, 0, Attachment.NONE));

        recover();

        assertThat(allocation(FIRST).holder().subscriber()).isEqualTo("carl");
        assertThat(allocation(FIRST + 1).expiresAtMillis()).isEqualTo(TestRaftLog.START_MILLIS + 5_100_000);
    }

    @Test
    void releasedAddress_goesOnlyToItsHolder_untilTheLeaseWouldEnd() throws Exception {
        log.append(release("anna"));

        recover();

        assertThat(rows.position().live()).isZero();
        assertThat(outcomeAt(LEASE - 1, request("other", FIRST))).isInstanceOf(Outcome.Rejected.class);
        assertThat(unitAt(LEASE - 1, allocate("other"))).isNotEqualTo(FIRST);
        assertThat(unitAt(LEASE - 1, allocate("anna"))).isEqualTo(FIRST);
        assertThat(unitAt(LEASE + 1, request("other", FIRST))).isEqualTo(FIRST);
    }

    @Test
    void expiredAddress_isHeldForOneMoreLeaseTime() throws Exception {
        log.afterSeconds(LEASE).append(new Command.Expire(POOL, new long[] {FIRST}));

        recover();

        assertThat(outcomeAt(2 * LEASE - 1, request("other", FIRST))).isInstanceOf(Outcome.Rejected.class);
        assertThat(unitAt(2 * LEASE + 1, request("other", FIRST))).isEqualTo(FIRST);
    }

    @Test
    void formerAddressOfAHolderWhoMoved_goesToNobody() throws Exception {
        log.append(allocate("bert")).append(release("anna")).append(request("anna", 9));
        log.append(release("bert"));

        recover();

        assertThat(unitAt(1, allocate("anna"))).isEqualTo(9);
        assertThat(unitAt(1, allocate("other"))).isEqualTo(FIRST + 2);
    }

    /** Such a lease has no deadline, so a hold until then would take the address out of the pool. */
    @ParameterizedTest
    @ValueSource(longs = {LEASE, 0})
    void addressThatASynchronizingBngReleased_isFree(long ttlSeconds) throws Exception {
        startSynchronizedSession(ttlSeconds);
        log.append(ofSynchronizingBng(new Command.Release(POOL, Identity.of("bert"), null, generation(), "bng")));

        recover();

        assertThat(unitAt(1, allocate("other"))).isEqualTo(FIRST + 1);
    }

    @ParameterizedTest
    @MethodSource("releasesByAnOperator")
    void addressOfASynchronizingBng_waitsUntilItsTablesLackTheSession(long ttlSeconds, Command end) throws Exception {
        startSynchronizedSession(ttlSeconds);
        log.append(end);
        recover();
        TestSegment recovered = recoveredSegment();
        TestBng bng = new TestBng(recovered, "bng", 1);
        Command newcomer = request("other", FIRST + 1);

        passDays(recovered, 400);
        assertThat(recovered.apply(newcomer)).isInstanceOf(Outcome.Rejected.class);
        bng.list();
        assertThat(recovered.apply(newcomer)).isInstanceOf(Outcome.Rejected.class);
        bng.list();

        assertThat(recovered.allocation(newcomer).unit()).isEqualTo(FIRST + 1);
    }

    @Test
    void repeatedReleaseOfASynchronizingBng_endsTheWaitForItsTables() throws Exception {
        Command release = releaseOfBng();
        startSynchronizedSession(LEASE);
        log.append(release);
        recover();
        TestSegment recovered = recoveredSegment();

        recovered.accepted(release);
        recovered.expireDue();
        recovered.pass(LEASE + 2);

        assertThat(recovered.allocation(request("other", FIRST + 1)).unit()).isEqualTo(FIRST + 1);
    }

    @Test
    void sessionThatItsBngStillLists_getsItsLeaseBack() throws Exception {
        startSynchronizedSession(LEASE);
        int generation = generation();
        log.append(releaseOfBng());
        recover();
        TestSegment recovered = recoveredSegment();
        TestBng bng = new TestBng(recovered, "bng", 1);

        bng.list(bng.inUse("bert", AddressPlan.prefix(spec, FIRST + 1), generation));

        recovered.rejected(request("other", FIRST + 1), Reason.ADDRESS_TAKEN);
    }

    /** The commit index may be anywhere in the tail, so either of the two subscribers may be using the address. */
    @ParameterizedTest
    @MethodSource("releasesByAnOperator")
    void addressOfTwoLeases_waitsForTheFirstsDeadlineAndForTheSecondsBng(long ttlSeconds, Command end)
            throws Exception {
        log.append(raiseLevel())
                .append(release("anna"))
                .append(synchronizedLogin(ttlSeconds))
                .append(end);
        recover();

        TestSegment unanswered = recoveredSegment();
        assertThat(unanswered.apply(request("anna", FIRST))).isInstanceOf(Outcome.Rejected.class);
        passDays(unanswered, 400);
        assertThat(unanswered.apply(request("other", FIRST))).isInstanceOf(Outcome.Rejected.class);

        TestSegment denied = recoveredSegment();
        TestBng bng = new TestBng(denied, "bng", 1);
        bng.list();
        bng.list();
        assertThat(denied.apply(request("other", FIRST))).isInstanceOf(Outcome.Rejected.class);
        denied.pass(LEASE);
        assertThat(denied.allocation(request("other", FIRST)).unit()).isEqualTo(FIRST);
    }

    @Test
    void addressOfTwoSynchronizingBngs_waitsForTheOneThatHasNotAnswered() throws Exception {
        startSynchronizedSession(LEASE);
        log.append(releaseOfBng())
                .append(ofSynchronizingBng(new Command.Allocate(
                        POOL, Identity.of("bert"), new byte[0], null, null, LEASE, new Attachment("standby", ""))))
                .append(ofSynchronizingBng(new Command.Release(POOL, Identity.of("bert"), null, 0, "standby")));
        recover();
        TestSegment recovered = recoveredSegment();
        Command newcomer = request("other", FIRST + 1);

        passDays(recovered, 400);
        for (String gateway : List.of("standby", "bng")) {
            assertThat(recovered.apply(newcomer)).isInstanceOf(Outcome.Rejected.class);
            new TestBng(recovered, gateway, 1).list();
            new TestBng(recovered, gateway, 1).list();
        }

        assertThat(recovered.allocation(newcomer).unit()).isEqualTo(FIRST + 1);
    }

    @Test
    void provisionedLeaseAtASynchronizingBng_isHeldForOneLeaseTime() throws Exception {
        log.append(raiseLevel()).append(allocate("bert")).append(synchronizedLogin(LEASE));
        commit(log);
        assertThat(allocation(FIRST + 1).claims().isProvisioned()).isTrue();
        log.append(new ClaimCommand.Call(release("bert"), ClaimCommand.Caller.PLAIN));
        recover();
        TestSegment recovered = recoveredSegment();
        TestBng bng = new TestBng(recovered, "bng", 1);

        bng.list();
        bng.list();

        assertThat(recovered.apply(request("other", FIRST + 1))).isInstanceOf(Outcome.Rejected.class);
        recovered.pass(LEASE);
        assertThat(recovered.allocation(request("other", FIRST + 1)).unit()).isEqualTo(FIRST + 1);
    }

    static Stream<Arguments> releasesByAnOperator() {
        return Stream.of(LEASE, 0L)
                .flatMap(ttlSeconds -> Stream.of(
                                release("bert"),
                                new Command.ReleaseGateway(POOL, "bng", 0, Command.ReleaseGateway.UNDIVIDED))
                        .map(end -> Arguments.of(ttlSeconds, new ClaimCommand.Call(end, ClaimCommand.Caller.PLAIN))));
    }

    /** Commits bert's session on the second address. */
    private void startSynchronizedSession(long ttlSeconds) {
        log.append(raiseLevel()).append(synchronizedLogin(ttlSeconds));
        commit(log);
    }

    private static Command raiseLevel() {
        return new ExpiryCommand.SetLimits(ExpiryLimits.DEFAULT.at(FeatureLevel.HIGHEST, false));
    }

    private static Command synchronizedLogin(long ttlSeconds) {
        return ofSynchronizingBng(new Command.Allocate(
                POOL, Identity.of("bert"), new byte[0], null, null, ttlSeconds, new Attachment("bng", "")));
    }

    private static Command releaseOfBng() {
        return new ClaimCommand.Call(
                new Command.ReleaseGateway(POOL, "bng", 0, Command.ReleaseGateway.UNDIVIDED),
                ClaimCommand.Caller.PLAIN);
    }

    /** Includes the grace period that follows such a pause in the log. */
    private static void passDays(TestSegment segment, long days) {
        segment.pass(days * 86_400);
        segment.apply(new Command.Tick());
        segment.pass(2 * LEASE);
        segment.expireDue();
    }

    private int generation() {
        return allocation(FIRST + 1).generation();
    }

    private static Command ofSynchronizingBng(Command step) {
        return new ClaimCommand.Call(step, ClaimCommand.Caller.of(0, true, FeatureLevel.HIGHEST));
    }

    private TestSegment recoveredSegment() {
        TestSegment segment = new TestSegment();
        List<RowUpdate> all = new ArrayList<>();
        rows.scan(new byte[0], (key, value) -> {
            all.add(new RowUpdate(key.clone(), null, value.clone()));
        });
        segment.rows.commit(all);
        segment.seq = rows.position().seq();
        segment.restartAt(rows.position().clockMillis());
        return segment;
    }

    /** More sessions than one entry releases, and than one page of holds. */
    @Test
    void releaseOfALargeGateway_holdsEveryAddress() throws Exception {
        int sessions = 5_000;
        log.append(IntStream.range(0, sessions)
                .mapToObj(i -> new Command.Allocate(
                        POOL, Identity.of("s" + i), new byte[0], null, null, LEASE, new Attachment("bng", "")))
                .toArray(Command[]::new));
        log.append(new Command.ReleaseGateway(POOL, "bng", 0, Command.ReleaseGateway.UNDIVIDED));

        recover();

        assertThat(rows.position().live()).isEqualTo(1);
        assertThat(unitAt(1, allocate("other"))).isGreaterThan(FIRST + sessions);
    }

    @Test
    void conflictingTail_yieldsOnlyTheAllocationsOfItsOwnEntries() throws Exception {
        log.append(allocate("common"));
        logs.put(
                "b",
                log.copy()
                        .append(request("deposed", 7))
                        .append(request("brief", 8))
                        .append(release("brief")));
        log.elect(2).append(release("common"));

        recover();

        assertThat(conflicts.keySet())
                .extracting(found ->
                        found.holder().subscriber() + " " + found.orphan().unit())
                .containsExactly("deposed 7", "brief 8");
        assertThat(conflicts.values()).extracting(ReplicaReport::name).containsOnly("b");
    }

    @Test
    void replayedRows_forkWhereTheCommittedRowsEnded() throws Exception {
        long committed = rows.position().seq();
        log.append(allocate("bert"));

        recover();

        Branches table = BranchesRow.of(rows);
        assertThat(table.covers(new Token(SEGMENT, 1, committed), rows.position()))
                .isEqualTo(Branches.Coverage.SATISFIED);
        assertThat(table.covers(new Token(SEGMENT, 1, committed + 1), rows.position()))
                .isEqualTo(Branches.Coverage.LOST);
    }

    @Test
    void logOfARebuiltGroup_isReplayedFromItsFirstEntry() throws Exception {
        Incarnation second = new Incarnation(SEGMENT, 2, 77, rows.position(), List.of("a"), true);
        logs.put(
                "a",
                new TestRaftLog(2)
                        .append(new Command.BeginIncarnation(second))
                        .append(new Command.AdoptOrphans(2, List.of(), true))
                        .append(allocate("bert")));

        recover();

        assertThat(allocation(FIRST + 1).holder().subscriber()).isEqualTo("bert");
        assertThat(BranchesRow.of(rows).forks())
                .extracting(Branches.Branch::incarnation)
                .containsExactly(2, 3);
    }

    @Test
    void stagedCopy_changesNothingBeforeItsDecision_andIsInstalledOnce() throws Exception {
        Position committed = rows.position();
        log.append(allocate("bert"));
        Incarnation undecided = stage(1);
        Incarnation decided = stage(2);
        assertThat(rows.position()).isEqualTo(committed);

        // A new instance stands for a restart.
        new StagedCopies(files).install(decided, rows, this);
        new StagedCopies(files).install(decided, rows, this);
        new StagedCopies(files).install(undecided, rows, this);

        assertThat(rows.position()).isEqualTo(decided.parent());
        assertThat(left).containsExactly(committed);
        new StagedCopies(files).deleteUpTo(SEGMENT, decided.number());
        assertThat(files.directory().resolve("staged")).isEmptyDirectory();
        assertThat(files.directory().resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void rowsOrLogThatChangeAfterTheSurvey_abortTheReplay() throws Exception {
        TestRaftLog overwritten = log.copy().elect(2).append(allocate("carl"));
        log.append(allocate("bert"));
        RebuildPlan plan = plan();

        logs.put("a", overwritten);
        try (ScratchCopy copy = replay.copySource(plan)) {
            assertThatThrownBy(() -> replay.replay(copy, plan.tails().replayed()))
                    .hasMessageContaining("changed meanwhile");
        }
        commit(overwritten);
        assertThatThrownBy(() -> replay.copySource(plan)).hasMessageContaining("changed while they were copied");
        assertThat(files.directory().resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void entryThatBreaksAnInvariant_endsTheReplayBeforeIt() throws Exception {
        log.elect(2).append(allocate("bert")).elect(1).append(allocate("carl"));
        RebuildPlan plan = plan();

        try (ScratchCopy copy = replay.copySource(plan)) {
            assertThat(replay.replay(copy, plan.tails().replayed())).isFalse();
            assertThat(copy.fork(2, 1).live()).isEqualTo(2);
        }
    }

    private void commit(TestRaftLog from) {
        LogApplier applier = new LogApplier(rows, GENESIS, 1, new SegmentEngine(SEGMENT), step -> {});
        for (long i = rows.position() == null ? 0 : rows.position().index() + 1; i <= from.lastIndex(); i++) {
            var entry = from.read(i).get(0);
            if (entry.batch().isEmpty()) {
                applier.skip(entry.term(), i);
            } else {
                applier.apply(entry.term(), i, BatchCodec.decode(entry.batch().asReadOnlyByteBuffer()));
            }
        }
    }

    private RebuildPlan plan() {
        List<ReplicaReport> copies = logs.entrySet().stream()
                .map(each -> new ReplicaReport(
                        each.getKey(),
                        each.getKey(),
                        true,
                        rows.position(),
                        true,
                        Branches.NONE,
                        1,
                        false,
                        -1,
                        0,
                        false,
                        List.of(),
                        List.of(each.getValue().summary())))
                .toList();
        return RebuildPlan.of(SEGMENT, List.of("a", "b", "c", "d", "e"), copies, "", 1, null);
    }

    private Incarnation stage(long nonce) throws Exception {
        RebuildPlan plan = plan();
        try (ScratchCopy copy = replay.copySource(plan)) {
            assertThat(replay.replay(copy, plan.tails().replayed())).isTrue();
            conflicts = replay.conflicts(plan, copy.rows());
            Position parent = copy.fork(plan.number(), nonce);
            new StagedCopies(files).stage(copy);
            return new Incarnation(SEGMENT, plan.number() + 1, 5, parent, List.of("a"), true);
        }
    }

    private void recover() throws Exception {
        new StagedCopies(files).install(stage(1), rows, this);
        try (StoreSnapshot snapshot = rows.snapshot()) {
            assertThat(SegmentAudit.run(snapshot, new NexusIndexRule(), bytes -> {})
                            .violations())
                    .isEmpty();
        }
    }

    /** What the recovered rows would answer so many seconds after the first entry. Commits nothing. */
    private Outcome outcomeAt(long seconds, Command command) {
        SegmentEngine engine = new SegmentEngine(SEGMENT);
        Position at = rows.position();
        engine.load(rows, at);
        Batch batch = new Batch(TestRaftLog.START_MILLIS + seconds * 1_000, List.of(new Envelope(1, command)));
        return engine.apply(batch, at.incarnation(), at.seq() + 1).outcomes().get(0);
    }

    private long unitAt(long seconds, Command command) {
        Outcome outcome = outcomeAt(seconds, command);
        assertThat(outcome).isInstanceOf(Outcome.Accepted.class);
        return ((Outcome.Accepted) outcome).allocations().get(0).unit();
    }

    private AllocationRow allocation(long unit) {
        return (AllocationRow) UnitRow.decode(rows.get(RowKeys.allocation(POOL, unit)));
    }

    private static Command allocate(String subscriber) {
        return new Command.Allocate(POOL, Identity.of(subscriber), new byte[0], null, null, LEASE, Attachment.NONE);
    }

    private Command request(String subscriber, long unit) {
        return new Command.Allocate(
                POOL,
                Identity.of(subscriber),
                new byte[0],
                AddressPlan.prefix(spec, unit),
                null,
                LEASE,
                Attachment.NONE);
    }

    private static Command release(String subscriber) {
        return new Command.Release(POOL, Identity.of(subscriber), null, 0, "");
    }

    @Override
    public ReplicaRowCursor open(ReplicaReport copy, int segment) throws IOException {
        return ReplicaRowCursor.open(LocalCluster.NODE, segment, "c", new NoPeers(), store);
    }

    @Override
    public LogReader log(ReplicaReport copy, int segment, int incarnation) {
        return logs.get(copy.nodeId());
    }

    @Override
    public void beforeBranchReplaced(StoreSnapshot leaving, Branches branches) {
        left.add(leaving.position());
    }

    @Override
    public void onInstalled(int segment) {}

    @Override
    public void onStep(Step step) {}
}
