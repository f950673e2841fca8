package io.nexus.statemachine.compat;

import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.engine.Applied;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.engine.MapRows;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.NexusIndexRule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects a {@link CommandSample} of each command type by replaying the logs of the releases. */
public final class CommandSamples {
    private static final Path FIXTURES = Path.of("../nexus-cli/src/test/fixtures");
    private static final int FOLLOWING_ENTRIES = 3;
    private static final int ROWS_MAX = 500;
    private static final Bng BNG = new Bng("bng-1", "192.0.2.1", "", "");
    private static final AccessLine LINE = new AccessLine(1, 0, 0, 0, 2, 0);

    private final int perType;
    private final List<CommandSample> samples = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();

    private CommandSamples(int perType) {
        this.perType = perType;
    }

    /** Returns at most {@code perType} samples of each command type, for the segments and for the meta group. */
    public static List<CommandSample> collect(int perType) {
        CommandSamples collector = new CommandSamples(perType);
        try (Stream<Path> releases = Files.list(FIXTURES)) {
            for (Path release : releases.filter(Files::isDirectory).sorted().toList()) {
                CommandLog.read(release.resolve(CommandLogGenerator.FILE)).forEach(collector::replay);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(collector.samples);
    }

    private void replay(CommandLog log) {
        List<Batch> batches = log.entries().stream()
                .map(entry -> BatchCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(entry.batch()))))
                .toList();
        MapRows rows = new MapRows(new NexusIndexRule());
        Engine engine = CommandSample.load(log.segment(), rows, CommandSample.position(log.segment(), 1, 0, 0));
        int incarnation = 1;
        long seq = 0;
        for (int i = 0; i < batches.size(); i++) {
            long now = batches.get(i).stampMillis();
            List<Batch> following = batches.subList(i + 1, Math.min(batches.size(), i + 1 + FOLLOWING_ENTRIES));
            for (Envelope envelope : withLevelOneCommands(batches.get(i), log.segment())) {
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

    /** No release has the commands of feature level 1, so some allocations are replaced with a RADIUS session. */
    private static List<Envelope> withLevelOneCommands(Batch batch, int segment) {
        List<Envelope> envelopes = new ArrayList<>();
        for (Envelope envelope : batch.commands()) {
            long id = envelope.commandId();
            if (envelope.command() instanceof Command.Allocate allocate && id % 4 == 0) {
                for (Command command : session(allocate, id, batch.stampMillis())) {
                    envelopes.add(new Envelope(id++, command));
                }
            } else if (id % 8 == 1 && segment != 0) {
                envelopes.add(new Envelope(id, new DedupCommand.Retry(envelope.command(), 1)));
            } else if (envelope.command() instanceof Command.Reserve
                    || envelope.command() instanceof Command.UpdatePool) {
                envelopes.add(id % 2 == 0 ? new Envelope(id, new DedupCommand.Once(envelope.command(), 7)) : envelope);
                envelopes.add(new Envelope(~id, new DedupCommand.Once(new DedupCommand.Pin(List.of(1L, 2L)), 7)));
            } else {
                envelopes.add(envelope);
            }
        }
        return envelopes;
    }

    private static List<Command> session(Command.Allocate allocate, long attempt, long nowMillis) {
        int pool = allocate.instance();
        String subscriber = allocate.owner().subscriber();
        LeaseUsage.Binding binding = new LeaseUsage.Binding(LINE, 2, true, 3, 4);
        Set<SessionReport.Flag> flags = attempt % 8 == 0 ? Set.of() : Set.of(SessionReport.Flag.STOP);
        SessionReport report =
                new SessionReport(flags, subscriber, BNG, LINE, allocate.attachment(), "s1", "", 5, 2, nowMillis, 8);
        return List.of(
                new SessionCommand.Login(allocate, new LoginAttempt(binding, BNG, "s1", 5, attempt, 600, false)),
                new SessionCommand.FindBngs(pool, BNG),
                attempt % 3 == 0
                        ? new SessionCommand.RollBackLogin(pool, subscriber, attempt)
                        : new SessionCommand.Report(pool, report, List.of(), -1, false, false, 600),
                new SessionCommand.EndBngSessions(pool, BNG, false, nowMillis + 1, 0));
    }
}
