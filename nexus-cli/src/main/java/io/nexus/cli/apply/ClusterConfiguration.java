package io.nexus.cli.apply;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.Isp;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.service.check.ConfigurationChange;
import io.nexus.server.service.check.LoginRoute;
import io.nexus.server.service.check.PoolConfiguration;
import io.nexus.server.service.check.PoolsByAddress;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Presents what the command has read from the cluster to the server's checks of a configuration. */
final class ClusterConfiguration implements PoolConfiguration {
    private final RunningConfig running;
    private final PoolsByAddress byAddress;

    ClusterConfiguration(RunningConfig running) {
        this.running = running;
        this.byAddress = new PoolsByAddress(pools());
    }

    /** Returns the configuration once the files are applied. A file does not end a drain. */
    ConfigurationChange with(DesiredConfig desired) {
        ConfigurationChange change = new ConfigurationChange(this);
        desired.pools.forEach((id, pool) -> {
            PoolSpec present = pool(id);
            change.setPool(id, present != null && present.terms().draining() ? draining(pool.value()) : pool.value());
        });
        desired.groups.forEach((id, group) -> change.setGroup(id, group.value()));
        desired.isps.forEach((id, isp) -> change.setIsp(id, isp.value()));
        return change;
    }

    static PoolSpec draining(PoolSpec pool) {
        return PoolRequestValidator.spec(
                PoolSpecMapper.message(pool).toBuilder().setDraining(true).build());
    }

    static IspSpec specOf(Isp isp) {
        return IspService.spec(CatalogueMapper.request(isp));
    }

    @Override
    public @Nullable PoolSpec pool(String id) {
        RunningPool pool = running.pools.get(id);
        return pool == null ? null : pool.settled();
    }

    @Override
    public @Nullable List<String> group(String id) {
        Group group = running.groups.get(id);
        return group == null ? null : group.getPoolsList();
    }

    @Override
    public Stream<PoolSpec> pools() {
        return running.pools.values().stream().map(RunningPool::settled);
    }

    @Override
    public Stream<LoginRoute> routes() {
        return running.isps.values().stream()
                .map(isp -> new LoginRoute(isp.getId(), true, isp.getRealm(), isp.getPoolsList()));
    }

    @Override
    public long allocated(String poolId) {
        RunningPool pool = running.pools.get(poolId);
        return pool == null ? 0 : pool.status().getAllocated();
    }

    @Override
    public boolean isFull(String poolId) {
        RunningPool pool = running.pools.get(poolId);
        return pool != null && pool.status().getAddresses().getUsed() >= 1;
    }

    @Override
    public @Nullable PoolSpec containing(String space, Prefix address) {
        return byAddress.containing(space, address);
    }
}
