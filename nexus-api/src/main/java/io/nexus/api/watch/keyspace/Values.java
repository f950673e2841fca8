package io.nexus.api.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.service.AllocationView;
import io.nexus.statemachine.model.PoolEntry;

/** How allocations and pools look as JSON. Pure. */
public interface Values {
    JsonNode allocation(AllocationView holding);

    /** Without its use. */
    JsonNode pool(PoolEntry pool);
}
