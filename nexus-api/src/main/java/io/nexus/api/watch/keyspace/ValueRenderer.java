package io.nexus.api.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.service.AllocationView;
import io.nexus.statemachine.model.PoolEntry;

/** Renders allocations and pools as JSON for the key space. Implementations are stateless. */
public interface ValueRenderer {
    JsonNode allocation(AllocationView view);

    /** Renders the pool's configuration, without its usage. */
    JsonNode pool(PoolEntry pool);
}
