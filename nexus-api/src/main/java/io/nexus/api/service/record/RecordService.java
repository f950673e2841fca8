package io.nexus.api.service.record;

import static io.nexus.api.common.concurrent.Futures.guarded;

import io.nexus.api.error.Problem;
import io.nexus.api.replication.records.AwaitedWrites;
import io.nexus.api.replication.records.RecordWrite;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.Revision;
import io.nexus.statemachine.model.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Subscriber configurations, sessions and devices: answered and written by this node alone, whatever the others do.
 * Thread-safe, never blocks; futures fail with {@link io.nexus.api.error.ProblemException}.
 */
public final class RecordService {
    /** As a version to match: whatever it is, but the record must exist. */
    private static final String ANY = "*";
    /** Only if there is no such record. */
    public static final String NONE = "none";

    private static final long AWAITED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern VERSION =
            Pattern.compile("([0-7][0-9a-f]{15})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    private final Records records;
    private final AwaitedWrites awaited;
    private final Executor readers;
    private final BooleanSupplier serves;

    /**
     * @param readers may block on disk
     * @param serves false while this node belongs to no cluster: nobody would ever hear of what is written
     */
    public RecordService(Records records, Executor readers, BooleanSupplier serves) {
        this.records = records;
        this.awaited = new AwaitedWrites(records);
        this.readers = readers;
        this.serves = serves;
    }

    /**
     * Which write of a record it is.
     *
     * @param text unique, and later ones sort after earlier ones
     */
    public record Version(String text, String nodeId, long updatedMillis) {
        static Version of(Revision revision) {
            return of(revision.hlc(), revision.dot());
        }

        static Version of(long hlc, Dot dot) {
            String node = dot.origin().node().toString();
            return new Version(String.format(Locale.ROOT, "%016x-%s", hlc, node), node, Hlc.millis(hlc));
        }
    }

    /** One record. The values are of the types that {@link RecordField.Type} names. */
    public record View(RecordKind kind, String id, Map<String, Object> fields, Version version) {}

    /**
     * What this node knows of a record.
     *
     * @param view null: no such record, see {@link #existing}
     * @param answeredBy node id
     */
    public record Read(RecordKind kind, String id, @Nullable View view, ReadPosition asOf, String answeredBy) {
        /** Throws {@link io.nexus.api.error.ProblemException} if there is none. */
        public View existing() {
            if (view == null) {
                throw missing(kind, id, asOf).exception();
            }
            return view;
        }

        /** Why there is no view. */
        public Problem absence() {
            return missing(kind, id, asOf);
        }
    }

    /** @param created false: it existed, and was replaced */
    public record Put(View view, boolean created) {}

    /**
     * @param more there are records after these
     * @param answeredBy node id
     */
    public record Page(List<View> views, boolean more, ReadPosition asOf, String answeredBy) {}

    /** @param lostJson null if the write that lost was a deletion */
    public record Overwritten(
            RecordKind kind,
            String id,
            long detectedMillis,
            Version kept,
            Version lost,
            @Nullable String lostJson) {}

    /**
     * Writes a whole record.
     *
     * @param ifMatch only over this version, or over {@link #NONE}; empty: whatever is there
     */
    public CompletableFuture<Put> put(
            RecordKind kind, String id, Map<String, Object> given, String ifMatch, long deadlineNanos) {
        return guarded(() -> {
            String key = kind.key(RecordValidator.id(id));
            requireCluster();
            Map<String, Object> fields = RecordValidator.fields(kind, given);
            byte[] value = RecordValidator.encoded(fields);
            String keptId = Objects.requireNonNull(kind.id(key));
            return write(deadlineNanos, new RecordWrite(key, before -> {
                        match(kind, id, before, ifMatch);
                        return value;
                    }))
                    .thenApply(written ->
                            new Put(new View(kind, keptId, fields, Version.of(written.revision())), written.created()));
        });
    }

    /** Fails with NO_SUCH_RECORD if it does not exist here. */
    public CompletableFuture<Version> delete(RecordKind kind, String id, String ifMatch, long deadlineNanos) {
        return guarded(() -> {
            String key = kind.key(RecordValidator.id(id));
            requireCluster();
            return write(deadlineNanos, new RecordWrite(key, before -> {
                        if (before == null && ifMatch.isEmpty()) {
                            records.freshness().requireComplete();
                            throw missing(kind, id, ReadPosition.of(records)).exception();
                        }
                        match(kind, id, before, ifMatch);
                        return null;
                    }))
                    .thenApply(written -> Version.of(written.revision()));
        });
    }

    /** Fails with NO_SUCH_RECORD if it does not exist here. */
    public CompletableFuture<View> get(RecordKind kind, String id) {
        return read(kind, id).thenApply(Read::existing);
    }

    /** Fails with NODE_STARTING if it is not here, and may be on its way. */
    public CompletableFuture<Read> read(RecordKind kind, String id) {
        return reading(() -> {
            ReadPosition asOf = ReadPosition.of(records);
            Revision found = records.get(kind.key(RecordValidator.id(id)));
            if (found == null) {
                requireAll();
            }
            return new Read(kind, id, found == null ? null : view(kind, found), asOf, records.nodeId());
        });
    }

    /**
     * The same, for a caller who knows of a write: it is waited for a moment. Fails with STALE_READ if neither it nor a later
     * one has come here by then.
     *
     * @param atLeast version of the write; empty: none
     */
    public CompletableFuture<Read> read(RecordKind kind, String id, String atLeast) {
        if (atLeast.isEmpty()) {
            return read(kind, id);
        }
        return reading(() -> awaited.await(write(kind, id, atLeast), AWAITED_NANOS))
                .thenCompose(Function.identity())
                .thenCompose(isHere -> {
                    if (!isHere) {
                        throw Problem.retry(
                                        Reason.STALE_READ,
                                        Duration.ofSeconds(1),
                                        "this node has not heard of version %s of %s %s yet: try again, or ask another node",
                                        atLeast,
                                        kind.word(),
                                        id)
                                .exception();
                    }
                    return read(kind, id);
                });
    }

    private static AwaitedWrites.Write write(RecordKind kind, String id, String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            throw Problem.field("at_least", "must be the version of a record, as it was answered")
                    .exception();
        }
        long hlc = Long.parseUnsignedLong(parts.group(1), 16);
        return new AwaitedWrites.Write(kind.key(RecordValidator.id(id)), hlc, UUID.fromString(parts.group(2)));
    }

