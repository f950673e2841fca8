package io.nexus.server.service.record;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.replication.records.AwaitedWrites;
import io.nexus.cluster.replication.records.RecordWrite;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Hlc;
import io.nexus.crdt.records.Revision;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes subscriber, session and device records. Reads and writes use only the local replica, so they
 * need no quorum. A write fails if the node cannot {@linkplain CallContext#confirmCredential confirm its credential}.
 * Writes replicate asynchronously, and the later of two concurrent ones wins.
 *
 * <pre>
 * Write           Completes                              Suits
 * put, delete     after the fsync                        a client's write
 * putDeferred     after an fsync shared within 10 ms     a frequent write that must not be lost
 * putBehind       at once; the fsync is within 100 ms    a frequent write that a later one repeats
 * putProvisional  at once; the fsync is after 2 seconds  a write that one of the two above usually replaces
 * </pre>
 *
 * <ul>
 *   <li>A node accepts no write before it has joined a cluster, because the write would not be replicated.
 *   <li>A node reports a record as missing only once its replica is complete. A new node would otherwise deny them all.
 *   <li>A read or a list first commits the deferred writes that it covers, so that a caller sees its own write.
 * </ul>
 *
 * <p>Thread-safe; never blocks. Futures fail with
 * {@link io.nexus.cluster.error.ProblemException}.
 *
 * <p>Records outside the caller's scope look absent, and writing them fails with PERMISSION_DENIED. The scope does not
 * apply to {@link #conflicts}.
 */
public final class RecordService {
    /** The {@code ifMatch} value that matches any version of an existing record. */
    private static final String ANY_VERSION = "*";
    /** The {@code ifMatch} value that matches only if the record does not exist. */
    public static final String NONE = "none";

    /** The length of the write queue from which {@link #putBehind} waits for the disk. */
    private static final int WRITE_BEHIND_MAX = 1_024;

    private static final long WRITE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern VERSION =
            Pattern.compile("([0-7][0-9a-f]{15})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    private final Records records;
    private final AwaitedWrites awaited;
    private final DeferredPuts deferred;
    private final UnaryOperator<View> join;
    private final Executor readers;
    private final BooleanSupplier isClusterMember;

    /**
     * Creates the service.
     *
     * @param join adds the fields that are stored elsewhere to a record that is read; it may block on disk
     * @param readers runs reads, which may block on disk
     * @param isClusterMember false until this node has joined a cluster, because a write would not be replicated before that
     */
    public RecordService(Records records, UnaryOperator<View> join, Executor readers, BooleanSupplier isClusterMember) {
        this.join = join;
        this.records = records;
        this.awaited = new AwaitedWrites(records);
        this.deferred = new DeferredPuts(records);
        this.readers = readers;
        this.isClusterMember = isClusterMember;
    }

    /**
     * Identifies one write of a record.
     *
     * @param text unique; later versions sort after earlier ones
     */
    public record Version(String text, String nodeId, long updatedMillis) {
        static Version of(Revision revision) {
            return of(revision.hlc(), revision.dot());
        }

        static Version of(long hlc, Dot dot) {
            String node = dot.origin().node().toString();
            return new Version(HexFormat.of().toHexDigits(hlc) + "-" + node, node, Hlc.millis(hlc));
        }
    }

    /**
     * One record. The field values have the types that {@link RecordField.Type} describes.
     *
     * @param isJoined some fields are newer than the stored ones of this version
     */
    public record View(RecordKind kind, String id, Map<String, Object> fields, Version version, boolean isJoined) {}

    /**
     * The result of reading a record from the local replica.
     *
     * @param view null if the record does not exist; see {@link #existing}
     * @param answeredBy the id of this node
     */
    public record Read(RecordKind kind, String id, @Nullable View view, ReadPosition asOf, String answeredBy) {
        /** Returns the record, or throws {@link io.nexus.cluster.error.ProblemException} if it does not exist. */
        public View existing() {
            if (view == null) {
                throw missing(kind, id, asOf).exception();
            }
            return view;
        }

        /** Returns the error that reports the record as missing. */
        public Problem notFound() {
            return missing(kind, id, asOf);
        }
    }

    /**
     * The result of a write.
     *
     * @param created false if an existing record was replaced
     */
    public record Put(View view, boolean created) {}

    /**
     * One page of a listing.
     *
     * @param more true if further records follow
     * @param answeredBy the id of this node
     */
    public record Page(List<View> views, boolean more, ReadPosition asOf, String answeredBy) {}

    /**
     * A write that lost against a concurrent one.
     *
     * @param lostJson null if the losing write was a deletion
     */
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
     * @param ifMatch the expected version, {@code *} or {@link #NONE}; empty for an unconditional write
     */
    public CompletableFuture<Put> put(
            RecordKind kind, String id, Map<String, Object> rawFields, String ifMatch, CallContext context) {
        return guarded(() -> {
            String key = kind.key(RecordValidator.id(id));
            requireCluster();
            Map<String, Object> fields = RecordValidator.fields(kind, rawFields);
            byte[] value = RecordValidator.encoded(fields);
            String storedId = Objects.requireNonNull(kind.id(key));
            return write(context, new RecordWrite(key, before -> {
                        scoped(context).requireWritable(kind, id, before, fields);
                        requireVersion(kind, id, before, ifMatch);
                        return value;
                    }))
                    .thenApply(written -> new Put(
                            new View(kind, storedId, fields, Version.of(written.revision()), false),
                            written.created()));
        });
    }

    /**
     * Writes a whole record in a commit that it shares with the other writes of the next few milliseconds. The future
     * completes when the write is durable. Only for an unlimited scope.
     */
    public CompletableFuture<Version> putDeferred(
            RecordKind kind, String id, Map<String, Object> rawFields, CallContext context) {
        return guarded(() -> withDeadline(
                        context, defer(kind, id, rawFields, DeferredPuts.Delay.SHORT, newer -> false, context))
                .thenApply(written -> Version.of(written.revision())));
    }

    /**
     * Like {@link #putDeferred}, but completes before the write is durable, unless the disk has fallen behind. A crash may
     * lose the write. Reads through this service include it at once.
     *
     * @param yieldsTo tests the fields of a write that has overtaken this one; if true, this one is dropped
     */
    public CompletableFuture<?> putBehind(
            RecordKind kind,
            String id,
            Map<String, Object> rawFields,
            Predicate<Map<String, Object>> yieldsTo,
            CallContext context) {
        return guarded(
                () -> awaitIfBehind(defer(kind, id, rawFields, DeferredPuts.Delay.LONG, yieldsTo, context), context));
    }

    /** Like {@link #putBehind}, but the write never reaches the disk if another deferred one replaces it within two seconds. */
    public CompletableFuture<?> putProvisional(
            RecordKind kind,
            String id,
            Map<String, Object> rawFields,
            Predicate<Map<String, Object>> yieldsTo,
            CallContext context) {
        return guarded(() ->
                awaitIfBehind(defer(kind, id, rawFields, DeferredPuts.Delay.PROVISIONAL, yieldsTo, context), context));
    }

    private CompletableFuture<Records.Written> awaitIfBehind(
            CompletableFuture<Records.Written> committed, CallContext context) {
        return committed.isDone() || records.queueLength() >= WRITE_BEHIND_MAX
                ? withDeadline(context, committed)
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Records.Written> defer(
            RecordKind kind,
            String id,
            Map<String, Object> rawFields,
            DeferredPuts.Delay delay,
            Predicate<Map<String, Object>> yieldsTo,
            CallContext context) {
        requireUnlimited(context);
        String key = kind.key(RecordValidator.id(id));
        requireCluster();
        Map<String, Object> fields = RecordValidator.fields(kind, rawFields);
        return context.confirmCredential().thenCompose(confirmed -> deferred.put(key, fields, delay, yieldsTo));
    }

    /**
     * The fields of a record as they were last written.
     *
     * @param updatedMillis the time of the record's version, or the present time if that write is not committed yet
     */
    public record Stored(Map<String, Object> fields, long updatedMillis) {}

    /** Returns only the fields of {@link #stored}. */
    public CompletableFuture<Optional<Map<String, Object>>> fields(RecordKind kind, String id, CallContext context) {
        return stored(kind, id, context).thenApply(found -> found.map(Stored::fields));
    }

    /**
     * Returns a record, or nothing if this node does not have it. Unlike {@link #get}, it neither commits a deferred write nor adds
     * fields that are stored elsewhere. Only for an unlimited scope.
     */
    public CompletableFuture<Optional<Stored>> stored(RecordKind kind, String id, CallContext context) {
        return guarded(() -> {
            requireUnlimited(context);
            Map<String, Object> uncommitted = deferred.fields(kind.key(RecordValidator.id(id)));
            return uncommitted != null
                    ? CompletableFuture.completedFuture(Optional.of(new Stored(uncommitted, records.now())))
                    : readAsync(() -> Optional.ofNullable(scoped(context).get(kind, id))
                            .map(found -> new Stored(
                                    RecordValues.decode(Objects.requireNonNull(found.value())),
                                    Hlc.millis(found.hlc()))));
        });
    }

    private ScopedRecords scoped(CallContext context) {
        return new ScopedRecords(records, context.scope());
    }

    private static void requireUnlimited(CallContext context) {
        if (!context.scope().isUnlimited()) {
            throw new IllegalStateException("Deferred writes do not check a caller's scope.");
        }
    }

    /** Deletes a record. Fails with NO_SUCH_RECORD if the local replica does not have it. */
    public CompletableFuture<Version> delete(RecordKind kind, String id, String ifMatch, CallContext context) {
        return guarded(() -> {
            String key = kind.key(RecordValidator.id(id));
            requireCluster();
            return write(context, new RecordWrite(key, before -> {
                        scoped(context).requireWritable(kind, id, before, null);
                        if (before == null && ifMatch.isEmpty()) {
                            records.freshness().requireComplete();
                            throw missing(kind, id, ReadPosition.of(records)).exception();
                        }
                        requireVersion(kind, id, before, ifMatch);
                        return null;
                    }))
                    .thenApply(written -> Version.of(written.revision()));
        });
    }

    /** Like {@link #putDeferred}, but fails with VERSION_MISMATCH if the record has changed since the caller read it. */
    public CompletableFuture<Version> replaceDeferred(View read, Map<String, Object> rawFields, CallContext context) {
        return guarded(() -> {
            byte[] value = RecordValidator.encoded(RecordValidator.fields(read.kind(), rawFields));
            return writeIfMatch(
                    read.kind(), read.id(), value, read.version().text(), DeferredPuts.Delay.SHORT, context);
        });
    }

    /** Deletes one version of a record, in a commit that starts within 100 ms. Only for an unlimited scope. */
    public CompletableFuture<Version> deleteDeferred(RecordKind kind, String id, String version, CallContext context) {
        return guarded(() -> writeIfMatch(kind, id, null, version, DeferredPuts.Delay.LONG, context));
    }

    private CompletableFuture<Version> writeIfMatch(
            RecordKind kind,
            String id,
            byte @Nullable [] value,
            String version,
            DeferredPuts.Delay delay,
            CallContext context) {
        requireUnlimited(context);
        requireCluster();
        RecordWrite write = new RecordWrite(kind.key(RecordValidator.id(id)), before -> {
            requireVersion(kind, id, before, version);
            return value;
        });
        return context.confirmCredential()
                .thenCompose(confirmed -> withDeadline(context, records.writeWithin(write, delay.duration)))
                .thenApply(written -> Version.of(written.revision()));
    }

    /** Reads a record. Fails with NO_SUCH_RECORD if the local replica does not have it. */
    public CompletableFuture<View> get(RecordKind kind, String id, CallContext context) {
        return read(kind, id, context).thenApply(Read::existing);
    }

    /** Reads a record. Fails with NODE_STARTING if it is missing and the local replica is still incomplete. */
    public CompletableFuture<Read> read(RecordKind kind, String id, CallContext context) {
        return readAfter(deferred.commit(kind.key(id)), () -> {
            ReadPosition asOf = ReadPosition.of(records);
            Revision found = scoped(context).get(kind, RecordValidator.id(id));
            if (found == null) {
                requireCompleteReplica();
            }
            return new Read(kind, id, found == null ? null : join.apply(view(kind, found)), asOf, records.nodeId());
        });
    }

    /**
     * Reads a record after waiting briefly for a given write. Fails with STALE_READ if neither that write nor a later
     * one arrives in time.
     *
     * @param atLeast the version of the write; empty for none
     */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    public CompletableFuture<Read> read(RecordKind kind, String id, String atLeast, CallContext context) {
        if (atLeast.isEmpty()) {
            return read(kind, id, context);
        }
        return readAsync(() -> awaited.await(parseWrite(kind, id, atLeast), WRITE_WAIT_NANOS))
                .thenCompose(Function.identity())
                .thenCompose(hasArrived -> {
                    if (!hasArrived) {
                        throw Problem.retry(
                                        Reason.STALE_READ,
                                        Duration.ofSeconds(1),
                                        "This node has not received version %s of %s %s yet. Try again, or use another node.",
                                        atLeast,
                                        kind.displayName(),
                                        id)
                                .exception();
                    }
                    return read(kind, id, context);
                });
    }

    private static AwaitedWrites.Write parseWrite(RecordKind kind, String id, String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            throw Problem.field("at_least", "The value must be a record version from an earlier response.")
                    .exception();
        }
        long hlc = Long.parseUnsignedLong(parts.group(1), 16);
        return new AwaitedWrites.Write(
                kind.key(RecordValidator.id(id)), hlc, UUID.fromString(parts.group(2)), kind == RecordKind.SESSION);
    }

    /**
     * Lists records in id order. Fails with NODE_STARTING while the local replica is incomplete.
     *
     * @param prefix an id prefix; empty for all records
     * @param after the id after which the page starts; empty for the first page
     * @param limit 0 for the default
     */
    public CompletableFuture<Page> list(RecordKind kind, String prefix, String after, long limit, CallContext context) {
        return readAfter(deferred.commitAll(kind.key(prefix)), () -> {
            int max = RecordValidator.limit(limit);
            requireCompleteReplica();
            ReadPosition asOf = ReadPosition.of(records);
            List<Revision> found = scoped(context).list(kind, prefix, after, max + 1);
            List<View> views = found.stream()
                    .limit(max)
                    .map(revision -> join.apply(view(kind, revision)))
                    .toList();
            return new Page(views, found.size() > max, asOf, records.nodeId());
        });
    }

    /**
     * Lists writes that lost against concurrent ones.
     *
     * @param limit 0 for the default
     */
    public CompletableFuture<List<Overwritten>> conflicts(long limit) {
        return readAsync(() -> records.conflicts(RecordValidator.limit(limit)).stream()
                .map(RecordService::overwritten)
                .toList());
    }

    private CompletableFuture<Records.Written> write(CallContext context, RecordWrite write) {
        return context.confirmCredential().thenCompose(confirmed -> withDeadline(context, records.write(write)));
    }

    /** A write that times out may still reach the disk, so its outcome is unknown. */
    private static CompletableFuture<Records.Written> withDeadline(
            CallContext context, CompletableFuture<Records.Written> write) {
        return write.orTimeout(Math.max(1, context.deadlineNanos() - System.nanoTime()), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                        thrown instanceof TimeoutException
                                ? Problem.of(
                                                Reason.OUTCOME_UNKNOWN,
                                                "This node's disk did not confirm the write in time. Read the record to see whether it was"
                                                        + " applied.")
                                        .exception()
                                : thrown));
    }

    private void requireCluster() {
        if (!isClusterMember.getAsBoolean()) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            Duration.ofSeconds(1),
                            "This node has not joined a cluster yet. Run `nexus status` for details.")
                    .exception();
        }
    }

    /** Throws unless the local replica is complete. Call this before reporting that a record does not exist. */
    private void requireCompleteReplica() {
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
        throw new IllegalStateException("The key belongs to no record kind: " + key);
    }

    /** Converts a revision, which must not be a tombstone, to the form that callers see. */
    public static View view(Revision revision) {
        return view(kindOf(revision.key()), revision);
    }

    private static View view(RecordKind kind, Revision revision) {
        String id = Objects.requireNonNull(kind.id(revision.key()));
        byte[] value = Objects.requireNonNull(revision.value());
        return new View(kind, id, RecordValues.decode(value), Version.of(revision), false);
    }

    private void requireVersion(RecordKind kind, String id, @Nullable Revision before, String ifMatch) {
        String version = before == null ? NONE : Version.of(before).text();
        boolean any = ifMatch.equals(ANY_VERSION) && before != null;
        if (before == null && !ifMatch.isEmpty()) {
            records.freshness().requireComplete();
        }
        if (!ifMatch.isEmpty() && !any && !ifMatch.equals(version)) {
            throw Problem.of(
                            Reason.VERSION_MISMATCH,
                            "The %s record %s has %s on this node, which does not match the expected version. Read it again.",
                            kind.displayName(),
                            id,
                            before == null ? "no version" : "version " + version)
                    .exception();
        }
    }

    private static Problem missing(RecordKind kind, String id, ReadPosition asOf) {
        long staleness = asOf.stalenessMillis();
        return Problem.of(
                Reason.NO_SUCH_RECORD,
                "This node has no %s record %s. Its replica is %s (%s).",
                kind.displayName(),
                id,
                staleness < 0 ? "of unknown age" : "at most " + staleness + " ms old",
                asOf.position());
    }

    private <T> CompletableFuture<T> readAfter(CompletableFuture<?> commit, Supplier<T> read) {
        return commit.thenCompose(done -> readAsync(read));
    }

    private <T> CompletableFuture<T> readAsync(Supplier<T> read) {
        return guarded(() -> CompletableFuture.supplyAsync(read, readers));
    }
}
