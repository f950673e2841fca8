package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.server.service.pool.PoolSpecMapper;
import java.util.List;
import java.util.UUID;

/**
 * The settings of one pool before and after an import's update. The import applies only the difference, so it keeps what others
 * have changed since the plan. For example, an update of the exclusions from A to B turns the exclusions A and C into B and C.
 */
public record PoolUpdate(PoolSpec from, PoolSpec to) {
    /** Returns the names of the fields that differ. */
    public List<String> fields() {
        return PoolSpec.getDescriptor().getFields().stream()
                .filter(field -> field.isMapField()
                        ? !from.getMetadataMap().equals(to.getMetadataMap())
                        : !from.getField(field).equals(to.getField(field)))
                .map(FieldDescriptor::getName)
                .toList();
    }

    void apply(NexusClient client) {
        apply(client, "");
    }

    /** Applies the difference to the pool's current settings. Blocks. */
    void apply(NexusClient client, String requestIdPrefix) {
        ImportPoolReader reader = new ImportPoolReader(client);
        OptimisticUpdates.retry("pool " + to.getId(), () -> tryApply(client, reader.pool(to.getId()), requestIdPrefix));
    }

    /** Returns false, and changes nothing, if the pool has changed since the caller read it. Blocks. */
    boolean tryApply(NexusClient client, Pool read, String requestIdPrefix) {
        UpdatePoolRequest.Builder request = UpdatePoolRequest.newBuilder()
                .setSpec(mergedWith(read.getSpec()))
                .addAllFields(fields());
        if (read.hasRevision()) {
            request.setIfRevision(read.getRevision());
        }
        if (!requestIdPrefix.isEmpty()) {
            // Only the completion of a split has a prefix. It keeps a pool closed on purpose until the pool has its
            // rows.
            request.setRequestId(requestIdPrefix + UUID.randomUUID()).setForce(true);
        }
        return OptimisticUpdates.isApplied(client.updatePool(request.build()));
    }

    private PoolSpec mergedWith(PoolSpec current) {
        PoolSpec base = asStored(from);
        PoolSpec wanted = asStored(to);
        PoolSpec.Builder merged = to.toBuilder();
        for (FieldDescriptor field : PoolSpec.getDescriptor().getFields()) {
            if (field.isRepeated()) {
                merged.setField(
                        field,
                        OptimisticUpdates.merge(values(base, field), values(wanted, field), values(current, field)));
            }
        }
        return merged.build();
    }

    /** Spells the settings as the cluster returns them. */
    private static PoolSpec asStored(PoolSpec pool) {
        return PoolSpecMapper.message(TargetPool.validate(pool));
    }

    private static List<Object> values(PoolSpec pool, FieldDescriptor field) {
        return List.copyOf((List<?>) pool.getField(field));
    }
}
