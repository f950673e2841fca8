package io.nexus.cli.apply;

import io.nexus.api.v1.AddressWait;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.Pool;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.common.Plurals;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.check.ConfigurationChange;
import io.nexus.server.service.check.RouteChecks;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says how to take a pool that is in use out of service, or away from one ISP or pool group, without stopping any login. */
record PoolRemovalAdvice(DesiredConfig desired, RunningConfig running) {
    static final String PAGE = "docs/daily/renumber-pool.md";

    /**
     * Stops the plan at an ISP or pool group that would lose pools which are in use.
     *
     * @param removal the command that removes the pools at once; null if there is none that leaves every login an address
     */
    void stop(Plan plan, Subject subject, String position, List<String> poolIds, @Nullable Remedy removal) {
        String reason =
                "The file removes pools that are in use, and the credential of a BNG may reach them only through this "
                        + subject.kind().noun + ". "
                        + poolIds.stream().map(this::use).collect(Collectors.joining(" ")) + " ";
        List<String> open = poolIds.stream()
                .filter(id -> !running.pool(id).settled().terms().draining())
                .toList();
        boolean mayDrain = !open.isEmpty() && isWantedNowhere(open) && canDrain(open);
        if (mayDrain) {
            plan.stopAt(
                    subject,
                    position,
                    reason
                            + "Keep them in the file until they are empty, and drain them, so that the other pools of their"
                            + " group take the logins (" + PAGE + "):",
                    open.stream().map(PoolRemovalAdvice::drain).toArray(Remedy[]::new));
            return;
        }
        reason += open.isEmpty()
                ? "Keep them in the file until nothing is left (" + PAGE + ")."
                : "Do not drain them, because logins still need them. To replace them, first put them and the new pool into"
                        + " one group (" + PAGE + ").";
        if (removal == null) {
            plan.stopAt(subject, position, reason);
        } else {
            plan.stopAt(
                    subject,
                    position,
                    reason + " If no BNG depends on this " + subject.kind().noun
                            + " for its access, you can remove them now, and running sessions keep their addresses:",
                    removal);
        }
    }

    private String use(String poolId) {
        Pool pool = running.pool(poolId).status();
        if (pool.getAllocated() > 0) {
            return "Pool " + poolId + " has " + Plurals.count(pool.getAllocated(), "allocation") + ".";
        }
        return "Pool " + poolId + " has no allocation, but waits for addresses that a session may still use"
                + pool.getAddresses().getWithheldForList().stream()
                        .map(AddressWait::getSummary)
                        .map(summary -> "; " + summary)
                        .collect(Collectors.joining())
                + ".";
    }

    /** A drain applies to everybody, so it is wrong for a pool that the files leave to another ISP. */
    private boolean isWantedNowhere(List<String> poolIds) {
        ConfigurationChange result = new ClusterConfiguration(running).with(desired);
        return result.routes()
                .flatMap(route -> route.poolIds().stream())
                .flatMap(id -> result.members(id).stream())
                .noneMatch(poolIds::contains);
    }

    /**
     * Returns whether other pools would take the logins of these pools now. The clients file or the AAA server may name any
     * pool group, so each group of a pool needs another pool with room, even if no ISP lists that group.
     */
    boolean canDrain(List<String> poolIds) {
        ConfigurationChange drained = new ConfigurationChange(new ClusterConfiguration(running));
        poolIds.forEach(id -> drained.setPool(
                id, ClusterConfiguration.draining(running.pool(id).settled())));
        return drained.harms().isEmpty() && poolIds.stream().allMatch(id -> hasSuccessors(id, drained));
    }

    private boolean hasSuccessors(String poolId, ConfigurationChange drained) {
        List<Group> groups = running.groups.values().stream()
                .filter(group -> group.getPoolsList().contains(poolId))
                .toList();
        return !groups.isEmpty()
                && groups.stream()
                        .allMatch(group -> group.getPoolsList().stream()
                                .map(drained::pool)
                                .filter(Objects::nonNull)
                                .anyMatch(pool -> RouteChecks.takesLogins(pool, drained)));
    }

    static Remedy drain(String poolId) {
        return Remedy.nexus("pool update").operand(poolId).option("--drain");
    }
}
