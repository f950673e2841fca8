package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.mapping.PoolMapper;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.statemachine.model.Reason;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The settings of one pool before and after an import's update. The import applies only the difference, so it keeps what others
 * have changed since the plan. For example, an update of the exclusions from A to B turns the exclusions A and C into B and C.
 */
public record PoolUpdate(PoolSpec from, PoolSpec to) {
    private static final int ATTEMPTS_MAX = 10;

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
        ImportPoolReader reader = new ImportPoolReader(client, List.of());
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (tryApply(client, reader.pool(to.getId()), requestIdPrefix)) {
                return;
            }
        }
        throw new CommandException(
                ExitCode.UNAVAILABLE, "Another client keeps changing pool " + to.getId() + ". Run the import again.");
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
            request.setRequestId(requestIdPrefix + UUID.randomUUID());
        }
        try {
            Responses.await(client.updatePool(request.build()));
            return true;
        } catch (NexusClientException failure) {
            if (!Reason.VERSION_MISMATCH.name().equals(failure.reason())) {
                throw failure;
            }
            return false;
        }
    }

    private PoolSpec mergedWith(PoolSpec current) {
        PoolSpec base = asStored(from);
        PoolSpec wanted = asStored(to);
        PoolSpec.Builder merged = to.toBuilder();
        for (FieldDescriptor field : PoolSpec.getDescriptor().getFields()) {
            if (field.isRepeated()) {
                Set<Object> values = values(wanted, field);
                Set<Object> removed = values(base, field);
                removed.removeAll(values(current, field));
                Set<Object> added = values(current, field);
                added.removeAll(values(base, field));
                values.removeAll(removed);
                values.addAll(added);
                merged.setField(field, List.copyOf(values));
            }
        }
        return merged.build();
    }

    /** Spells the settings as the cluster returns them. */
    private static PoolSpec asStored(PoolSpec pool) {
        return PoolMapper.spec(TargetPool.validate(pool));
    }

    private static Set<Object> values(PoolSpec pool, FieldDescriptor field) {
        return new LinkedHashSet<>((List<?>) pool.getField(field));
    }
}
