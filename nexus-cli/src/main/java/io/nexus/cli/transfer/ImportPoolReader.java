package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.Responses;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads pools linearizably, as they are going to be after some {@linkplain PoolSplit splits}. Every read blocks. */
public final class ImportPoolReader {
    private final NexusClient client;
    private final Map<String, Piece> pieces = new HashMap<>();
    private final Set<String> replaced = new HashSet<>();

    private record Piece(PoolSpec spec, PoolRows rows) {}

    public ImportPoolReader(NexusClient client, List<PoolSplit> splits) {
        this.client = client;
        for (PoolSplit split : splits) {
            replaced.add(split.source().getId());
            split.pieces()
                    .forEach(spec -> pieces.put(
                            spec.getId(), new Piece(spec, split.rows().within(spec))));
        }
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
        specs.keySet().removeAll(replaced);
        pieces.forEach((id, piece) -> specs.put(id, piece.spec));
        return specs;
    }

    Pool pool(String id) {
        Piece piece = pieces.get(id);
        return piece != null
                ? Pool.newBuilder()
                        .setSpec(piece.spec)
                        .setAllocated(piece.rows.allocations().size())
                        .build()
                : Responses.await(client.getPool(GetPoolRequest.newBuilder()
                        .setId(id)
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()));
    }

    /** The allocations of a piece keep the id of their present pool, so that their receipts match. */
    void forEachAllocation(String id, Consumer<Allocation> visitor) {
        Piece piece = pieces.get(id);
        if (piece == null) {
            PoolRows.forEachAllocation(client, id, visitor);
        } else {
            piece.rows.allocations().forEach(visitor);
        }
    }

    List<Reservation> reservations(String id) {
        Piece piece = pieces.get(id);
        return piece == null ? PoolRows.readReservations(client, id) : piece.rows.reservations();
    }

    public PoolContents contents(String id) {
        List<Prefix> fixed = new ArrayList<>();
        List<Prefix> leased = new ArrayList<>();
        forEachAllocation(id, held -> (ProtoMapper.isPermanent(held) ? fixed : leased).add(ImportPlan.prefixOf(held)));
        reservations(id).forEach(reserved -> fixed.add(PoolRows.prefixOf(reserved)));
        return new PoolContents(fixed, leased);
    }
}
