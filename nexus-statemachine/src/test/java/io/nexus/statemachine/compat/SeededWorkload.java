package io.nexus.statemachine.compat;

import static io.nexus.statemachine.allocator.SegmentWorkload.SEGMENT;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.model.ClusterPlan;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * A workload, and the seeds from which {@link CommandLogGenerator} writes its logs.
 *
 * <p>{@value #SEEDS} lists the seeds. Most come from mutation testing: the replay of such a seed detects a changed condition
 * in the allocator that few seeds detect. A change to a workload makes them ordinary seeds, and does not affect the released logs.
 */
record SeededWorkload(String name, int segment, ObjLongConsumer<Replica> steps) {
    private static final String SEEDS = "workload-seeds.properties";

    static final List<SeededWorkload> ALL = List.of(
            sessions("sessions", List.of()),
            sessions("suspects", List.of(SuspectEvents::new)),
            sessions("static", List.of(StaticEvents::new)),
            sessions("lost-writes", List.of(LostWriteEvents::new)),
            sessions("operator", List.of(OperatorEvents::new)),
            sessions(
                    "combined",
                    List.of(StaticEvents::new, OperatorEvents::new, SuspectEvents::new, LostWriteEvents::new)),
            new SeededWorkload(
                    "groups", SEGMENT, (replica, seed) -> new GroupWorkload(new CommandScript(replica), seed).run()),
            new SeededWorkload(
                    "liveness",
                    SEGMENT,
                    (replica, seed) -> new LivenessWorkload(new CommandScript(replica), seed).run()),
            new SeededWorkload(
                    "prefixes", SEGMENT, (replica, seed) -> new PrefixWorkload(new CommandScript(replica), seed).run()),
            new SeededWorkload("segment", SEGMENT, (replica, seed) -> new SegmentWorkload(replica, seed).runMixed()),
            new SeededWorkload(
                    "catalogue",
                    ClusterPlan.META_SEGMENT,
                    (replica, seed) -> new CatalogueWorkload(replica, seed).run()));

    /** The workloads that need feature level 4. */
    static final List<SeededWorkload> WITH_CLAIMS = List.of(
            sessions("claims", List.of(ClaimEvents::new)),
            sessions(
                    "tables",
                    List.of(
                            ClaimEvents::withTables,
                            OperatorEvents::new,
                            LostWriteEvents::new,
                            ClaimEvents::withTables)),
            sessions(
                    "combined-claims",
                    List.of(
                            ClaimEvents::new,
                            StaticEvents::new,
                            OperatorEvents::new,
                            SuspectEvents::new,
                            ClaimEvents::new,
                            LostWriteEvents::new,
                            ClaimEvents::new)));

    Stream<CommandLog> logs() {
        Properties seeds = new Properties();
        try (InputStream in = SeededWorkload.class.getResourceAsStream(SEEDS)) {
            seeds.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Stream.of(seeds.getProperty(name).split(" ")).map(seed -> log(Long.parseLong(seed)));
    }

    /** With an even seed, commands share log entries, so they also read rows that are not committed yet. */
    CommandLog log(long seed) {
        Replica replica = new Replica(segment);
        steps.accept(replica, seed);
        CommandLog log = replica.log(name + "-" + seed);
        return seed % 2 == 0 ? mergeSimultaneousEntries(log) : log;
    }

    private static CommandLog mergeSimultaneousEntries(CommandLog log) {
        Replica replica = new Replica(log.segment());
        Batch open = log.entries().get(0).decodedBatch();
        for (CommandLog.Entry entry : log.entries().subList(1, log.entries().size())) {
            Batch next = entry.decodedBatch();
            List<Envelope> both = Stream.concat(open.commands().stream(), next.commands().stream())
                    .toList();
            if (next.stampMillis() == open.stampMillis()
                    && both.stream().noneMatch(envelope -> envelope.command() instanceof Command.BeginIncarnation)) {
                open = new Batch(open.stampMillis(), both);
            } else {
                replica.apply(open);
                open = next;
            }
        }
        replica.apply(open);
        return replica.log(log.name());
    }

    private static SeededWorkload sessions(String name, List<EventSource.Factory> sources) {
        return new SeededWorkload(
                name, SEGMENT, (replica, seed) -> new SessionWorkload(new CommandScript(replica), seed).run(sources));
    }
}
