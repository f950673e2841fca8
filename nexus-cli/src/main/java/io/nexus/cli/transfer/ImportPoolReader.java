package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.Responses;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads pools, their rows and the pool groups linearizably. Every read blocks. */
public final class ImportPoolReader {
    private final NexusClient client;

    public ImportPoolReader(NexusClient client) {
        this.client = client;
    }

    /** Returns the pool ids of each pool group. */
    public Map<String, List<String>> groups() {
        ListGroupsRequest all = ListGroupsRequest.newBuilder()
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return Responses.await(client.catalogue().listGroups(all)).getGroupsList().stream()
                .collect(Collectors.toMap(Group::getId, Group::getPoolsList));
    }

    /** Returns all pools by id. */
    Map<String, PoolSpec> specs() {
        Map<String, PoolSpec> specs = new TreeMap<>();
        ListPoolsRequest all = ListPoolsRequest.newBuilder()
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        Responses.await(client.listPools(all))
                .getPoolsList()
                .forEach(pool -> specs.put(pool.getSpec().getId(), pool.getSpec()));
        return specs;
    }

    Pool pool(String id) {
        return Responses.await(client.getPool(GetPoolRequest.newBuilder()
                .setId(id)
                .setConsistency(ReadAt.OWNER.consistency())
                .build()));
    }

    void forEachAllocation(String id, Consumer<Allocation> visitor) {
        ListAllocationsRequest all = ListAllocationsRequest.newBuilder()
                .setPoolId(id)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        new AllocationPages(client).forEach(all, 0, visitor);
    }

    List<Reservation> reservations(String id) {
        ListReservationsRequest all = ListReservationsRequest.newBuilder()
                .setPoolId(id)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return Responses.await(client.reservations().list(all)).getReservationsList();
    }

    public PoolContents contents(String id) {
        List<Prefix> fixed = new ArrayList<>();
        List<Prefix> leased = new ArrayList<>();
        forEachAllocation(id, held -> (ProtoMapper.isPermanent(held) ? fixed : leased).add(ImportPlan.prefixOf(held)));
        reservations(id).forEach(reserved -> fixed.add(PoolRows.prefixOf(reserved)));
        return new PoolContents(fixed, leased);
    }
}
