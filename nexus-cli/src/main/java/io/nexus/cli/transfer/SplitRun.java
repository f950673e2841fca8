package io.nexus.cli.transfer;

import static io.nexus.statemachine.model.SplitMarks.CLOSED_KEY;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.NexusStream;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeleteGroupRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Applies one {@link PoolSplit}. The deletion of the source pool is the commit point: {@link #finish} writes the rows to the
 * source while that exists, and otherwise to the pieces. A pool is <em>closed</em> while it may lack rows: all its addresses are
 * on request, so no newcomer gets one. The {@linkplain SplitMarks marker} makes the cluster refuse other clients meanwhile.
 * Every method blocks.
 */
record SplitRun(NexusClient client, PoolSplit split, ImportReceipts receipts) {
    private static final int IN_FLIGHT_MAX = 64;
    private static final String SPLIT_KEY = "split";

    /** A closed pool has no exclusions, because an exclusion may cover an allocation. */
    static PoolSpec closed(PoolSpec pool) {
        return pool.toBuilder()
                .clearExclusions()
                .clearOnRequest()
                .addOnRequest(pool.getRange())
                .putMetadata(CLOSED_KEY, "split")
                .build();
    }

    /** Returns false if another import or an operator has changed the source, or taken the id of a piece, since the plan. */
    boolean isCurrent() {
        String id = split.source().getId();
        Map<String, PoolSpec> pools = reader().specs();
        Set<String> groups = PoolSplitter.groups(client).keySet();
        return split.source().equals(pools.get(id))
                && split.pieces().stream()
                        .map(PoolSpec::getId)
                        .noneMatch(piece -> pools.containsKey(piece) || groups.contains(piece))
                && PoolRows.read(client, id).equals(split.rows());
    }

    private PoolSpec marker() {
        PoolSpec source = split.source();
        return PoolSpec.newBuilder()
                .setId(SplitMarks.MARKER)
                .setSpace(SplitMarks.MARKER)
                .setCidr("192.0.2.0/30") // A pool needs addresses; RFC 5737 reserves these.
                .setDraining(true)
                .setReplicas(source.getReplicas())
                .putMetadata(SPLIT_KEY, split.id())
                .putMetadata(SplitMarks.POOL_KEY, source.getId())
                .putMetadata(SplitMarks.SPACE_KEY, TargetPool.validate(source).space())
                .putMetadata(SplitMarks.RANGE_KEY, source.getRange())
                .build();
    }

    private static String requestId() {
        return SplitMarks.REQUEST_ID_PREFIX + UUID.randomUUID();
    }

    void create(PoolSpec pool) {
        Responses.await(client.createPool(CreatePoolRequest.newBuilder()
                .setSpec(pool)
                .setRequestId(requestId())
                .build()));
    }

    private static PoolSpec draining(PoolSpec pool) {
        return pool.toBuilder()
                .setDraining(true)
                .clearOnRequest()
                .addOnRequest(TargetPool.validate(pool).addresses().toString())
                .putMetadata(CLOSED_KEY, "split")
                .build();
    }

    /**
     * Creates the marker and closes the source. Returns false, and leaves nothing to finish, if another split is running, or if
     * the source has changed or is gone.
     */
    boolean start() {
        try {
            create(marker());
        } catch (NexusClientException failure) {
            if (!Reason.POOL_EXISTS.name().equals(failure.reason())) {
                throw failure;
            }
            return false;
        }
        boolean isClosed = closeSource();
        if (!isClosed) {
            deleteMarker();
        }
        return isClosed;
    }

    private boolean closeSource() {
        PoolSpec source = split.source();
        try {
            Pool read = reader().pool(source.getId());
            return source.equals(read.getSpec())
                    && new PoolUpdate(source, draining(source)).tryApply(client, read, SplitMarks.REQUEST_ID_PREFIX);
        } catch (NexusClientException failure) {
            if (!Reason.NO_SUCH_POOL.name().equals(failure.reason())) {
                throw failure;
            }
            return false;
        }
    }

    /** Releases the closed source's allocations. Returns false as soon as a row turns out to have changed, or to be in use. */
    boolean emptySource() {
        PoolSpec source = split.source();
        AtomicBoolean isUnused =
                new AtomicBoolean(PoolRows.read(client, source.getId()).equals(split.rows()));
        RequestWindow window = new RequestWindow(IN_FLIGHT_MAX);
        try (NexusStream stream = client.stream()) {
            for (Allocation held : split.rows().allocations()) {
                if (isUnused.get()) {
                    window.submit(() -> stream.release(releaseIfUnused(held)), refusal -> isUnused.set(false));
                }
            }
            window.drain();
        }
        return isUnused.get();
    }

    private static ReleaseRequest releaseIfUnused(Allocation held) {
        return ReleaseRequest.newBuilder()
                .setPoolId(held.getPoolId())
                .setSubscriberId(held.getSubscriberId())
                .setDuid(held.getDuid())
                .setIaid(held.getIaid())
                .setIp(ImportPlan.prefixOf(held).toString())
                .setGeneration(held.getGeneration())
                .setUnusedSince(held.getLastRenewed())
                .build();
    }

    /** Deletes the source, unless it has a setting or a reservation that the pieces would lack. */
    void deleteSourceIfUnchanged() {
        String id = split.source().getId();
        if (draining(split.source()).equals(reader().specs().get(id))
                && Set.copyOf(split.rows().reservations()).containsAll(PoolRows.readReservations(client, id))) {
            deleteSource();
        }
    }

    /** Deletes the source, unless the cluster refuses because a session or an ISP has begun to use it. */
    private void deleteSource() {
        String id = split.source().getId();
        try {
            Map<String, List<String>> current = PoolSplitter.groups(client);
            for (Group group : split.groupsBefore()) {
                setGroup(
                        group.getId(),
                        current.getOrDefault(group.getId(), List.of()).stream()
                                .filter(pool -> !pool.equals(id))
                                .toList(),
                        current);
            }
            Responses.await(client.deletePool(
                    DeletePoolRequest.newBuilder().setId(id).setForce(true).build()));
        } catch (NexusClientException failure) {
            if (!RequestWindow.isRefusal(failure)) {
                throw failure;
            }
        }
    }

    /** Completes the split and returns true, or undoes it. An interrupted call can be repeated. */
    boolean finish() {
        PoolSpec marker = reader().specs().get(SplitMarks.MARKER);
        if (marker != null && !isOwn(marker)) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE, "Another import is splitting a pool. Try again when it has ended.");
        }
        String id = split.source().getId();
        if (reader().specs().containsKey(id) && reader().pool(id).getState().equals("SEALED")) {
            deleteSource();
        }
        Map<String, PoolSpec> existing = reader().specs();
        boolean isCommitted = !existing.containsKey(id);
        List<PoolSpec> unfinished = new ArrayList<>();
        for (PoolSpec pool : isCommitted ? split.pieces() : List.of(split.source())) {
            PoolSpec current = existing.get(pool.getId());
            if (current == null) {
                create(closed(pool));
                unfinished.add(pool);
            } else if (current.containsMetadata(CLOSED_KEY)) {
                update(draining(pool), closed(pool));
                unfinished.add(pool);
            } else if (!current.getMetadataOrDefault(PoolPlan.IMPORT_MARK_KEY, "")
                    .equals(pool.getMetadataOrDefault(PoolPlan.IMPORT_MARK_KEY, ""))) {
                writeRows(pool); // Somebody has changed or recreated the pool, so nothing shows that it has its rows.
            }
        }
        if (!unfinished.isEmpty()) {
            unfinished.forEach(this::writeRows);
            restoreGroups(isCommitted ? split.groupsAfter() : split.groupsBefore());
            unfinished.forEach(pool -> update(closed(pool), pool));
        }
        deleteMarker();
        return isCommitted;
    }

    private boolean isOwn(PoolSpec marker) {
        return split.id().equals(marker.getMetadataMap().get(SPLIT_KEY));
    }

    boolean ownsMarker() {
        PoolSpec marker = reader().specs().get(SplitMarks.MARKER);
        return marker != null && isOwn(marker);
    }

    private void deleteMarker() {
        if (ownsMarker()) {
            Responses.await(client.deletePool(
                    DeletePoolRequest.newBuilder().setId(SplitMarks.MARKER).build()));
        }
    }

    /** A holder that has returned meanwhile keeps its identity, such as {@code Ann} for the imported {@code ann}. */
    private void writeRows(PoolSpec pool) {
        PoolRows rows = split.rows().within(pool);
        Map<String, Allocation> present = new HashMap<>();
        PoolRows.forEachAllocation(client, pool.getId(), held -> present.put(held.getIp(), held));
        Queue<NexusClientException> refusals = new ConcurrentLinkedQueue<>();
        RequestWindow window = new RequestWindow(IN_FLIGHT_MAX);
        try (NexusStream stream = client.stream()) {
            for (Allocation held : rows.allocations()) {
                Allocation found = present.get(held.getIp());
                if (found == null || !ReportMatcher.areRelated(found.getSubscriberId(), held.getSubscriberId())) {
                    window.submit(() -> allocate(stream, pool, held), refusals::add);
                } else if (found.getAllocTypeValue() < held.getAllocTypeValue()) {
                    Allocation promoted = found.toBuilder()
                            .setAllocType(held.getAllocType())
                            .setLastRenewed(held.getLastRenewed())
                            .setExpiresAt(held.getExpiresAt())
                            .build();
                    window.submit(() -> allocate(stream, pool, promoted), refusals::add);
                }
            }
            window.drain();
        }
        for (Reservation reserved : rows.reservations()) {
            window.submit(
                    () -> client.reservations()
                            .reserve(ReservedRow.of(pool.getId(), reserved).request().toBuilder()
                                    .setRequestId(requestId())
                                    .build()),
                    refusals::add);
        }
        window.drain();
        if (!refusals.isEmpty()) {
            throw refusals.remove();
        }
    }

    /** The lease time starts again, so that no difference between clocks can shorten a lease. */
    private CompletableFuture<?> allocate(NexusStream stream, PoolSpec pool, Allocation held) {
        boolean isSession = receipts.isSession(held);
        AllocateRequest request = AllocateRequest.newBuilder()
                .setPoolId(pool.getId())
                .setSubscriberId(held.getSubscriberId())
                .setIp(ImportPlan.prefixOf(held).toString())
                .setAllocType(held.getAllocType())
                .setMac(held.getMac())
                .setDuid(held.getDuid())
                .setIaid(held.getIaid())
                .setGatewayId(held.getGatewayId())
                .setCircuitId(held.getCircuitId())
                .setImported(true)
                .setRequestId(requestId())
                .setRunningSession(isSession)
                .setTtlSeconds(
                        held.getExpiresAt() == 0
                                ? 0
                                : Math.min(
                                        PoolRules.TTL_SECONDS_MAX,
                                        Math.max(1, held.getExpiresAt() - held.getLastRenewed())))
                .build();
        return stream.allocate(request).thenAccept(response -> {
            if (response.getCreated()) {
                receipts.add(response.getAllocation(), isSession);
            }
        });
    }

    private void restoreGroups(List<Group> groups) {
        Map<String, List<String>> current = PoolSplitter.groups(client);
        Set<String> pools = reader().specs().keySet();
        for (Group group : groups) {
            Set<String> members = new LinkedHashSet<>(group.getPoolsList());
            members.addAll(current.getOrDefault(group.getId(), List.of()));
            members.retainAll(pools);
            setGroup(group.getId(), List.copyOf(members), current);
        }
    }

    private void setGroup(String id, List<String> pools, Map<String, List<String>> current) {
        if (!pools.isEmpty()) {
            new GroupChange(id, current.getOrDefault(id, List.of()), pools).apply(client);
        } else if (current.containsKey(id)) {
            Responses.await(client.catalogue()
                    .deleteGroup(DeleteGroupRequest.newBuilder()
                            .setId(id)
                            .setForce(true)
                            .build()));
        }
    }

    private void update(PoolSpec from, PoolSpec to) {
        new PoolUpdate(from, to).apply(client, SplitMarks.REQUEST_ID_PREFIX);
    }

    private ImportPoolReader reader() {
        return new ImportPoolReader(client, List.of());
    }
}
