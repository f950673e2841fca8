package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.crdt.StepCodec;
import io.nexus.statemachine.audit.AllocatorAudit;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.MemorySnapshot;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import io.nexus.statemachine.storage.Rows;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A segment whose members are lost after some random commands, and the copy that another node made of its feed: steps as
 * they travel, at times all rows at once. An engine over that copy must decide what the lost one would have.
 */
final class RebuiltSegment {
    /** What is missing in the copy, or not told with it. */
    enum Flaw {
        NO_ANSWERS,
        NO_RESERVATIONS,
        NO_CLOCK,
        /** Its last step had not come. */
        ONE_STEP_BEHIND
    }

    private static final PoolEntry LAST = TestSegment.entry(TestSegment.spec("10.0.9.0/29", 32, 0), 9);

    private final SplittableRandom random;
    private final @Nullable Flaw flaw;
    private final RandomCommands commands;
    private final SegmentStore member = new InMemoryNodeStore(new NexusIndexRule()).segment(TestSegment.SEGMENT);
    private final SegmentStore copy = new InMemoryNodeStore(new NexusIndexRule()).segment(TestSegment.SEGMENT);
    private final Deque<byte[]> feed = new ArrayDeque<>();
    private final List<Envelope> proposed = new ArrayList<>();
    private final SegmentEngine lost = new SegmentEngine(TestSegment.SEGMENT);
    private final SegmentEngine rebuilt = new SegmentEngine(TestSegment.SEGMENT);
    private long clock = TestSegment.START;
    private long lastId;

    RebuiltSegment(SplittableRandom random, @Nullable Flaw flaw) {
        this.random = random;
        this.flaw = flaw;
        this.commands = new RandomCommands(random);
        lost.load(member, null);
    }

    void run() {
        decide(new Batch(clock, commands.opening().stream().map(this::fresh).toList()));
        for (int i = random.nextInt(5, 40); i > 0; i--) {
            decide(next());
            follow();
        }
        // An entry that changes no row is not in the feed, and neither is its time: the last one changes something.
        decide(new Batch(clock, List.of(fresh(new Command.OpenPool(LAST)))));
        while (feed.size() > (flaw == Flaw.ONE_STEP_BEHIND ? 1 : 0)) {
            copy.commitStep(StepCodec.decode(feed.remove()));
        }
        rebuilt.load(seen(), flaw == Flaw.NO_CLOCK ? null : copy.position());
        audit();
        for (int i = 0; i < 12; i++) {
            goOn(next());
        }
        audit();
    }

    /* --------------- before --------------- */

    private Envelope fresh(Command command) {
        return new Envelope(++lastId, command);
    }

    /** Commands, some of them again, as a router does that has no answer. */
    private Batch next() {
        clock += commands.pause();
        List<Envelope> batch = new ArrayList<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            boolean repeats = !proposed.isEmpty() && random.nextInt(5) == 0;
            int recent = Math.max(0, proposed.size() - 8);
            batch.add(repeats ? proposed.get(random.nextInt(recent, proposed.size())) : fresh(commands.next()));
        }
        proposed.addAll(batch);
        lost.due(clock, 5).forEach(command -> batch.add(fresh(command)));
        return new Batch(clock, batch);
    }

    private void decide(Batch batch) {
        Applied applied = lost.apply(batch, 1, seq(member) + 1);
        if (!applied.updates().isEmpty()) {
            Position after = commit(member, applied);
            List<RowChange> changes = applied.updates().stream()
                    .map(update -> new RowChange(update.key(), update.after()))
                    .toList();
            feed.add(StepCodec.encode(new Step(after, changes)));
        }
    }

    private static Position commit(SegmentStore store, Applied applied) {
        Position now = store.position();
        Position from = now == null ? Position.start(TestSegment.SEGMENT, 1, 9) : now;
        return store.commit(
                new Position(
                        from.stream(),
                        from.incarnation(),
                        from.nonce(),
                        from.seq() + 1,
                        1,
                        from.index() + 1,
                        applied.clockMillis(),
                        from.digest(),
                        from.live()),
                applied.updates());
    }

    private static long seq(SegmentStore store) {
        Position position = store.position();
        return position == null ? 0 : position.seq();
    }

    private void follow() {
        for (int i = random.nextInt(3); i > 0 && !feed.isEmpty(); i--) {
            copy.commitStep(StepCodec.decode(feed.remove()));
        }
        if (random.nextInt(25) == 0) {
            try (var rows = member.snapshot();
                    var install = copy.install()) {
                rows.scan(new byte[0], install::put);
                install.finish(rows.position());
                feed.clear();
            }
        }
    }

    /* --------------- after --------------- */

    private void goOn(Batch batch) {
        Applied theirs = lost.apply(batch, 1, seq(member) + 1);
        Applied ours = rebuilt.apply(batch, 1, seq(copy) + 1);
        assertThat(ours.clockMillis()).as("clock").isEqualTo(theirs.clockMillis());
        assertThat(ours.outcomes().stream().map(RebuiltSegment::text))
                .as("answers to %s", batch.commands())
                .containsExactlyElementsOf(
                        theirs.outcomes().stream().map(RebuiltSegment::text).toList());
        assertThat(ours.updates().stream().map(RebuiltSegment::text))
                .as("rows after %s", batch.commands())
                .containsExactlyElementsOf(
                        theirs.updates().stream().map(RebuiltSegment::text).toList());
        if (!theirs.updates().isEmpty()) {
            commit(member, theirs);
            commit(copy, ours);
        }
    }

    private static String text(io.nexus.statemachine.command.Outcome outcome) {
        return HexFormat.of().formatHex(OutcomeCodec.encode(outcome));
    }

    private static String text(RowUpdate update) {
        return text(update.key()) + ": " + text(update.before()) + " > " + text(update.after());
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "nothing" : HexFormat.of().formatHex(bytes);
    }

    /** What it holds in memory is what the lost one's rows say. */
    private void audit() {
        AllocatorAudit audit = new AllocatorAudit();
        MemorySnapshot next = rebuilt.memorySnapshot(0, 0);
        while (next != null) {
            audit.compare(next, member, bytes -> {});
            next = rebuilt.memorySnapshot(next.instance(), next.end());
        }
        assertThat(audit.violations()).isEmpty();
    }

    /** The copy as a flawed one shows it. */
    private Rows seen() {
        byte hidden = flaw == Flaw.NO_ANSWERS ? RowKeys.RECENT : RowKeys.RESERVATION;
        boolean hides = flaw == Flaw.NO_ANSWERS || flaw == Flaw.NO_RESERVATIONS;
        return hides ? new FlawedRows(copy, key -> RowKeys.kind(key) == hidden, hash -> false) : copy;
    }
}
