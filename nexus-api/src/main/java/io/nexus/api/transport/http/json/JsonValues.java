package io.nexus.api.transport.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.mapping.ApiV1Json;
import io.nexus.api.service.AllocationView;
import io.nexus.api.watch.keyspace.ValueRenderer;
import io.nexus.statemachine.model.PoolEntry;

/** Writes the values of the keyspace in the JSON format of {@code /api/v1}. */
public final class JsonValues implements ValueRenderer {
    @Override
    public JsonNode allocation(AllocationView view) {
        return ApiV1Json.allocation(view);
    }

    @Override
    public JsonNode pool(PoolEntry pool) {
        return ApiV1Json.pool(pool);
    }
}
