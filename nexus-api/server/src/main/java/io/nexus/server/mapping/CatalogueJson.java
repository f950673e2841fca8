package io.nexus.server.mapping;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.service.pool.PoolGroupService.GroupView;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import java.util.List;

/** Converts pool groups and ISP configurations to the JSON values of the key space and the HTTP API. Stateless. */
public final class CatalogueJson {
    private CatalogueJson() {}

    /** Converts a pool group without its usage. */
    public static ObjectNode group(GroupEntry entry) {
        ObjectNode json = ProtoJson.of(CatalogueMapper.group(entry));
        json.remove(List.of("size", "allocated", "utilization", "addresses", "members", "as_of", "token"));
        return json;
    }

    /** Converts a pool group with its usage, but without the details of its pools. */
    public static ObjectNode group(GroupView view) {
        ObjectNode json = ProtoJson.of(CatalogueMapper.group(view));
        json.remove(List.of("members", "as_of", "token"));
        return json;
    }

    public static ObjectNode isp(IspEntry entry) {
        return ProtoJson.of(CatalogueMapper.isp(entry));
    }
}
