package io.nexus.cli.apply;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutIspResponse;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.service.check.ConfigurationChange;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Plans the changes of pool groups and ISPs, and stops at those that could cut off a running session. */
final class GroupAndIspPlanner {
    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;

    GroupAndIspPlanner(Plan plan, DesiredConfig desired, RunningConfig running) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
    }

    void plan() {
        desired.groups.forEach((id, group) -> planGroup(id, group.value(), group.source()));
        desired.isps.values().forEach(isp -> planIsp(CatalogueMapper.isp(new IspEntry(isp.value(), 0)), isp.source()));
        plan.listMissing(ObjectKind.GROUP, running.groups.keySet(), desired.groups.keySet());
        plan.listMissing(ObjectKind.ISP, running.isps.keySet(), desired.isps.keySet());
    }

    private void planGroup(String id, List<String> pools, Definition source) {
        Subject subject = Subject.of(ObjectKind.GROUP, id);
        Group current = running.groups.get(id);
        List<Difference> differences = Difference.between(
                current == null ? Map.of() : Map.of("pools", current.getPoolsList()), Map.of("pools", pools));
        plan.add(new Change(
                subject,
                current == null ? Action.CREATE : Action.UPDATE,
                differences,
                source,
                client -> (current == null
                                ? client.catalogue().createGroup(id, pools)
                                : client.catalogue()
                                        .updateGroup(UpdateGroupRequest.newBuilder()
                                                .setId(id)
                                                .addAllPools(pools)
                                                .setIfRevision(current.getRevision())
                                                .build()))
                        .thenApply(stored -> source.message())));
        if (current == null) {
            return;
        }
        PoolSpec before = running.pool(current.getPools(0)).owned();
        Defined<PoolSpec> defined = desired.pools.get(pools.get(0));
        PoolSpec after = defined == null ? running.pool(pools.get(0)).owned() : defined.value();
        if (!before.space().equals(after.space())
                || before.cidr().family() != after.cidr().family()) {
            source.error("pools", "a pool group keeps its address space and family; give the new group another id");
        }
        // The command lists only pools that exist, so that it works before the plan has been applied.
        Remedy command = Remedy.nexus("group update").operand(id);
        List<String> existing =
                pools.stream().filter(running.pools::containsKey).toList();
        existing.forEach(command::operand);
        checkRemovedPools(
                subject,
                source,
                current.getPoolsList(),
                Set.copyOf(pools),
                !existing.isEmpty() && isHarmless(change -> change.setGroup(id, existing)) ? command : null);
    }

    private void planIsp(Isp isp, Definition source) {
        Subject subject = Subject.of(ObjectKind.ISP, isp.getId());
        Isp current = running.isps.get(isp.getId());
        List<Difference> differences = current == null
                ? Difference.between(Map.of(), ConfigExport.statedValues(isp))
                : Difference.between(ObjectKind.ISP.values(current), ObjectKind.ISP.values(isp));
        differences.stream()
                .filter(difference -> difference.field().equals("radius_attributes") && difference.after() != null)
                .forEach(attribute -> checkAttribute(attribute.key(), String.valueOf(attribute.after()), source));
        PutIspRequest request = PutIspRequest.newBuilder()
                .setIsp(isp)
                .setIfRevision(current == null ? 0 : current.getRevision())
                .build();
        plan.add(new Change(
                subject,
                current == null ? Action.CREATE : Action.UPDATE,
                differences,
                source,
                client -> client.catalogue().putIsp(request).thenApply(PutIspResponse::getIsp)));
        if (current == null) {
            return;
        }
        if (!current.getRealm().isEmpty() && !current.getRealm().equals(isp.getRealm())) {
            plan.stopAt(
                    subject,
                    source.position("realm"),
                    "User names that end with @" + current.getRealm()
                            + " would lose the ISP's pools, even when a running session"
                            + " authenticates again. If no subscriber has such a name any more:",
                    Remedy.nexus("isp set").operand(isp.getId()).option("--realm", isp.getRealm()));
        }
        Set<String> remaining = new HashSet<>();
        for (String id : isp.getPoolsList()) {
            remaining.addAll(presentMembers(id)); // a pool that leaves a group is reported at the group
            Defined<List<String>> group = desired.groups.get(id);
            remaining.addAll(group == null ? List.of() : group.value());
        }
        List<String> existing = isp.getPoolsList().stream()
                .filter(id -> running.pools.containsKey(id) || running.groups.containsKey(id))
                .toList();
        IspSpec reduced = ClusterConfiguration.specOf(
                current.toBuilder().clearPools().addAllPools(existing).build());
        checkRemovedPools(
                subject,
                source,
                current.getPoolsList().stream()
                        .flatMap(id -> presentMembers(id).stream())
                        .toList(),
                remaining,
                (existing.isEmpty() && isp.getPoolsCount() > 0)
                                || !isHarmless(change -> change.setIsp(isp.getId(), reduced))
                        ? null
                        : Remedy.nexus("isp set").operand(isp.getId()).option("--pool", String.join(",", existing)));
    }

    /** This is no error, because FreeRADIUS has a larger dictionary than the proxy. */
    private void checkAttribute(String name, String value, Definition source) {
        try {
            AttributeDictionary.encode(name, value);
        } catch (IllegalArgumentException e) {
            plan.warnings.add(source.position("radius_attributes") + " the RADIUS proxy will leave " + name + " = "
                    + value + " out of its replies. " + e.getMessage());
        }
    }

    private boolean isHarmless(UnaryOperator<ConfigurationChange> write) {
        return write.apply(new ConfigurationChange(new ClusterConfiguration(running)))
                .harms()
                .isEmpty();
    }

    private List<String> presentMembers(String poolOrGroupId) {
        Group group = running.groups.get(poolOrGroupId);
        return group == null ? List.of(poolOrGroupId) : group.getPoolsList();
    }

    /** A BNG's key may reach a pool only through its group or ISP. The BNG could then no longer renew its leases in that pool. */
    private void checkRemovedPools(
            Subject subject, Definition source, List<String> present, Set<String> remaining, @Nullable Remedy removal) {
        List<String> inUse = present.stream()
                .distinct()
                .filter(id -> !remaining.contains(id)
                        && running.pools.containsKey(id)
                        && running.pool(id).isInUse())
                .toList();
        if (inUse.isEmpty()) {
            return;
        }
        new PoolRemovalAdvice(desired, running).stop(plan, subject, source.position("pools"), inUse, removal);
    }
}
