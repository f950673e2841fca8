package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.rows.NexusIndexRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects a {@link CommandSample} of each command type by replaying the logs of the releases, and a log with blocks. */
public final class CommandSamples {
    private static final int FOLLOWING_ENTRIES = 3;
    private static final int ROWS_MAX = 500;

    private final int perType;
    private final List<CommandSample> samples = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();

    private CommandSamples(int perType) {
        this.perType = perType;
    }

    /** Returns at most {@code perType} samples of each command type, for the segments and for the meta group. */
    public static List<CommandSample> collect(int perType) {
        CommandSamples collector = new CommandSamples(perType);
        ReleasedLogs.all().forEach(release -> release.logs().forEach(collector::replay));
        collector.counts.clear(); // The older commands reach other code in a pool with blocks.
        collector.replay(CommandLogGenerator.blockLog());
        return List.copyOf(collector.samples);
    }

    private void replay(CommandLog log) {
        List<Batch> batches =
                log.entries().stream().map(CommandLog.Entry::decodedBatch).toList();
        MapRows rows = new MapRows(new NexusIndexRule());
        Engine engine = CommandSample.load(log.segment(), rows, CommandSample.position(log.segment(), 1, 0, 0));
        int incarnation = 1;
        long seq = 0;
        for (int i = 0; i < batches.size(); i++) {
            long now = batches.get(i).stampMillis();
            List<Batch> following = batches.subList(i + 1, Math.min(batches.size(), i + 1 + FOLLOWING_ENTRIES));
            for (Envelope envelope : batches.get(i).commands()) {
                if (envelope.command() instanceof Command.BeginIncarnation begin) {
                    incarnation = Math.max(incarnation, begin.incarnation().number());
                }
                Applied applied = engine.apply(new Batch(now, List.of(envelope)), incarnation, seq + 1);
                if (rows.size() > ROWS_MAX) {
                    return;
                }
                if (!(applied.outcomes().get(0) instanceof Outcome.Rejected)
                        && isWanted(log.segment(), envelope.command(), applied)) {
                    samples.add(new CommandSample(
                            log.segment(),
                            rows.copy(),
                            CommandSample.position(log.segment(), incarnation, seq, applied.clockMillis()),
                            envelope,
                            following));
                }
                rows.commit(applied.updates());
                seq += applied.updates().isEmpty() ? 0 : 1;
            }
        }
    }

    /** Commands that change rows reach other code than those that do not, so each kind has its own count. */
    private boolean isWanted(int segment, Command command, Applied applied) {
        String kind = (segment == 0)
                + command.getClass().getName()
                + applied.updates().isEmpty();
        return counts.merge(kind, 1, Integer::sum) <= perType;
    }
}
