package io.nexus.server.admin.backup;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.RestoreCatalogueRequest;
import io.nexus.api.v1.RestoreCatalogueResponse;
import io.nexus.api.v1.RestoreConflict;
import io.nexus.api.v1.RestorePoolRequest;
import io.nexus.api.v1.RestorePoolResponse;
import io.nexus.api.v1.RestoreRecordsRequest;
import io.nexus.api.v1.RestoreRecordsResponse;
import io.nexus.api.v1.RestoreRowsRequest;
import io.nexus.api.v1.RestoreRowsResponse;
import io.nexus.api.v1.RestoreServiceGrpc;
import io.nexus.api.v1.RestoreStage;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.rows.CountersRow;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code nexus.v1.RestoreService}: decodes each request and passes it to a restorer. It never blocks, and
 * each call times out after {@value #TIMEOUT_SECONDS} seconds.
 */
public final class RestoreEndpoint extends RestoreServiceGrpc.RestoreServiceImplBase {
    private static final int MAX_ROWS_PER_REQUEST = 500;
    private static final int TIMEOUT_SECONDS = 20;
    private static final CountersRow NO_COUNTERS = new CountersRow(0, 0, 0, 0, 0);

    private final PoolRestorer pools;
    private final CatalogueRestorer catalogue;
    private final RecordRestorer records;
    private final LongFunction<CallContext> contexts;

    /** @param contexts creates the context of the current thread's call, with the given deadline */
    public RestoreEndpoint(
            PoolRestorer pools,
            CatalogueRestorer catalogue,
            RecordRestorer records,
            LongFunction<CallContext> contexts) {
        this.pools = pools;
        this.catalogue = catalogue;
        this.records = records;
        this.contexts = contexts;
    }

    @Override
    public void restorePool(RestorePoolRequest request, StreamObserver<RestorePoolResponse> observer) {
        respond(
                observer,
                () -> pools.restorePool(
                        new PoolRestorer.BackupPool(
                                request.getOrigin(),
                                request.getBackup(),
                                pool(request.getPool()),
                                request.getCounters().isEmpty()
                                        ? NO_COUNTERS
                                        : decodeField("counters", request.getCounters(), CountersRow::decode),
                                historyFrom(request.getHistoryFromMs()),
                                request.getEnded(),
                                request.getWaitSeconds(),
                                earlierLosses(request.getEarlierLosses()),
                                request.getLostSinceMs()),
                        request.getMustBeNew()
                                ? request.getRepeated()
                                        ? PoolRestorer.Precondition.NEW_OR_RETRIED
                                        : PoolRestorer.Precondition.NEW
                                : PoolRestorer.Precondition.NONE,
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context()),
                RestoreEndpoint::response);
    }

    private static int earlierLosses(int count) {
        if (count < 0 || count > Short.MAX_VALUE) {
            throw Problem.field("earlier_losses", "The value must be at most %d.", Short.MAX_VALUE)
                    .exception();
        }
        return count;
    }

    private static long historyFrom(long millis) {
        if (millis < 0) {
            throw Problem.field("history_from_ms", "The value must not be negative, but is %d.", millis)
                    .exception();
        }
        return millis;
    }

    private static RestorePoolResponse response(PoolRestorer.TargetPool placed) {
        Restoration restoration = placed.restoration();
        return RestorePoolResponse.newBuilder()
                .setPool(ByteString.copyFrom(PoolEntryCodec.encode(placed.entry())))
                .setDiffers(placed.differs())
                .setStage(RestoreStage.forNumber(restoration.stage().ordinal()))
                .setEntered(restoration.entered())
                .setLeftOut(restoration.leftOut())
                .build();
    }

    @Override
    public void restoreRows(RestoreRowsRequest request, StreamObserver<RestoreRowsResponse> observer) {
        respond(
                observer,
                () -> {
                    checkBatchSize("rows", request.getRowsCount());
                    List<RowChange> rows = request.getRowsList().stream()
                            .map(row -> new RowChange(
                                    row.getKey().toByteArray(), row.getValue().toByteArray()))
                            .toList();
                    return pools.restoreRows(
                            new PoolRestorer.PoolMapping(
                                    request.getBackup(), pool(request.getFrom()), pool(request.getPool())),
                            request.getFirst(),
                            rows,
                            stage(request.getThen()),
                            context());
                },
                result -> RestoreRowsResponse.newBuilder()
                        .setEntered(result.processedRows())
                        .addAllConflicts(conflicts(result.conflicts()))
                        .build());
    }

    private static Restoration.Stage stage(RestoreStage stage) {
        if (stage == RestoreStage.UNRECOGNIZED) {
            throw Problem.field("then", "The value is not a known restore stage.")
                    .exception();
        }
        return Restoration.Stage.values()[stage.getNumber()];
    }

    @Override
    public void restoreCatalogue(RestoreCatalogueRequest request, StreamObserver<RestoreCatalogueResponse> observer) {
        if (request.getCredentialsCount() > 0) {
            restoreCredentials(request, observer);
            return;
        }
        respond(
                observer,
                () -> {
                    checkBatchSize("claims", request.getClaimsCount());
                    return request.getClaimsOf().isEmpty()
                            ? catalogue.restoreGroupsAndIsps(
                                    decodeAll("groups", request.getGroupsList(), GroupEntryCodec::decode),
                                    decodeAll("isps", request.getIspsList(), IspEntryCodec::decode),
                                    Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                                    context())
                            : catalogue.restoreBindings(
                                    request.getClaimsOf(),
                                    request.getClaimsList().stream()
                                            .map(claim -> decodeField("claims", claim, BindingRow::decode)
                                                    .claimed())
                                            .toList(),
                                    context());
                },
                conflicts -> RestoreCatalogueResponse.newBuilder()
                        .addAllConflicts(conflicts(conflicts))
                        .build());
    }

    private void restoreCredentials(
            RestoreCatalogueRequest request, StreamObserver<RestoreCatalogueResponse> observer) {
        respond(
                observer,
                () -> {
                    checkBatchSize("credentials", request.getCredentialsCount());
                    if (request.getGroupsCount() + request.getIspsCount() + request.getClaimsCount() > 0) {
                        throw Problem.field("credentials", "Credentials need a request of their own.")
                                .exception();
                    }
                    return catalogue.restoreCredentials(
                            decodeAll("credentials", request.getCredentialsList(), CredentialCodec::decode),
                            Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                            context());
                },
                conflicts -> RestoreCatalogueResponse.newBuilder()
                        .addAllConflicts(conflicts(conflicts))
                        .setCredentials(request.getCredentialsCount() - conflicts.size())
                        .build());
    }

    @Override
    public void restoreRecords(RestoreRecordsRequest request, StreamObserver<RestoreRecordsResponse> observer) {
        respond(
                observer,
                () -> {
                    checkBatchSize("records", request.getRecordsCount());
                    return records.restore(
                            request.getBackup(),
                            request.getRecordsList().stream()
                                    .map(record -> decodeField("records", record, RestoreEndpoint::revision))
                                    .toList(),
                            request.getComplete(),
                            request.getAgain(),
                            context());
                },
                restored -> RestoreRecordsResponse.newBuilder()
                        .setKnown(restored.alreadyRestored())
                        .setRestored(restored.count())
                        .addAllConflicts(conflicts(restored.conflicts()))
                        .build());
    }

    private static void checkBatchSize(String field, int count) {
        if (count > MAX_ROWS_PER_REQUEST) {
            throw Problem.field(field, "A request may contain at most %d entries.", MAX_ROWS_PER_REQUEST)
                    .exception();
        }
    }

    private static Revision revision(byte[] bytes) {
        Revision revision = RevisionCodec.decode(bytes);
        var unused = RecordService.view(revision); // Throws unless the revision is a valid live record.
        return revision;
    }

    private static PoolEntry pool(ByteString bytes) {
        return decodeField("pool", bytes, value -> PoolEntryCodec.decode(ByteBuffer.wrap(value)));
    }

    private static <T> List<T> decodeAll(String field, List<ByteString> values, Function<ByteBuffer, T> decode) {
        return values.stream()
                .map(each -> decodeField(field, each, value -> decode.apply(ByteBuffer.wrap(value))))
                .toList();
    }

    private static <T> T decodeField(String field, ByteString bytes, Function<byte[], T> decode) {
        try {
            return decode.apply(bytes.toByteArray());
        } catch (RuntimeException e) {
            throw Problem.field(field, "The value is not valid backup data: %s", String.valueOf(e.getMessage()))
                    .exception();
        }
    }

    private static List<RestoreConflict> conflicts(List<PoolRestorer.Conflict> conflicts) {
        return conflicts.stream()
                .map(conflict -> RestoreConflict.newBuilder()
                        .setWhat(conflict.subject())
                        .setSubscriberId(conflict.subscriber())
                        .setWhy(conflict.skipReason())
                        .build())
                .toList();
    }

    private CallContext context() {
        return contexts.apply(System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
    }

    static <T, R> void respond(
            StreamObserver<R> observer, Supplier<CompletableFuture<T>> call, Function<T, R> response) {
        CompletableFuture<T> future;
        try {
            future = call.get();
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        var unused = future.handle((@Nullable T value, @Nullable Throwable failure) -> {
            if (value == null || failure != null) {
                observer.onError(GrpcErrors.of(Problems.of(
                        failure == null ? new IllegalStateException("The restore step returned no result") : failure)));
            } else {
                observer.onNext(response.apply(value));
                observer.onCompleted();
            }
            return value;
        });
    }
}
