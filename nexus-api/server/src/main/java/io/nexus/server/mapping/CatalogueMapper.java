package io.nexus.server.mapping;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.Isp;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolGroupService;
import io.nexus.server.service.pool.PoolGroupService.GroupView;
import io.nexus.server.service.pool.PoolService.PoolView;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;

/** Converts pool groups and ISP configurations between {@code nexus.v1} messages and service values. Stateless. */
public final class CatalogueMapper {
    private CatalogueMapper() {}

    public static Group group(GroupView view, List<PoolView> members) {
        return group(view).toBuilder()
                .addAllMembers(members.stream().map(PoolMapper::pool).toList())
                .build();
    }

    public static Group written(PoolGroupService.Written written) {
        return group(written.group()).toBuilder()
                .setToken(written.token().encode())
                .build();
    }

    /** Converts a pool group with its usage. */
    public static Group group(GroupView view) {
        return group(view.entry()).toBuilder()
                .setSize(view.size())
                .setAllocated(view.allocated())
                .setUtilization(view.utilization())
                .setAddresses(view.addresses())
                .build();
    }

    /** Converts a pool group without its usage. */
    public static Group group(GroupEntry entry) {
        return Group.newBuilder()
                .setId(entry.id())
                .addAllPools(entry.pools())
                .setRevision(entry.revision())
                .setInstance(entry.instance())
                .setHome(entry.home())
                .setSpace(entry.space())
                .build();
    }

    public static IspService.Request request(Isp isp) {
        return new IspService.Request(
                isp.getId(),
                isp.getName(),
                isp.getRealm(),
                isp.getPoolsList(),
                isp.getDnsList(),
                isp.getRadiusAttributesMap(),
                isp.getSecondLine(),
                isp.getPartialLogin());
    }

    public static Isp isp(IspEntry entry) {
        return Isp.newBuilder()
                .setId(entry.spec().id())
                .setName(entry.spec().name())
                .setRealm(entry.spec().realm())
                .addAllPools(entry.spec().pools())
                .addAllDns(entry.spec().dns().stream().map(Prefix::address).toList())
                .putAllRadiusAttributes(entry.spec().attributes())
                .setSecondLine(entry.spec().loginPolicy().secondLine())
                .setPartialLogin(entry.spec().loginPolicy().partialLogin())
                .setRevision(entry.revision())
                .build();
    }
}