    /**
     * Records in the order of their ids. Fails with NODE_STARTING while some may be on their way to this node.
     *
     * @param prefix of the ids; empty: all
     * @param after only ids after this one; empty: from the first
     * @param limit 0: the default
     */
    public CompletableFuture<Page> list(RecordKind kind, String prefix, String after, long limit) {
        return reading(() -> {
            int max = RecordValidator.limit(limit);
            String from = after.isEmpty() ? "" : kind.key(after);
            requireAll();
            ReadPosition asOf = ReadPosition.of(records);
            List<Revision> found = records.list(kind.key(prefix), from, max + 1);
            List<View> views = found.stream()
                    .limit(max)
                    .map(revision -> view(kind, revision))
                    .toList();
            return new Page(views, found.size() > max, asOf, records.nodeId());
        });
    }

    /** @param limit 0: the default */
    public CompletableFuture<List<Overwritten>> conflicts(long limit) {
        return reading(() -> records.conflicts(RecordValidator.limit(limit)).stream()
                .map(RecordService::overwritten)
                .toList());
    }

    /** A disk that does not answer in time may still have the write. */
    private CompletableFuture<Records.Written> write(long deadlineNanos, RecordWrite write) {
        return records.write(write)
                .orTimeout(Math.max(1, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                        thrown instanceof TimeoutException
                                ? Problem.of(
                                                Reason.OUTCOME_UNKNOWN,
                                                "this node's disk has not confirmed it in time: read the record")
                                        .exception()
                                : thrown));
    }

    private void requireCluster() {
        if (!serves.getAsBoolean()) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            Duration.ofSeconds(1),
                            "this node is not in a cluster yet; why, says: nexus status")
                    .exception();
        }
    }

    /** Before anything is said not to exist. */
    private void requireAll() {
        requireCluster();
        records.freshness().requireComplete();
    }

    private static Overwritten overwritten(Conflict conflict) {
        Revision loser = conflict.loser();
        RecordKind kind = kindOf(loser.key());
        byte[] value = loser.value();
        return new Overwritten(
                kind,
                Objects.requireNonNull(kind.id(loser.key())),
                conflict.detectedMillis(),
                Version.of(conflict.winnerHlc(), conflict.winner()),
                Version.of(loser),
                value == null ? null : new String(value, StandardCharsets.UTF_8));
    }

    private static RecordKind kindOf(String key) {
        for (RecordKind kind : RecordKind.values()) {
            if (kind.id(key) != null) {
                return kind;
            }
        }
        throw new IllegalStateException("no kind of record has the key " + key);
    }

    /** A revision that is no tombstone, as callers see it. */
    public static View view(Revision revision) {
        return view(kindOf(revision.key()), revision);
    }

    private static View view(RecordKind kind, Revision revision) {
        String id = Objects.requireNonNull(kind.id(revision.key()));
        byte[] value = Objects.requireNonNull(revision.value());
        return new View(kind, id, RecordValues.decode(value), Version.of(revision));
    }

    private void match(RecordKind kind, String id, @Nullable Revision before, String ifMatch) {
        String version = before == null ? NONE : Version.of(before).text();
        boolean any = ifMatch.equals(ANY) && before != null;
        if (before == null && !ifMatch.isEmpty()) {
            records.freshness().requireComplete();
        }
        if (!ifMatch.isEmpty() && !any && !ifMatch.equals(version)) {
            throw Problem.of(
                            Reason.VERSION_MISMATCH,
                            "%s %s has %s on this node, not the version given: read it again",
                            kind.word(),
                            id,
                            before == null ? "no version" : "version " + version)
                    .exception();
        }
    }

    private static Problem missing(RecordKind kind, String id, ReadPosition asOf) {
        long staleness = asOf.stalenessMillis();
        return Problem.of(
                Reason.NO_SUCH_RECORD,
                "this node knows no %s %s; what it knows is %s (%s)",
                kind.word(),
                id,
                staleness < 0 ? "of unknown age" : "at most " + staleness + " ms old",
                asOf.position());
    }

    private <T> CompletableFuture<T> reading(Supplier<T> read) {
        return guarded(() -> CompletableFuture.supplyAsync(read, readers));
    }
}
