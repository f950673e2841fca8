package io.nexus.cli.apply;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.Remedy;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What it takes to make the cluster match the files. The planners fill it, and {@link #apply} makes the changes. */
public final class Plan {
    /** A change that needs care, with the commands that make it. One of these keeps the whole plan from being applied. */
    record Obstacle(Subject subject, String position, String reason, List<String> commands) {}

    /**
     * The options of a run.
     *
     * @param prunes true to remove the reservations that the files manage and lack
     * @param acceptsRisk true to add pools and addresses even though a restore may have lost their leases, and to remove most
     *     reservations of a pool
     */
    public record Options(boolean prunes, boolean acceptsRisk) {}

    final Options options;
    final List<Change> changes = new ArrayList<>();
    final List<Obstacle> obstacles = new ArrayList<>();
    final List<Subject> notInFile = new ArrayList<>();
    /** The reservations that count as differences but stay, because the run does not prune. */
    final List<Subject> toPrune = new ArrayList<>();

    final ReservationMarks marks = new ReservationMarks();
    final List<String> warnings = new ArrayList<>();
    /** The objects that are written after the others of their kind, because they depend on one of those. */
    final Set<Subject> deferred = new HashSet<>();

    final Set<Change> applied = ConcurrentHashMap.newKeySet();
    int unchanged;

    private Plan(Options options) {
        this.options = options;
    }

    /**
     * Compares the files with the current state of the leaders. Blocks, and changes nothing.
     *
     * @throws CommandException with one line for each error in the files
     */
    public static Plan of(DesiredConfig desired, NexusClient client, Options options) {
        RunningConfig running = new RunningConfig(client, ReadAt.OWNER.consistency(), positions -> {});
        desired.checkAgainst(running);
        Plan plan = new Plan(options);
        new PoolPlanner(plan, desired, running, options.acceptsRisk()).plan();
        new ReservationPlanner(plan, desired, running).plan();
        new GroupAndIspPlanner(plan, desired, running).plan();
        desired.files.requireNoErrors();
        new ConfigurationPlanner(plan, desired, running).plan();
        return plan;
    }

    void add(Change change) {
        if (change.differences().isEmpty()) {
            unchanged++;
        } else {
            changes.add(change);
        }
    }

    void stopAt(Subject subject, String position, String reason, Remedy... commands) {
        obstacles.add(new Obstacle(
                subject, position, reason, Stream.of(commands).map(Remedy::text).toList()));
    }

    void listMissing(ObjectKind kind, Set<String> runningIds, Set<String> fileIds) {
        runningIds.stream().filter(id -> !fileIds.contains(id)).forEach(id -> notInFile.add(Subject.of(kind, id)));
    }

    public boolean hasDifferences() {
        return !changes.isEmpty() || !toPrune.isEmpty();
    }

    public boolean hasObstacles() {
        return !obstacles.isEmpty();
    }

    /**
     * Makes the changes kind by kind. Reservations precede groups and ISPs, so that no login reaches a new pool before its addresses are
     * reserved. Removals precede creations, because an address or a claimant may pass from one reservation to another. Each update names
     * the revision that the plan has read, so it cannot undo what somebody has changed since. Blocks.
     *
     * @throws CommandException at the first failure; the changes made until then stay
     */
    public void apply(NexusClient client) {
        for (ObjectKind kind : ObjectKind.values()) {
            changes.stream()
                    .filter(change -> change.subject().kind() == kind)
                    .collect(Collectors.groupingBy(this::phase, TreeMap::new, Collectors.toList()))
                    .values()
                    .forEach(phase -> ParallelCalls.all(phase, change -> write(change, client)));
        }
        marks.write(client);
    }

    private CompletableFuture<Boolean> write(Change change, NexusClient client) {
        return change.write().apply(client).handle((stored, thrown) -> {
            if (thrown != null) {
                throw failure(change, thrown instanceof CompletionException ? thrown.getCause() : thrown);
            }
            if (change.action() != Action.REMOVE) {
                requireStored(change, stored);
            } else if (stored instanceof ReserveResponse removal && !removal.getChanged()) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        prefix(change, "id") + "Somebody else has just reserved or removed it.\nRun the command again."
                                + " It continues with the differences that remain.");
            }
            return applied.add(change);
        });
    }

    /** Orders the changes of one kind: the removals come first, and the deferred changes last. */
    private int phase(Change change) {
        return change.action() == Action.REMOVE ? 0 : deferred.contains(change.subject()) ? 2 : 1;
    }

    /** The cluster keeps a RADIUS attribute that a limited credential may not remove, and an older node ignores a new field. */
    private static void requireStored(Change change, Message stored) {
        Map<String, Object> values = change.subject().kind().values(stored);
        for (Difference difference : change.differences()) {
            Object value = values.get(difference.field());
            if (value != null
                    && !Objects.equals(
                            value instanceof Map<?, ?> entries ? entries.get(difference.key()) : value,
                            difference.after())) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        prefix(change, difference.field()) + "The cluster did not change " + difference.name()
                                + ", because this credential may not or the node runs an older version."
                                + " Put the value of `nexus export --format config` into the file.");
            }
        }
    }

    private static RuntimeException failure(Change change, @Nullable Throwable cause) {
        if (!(cause instanceof NexusClientException refusal)) {
            return new CompletionException(cause);
        }
        boolean isOutdated = refusal.reason().equals(Reason.VERSION_MISMATCH.name());
        String problem = isOutdated
                ? "Somebody else has just changed it."
                : refusal.getMessage() + (refusal.reason().isEmpty() ? "" : " [" + refusal.reason() + "]");
        ExitCode code = ExitCode.of(refusal);
        String advice = isOutdated || code == ExitCode.UNAVAILABLE || code == ExitCode.UNKNOWN
                ? "Run the command again."
                : "Remove the cause, and run the command again.";
        return new CommandException(
                code,
                prefix(change, refusal.field()) + problem + "\n" + advice
                        + " It continues with the differences that remain.",
                refusal);
    }

    private static String prefix(Change change, String field) {
        return change.source().position(field) + " " + change.subject().text() + ": ";
    }
}
