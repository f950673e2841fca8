package io.nexus.cli.transfer.table;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.source.RowKind;
import java.util.List;

/** Lists the fields that an import can set. */
public final class NexusFields {
    private static final List<String> POOL = PoolSpec.getDescriptor().getFields().stream()
            .map(FieldDescriptor::getName)
            .toList();
    private static final List<String> ALLOCATION = List.of(
            "subscriber_id",
            "ip",
            "pool_id",
            "space",
            "prefix_length",
            "alloc_type",
            "expires_at",
            "ttl_seconds",
            "mac",
            "duid",
            "iaid",
            "gateway_id",
            "circuit_id");
    private static final List<String> RESERVATION =
            List.of("subscriber_id", "ip", "pool_id", "space", "prefix_length", "mac", "duid", "iaid", "static_origin");

    private NexusFields() {}

    public static List<String> of(RowKind kind) {
        return switch (kind) {
            case POOL -> POOL;
            case ALLOCATION -> ALLOCATION;
            case RESERVATION -> RESERVATION;
        };
    }
}
