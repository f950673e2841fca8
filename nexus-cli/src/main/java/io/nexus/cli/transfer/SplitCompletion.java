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
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.model.UserNames;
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

/**
 * Finishes one interrupted {@link PoolSplit}. The deletion of the source pool is the commit point: {@link #finish} writes the rows to the
 * source while that exists, and otherwise to the pieces. A pool is <em>closed</em> while it may lack rows: all its addresses are
 * on request, so no newcomer gets one. The {@linkplain SplitMarks marker} makes the cluster refuse other clients meanwhile.
 * Every method blocks.
 */
record SplitCompletion(NexusClient client, PoolSplit split, ImportReceipts receipts) {
    private static final int IN_FLIGHT_MAX = 64;
    static final String SPLIT_KEY = "split";

    /** A closed pool has no exclusions, because an exclusion may cover an allocation. */
    static PoolSpec closed(PoolSpec pool) {
        return pool.toBuilder()
                .clearExclusions()
                .clearOnRequest()
                .addOnRequest(pool.getRange())
                .putMetadata(CLOSED_KEY, "split")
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

    /** Returns the source as the split has left it before it released the first row. */
    static PoolSpec draining(PoolSpec pool) {
        return pool.toBuilder()
                .setDraining(true)
                .clearOnRequest()
                .addOnRequest(TargetPool.validate(pool).addresses().toString())
                .putMetadata(CLOSED_KEY, "split")
                .build();
    }

    /** Deletes the source, unless the cluster refuses because a session or an ISP has begun to use it. */
    void deleteSource() {
        String id = split.source().getId();
        try {
            Map<String, List<String>> current = reader().groups();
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

    /** Completes the split if the source is deleted, and otherwise undoes it. An interrupted call can be repeated. */
    void finish() {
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
        reader().forEachAllocation(pool.getId(), held -> present.put(held.getIp(), held));
        Queue<NexusClientException> refusals = new ConcurrentLinkedQueue<>();
        RequestWindow window = new RequestWindow(IN_FLIGHT_MAX);
        try (NexusStream stream = client.stream()) {
            for (Allocation held : rows.allocations()) {
                Allocation found = present.get(held.getIp());
                if (found == null || !UserNames.areRelated(found.getSubscriberId(), held.getSubscriberId())) {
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
        Map<String, List<String>> current = reader().groups();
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
        return new ImportPoolReader(client);
    }
}
