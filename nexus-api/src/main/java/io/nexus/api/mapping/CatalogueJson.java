package io.nexus.api.mapping;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.service.pool.PoolGroupService.GroupView;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import java.util.List;

/** Pool groups and ISP configurations as values of the key space. Pure. */
public final class CatalogueJson {
    private CatalogueJson() {}

    /** Without its use. */
    public static ObjectNode group(GroupEntry entry) {
        ObjectNode json = ProtoJson.of(CatalogueMapper.group(entry));
        json.remove(List.of("size", "allocated", "utilization", "members", "as_of", "token"));
        return json;
    }

    /** With its use, without the pools themselves. */
    public static ObjectNode group(GroupView view) {
        ObjectNode json = ProtoJson.of(CatalogueMapper.group(view));
        json.remove(List.of("members", "as_of", "token"));
        return json;
    }

    public static ObjectNode isp(IspEntry entry) {
        return ProtoJson.of(CatalogueMapper.isp(entry));
    }
}
