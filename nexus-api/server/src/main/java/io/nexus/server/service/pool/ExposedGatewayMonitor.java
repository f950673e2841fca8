package io.nexus.server.service.pool;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.check.PoolChecks;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Excludes a pool's default gateway from the other pool that could allocate it. From feature level 6, no write can cause such a
 * conflict, but the data of an earlier release may contain one, and a restore into existing pools or a recovery may add one.
 * An exclusion ends no session. Runs on its own thread.
 */
public final class ExposedGatewayMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExposedGatewayMonitor.class);
    private static final long INTERVAL_SECONDS = 1;
    private static final long TIMEOUT_SECONDS = 10;

    private final PoolService pools;
    private final CallContextFactory contexts;
    private final BooleanSupplier isResponsible;
    private final ScheduledExecutorService scheduler =
            Threads.named("gateway-watch").scheduler();

    /** The pools of the last round that left nothing to do, which spares a search while they stay the same. */
    private List<PoolEntry> checked = List.of();

    /** @param isResponsible true on the leader of the meta group, once the cluster can no longer return to an earlier release */
    public ExposedGatewayMonitor(PoolService pools, CallContextFactory contexts, BooleanSupplier isResponsible) {
        this.pools = pools;
        this.contexts = contexts;
        this.isResponsible = isResponsible;
    }

    public void start() {
        ScheduledFuture<?> unused =
                scheduler.scheduleWithFixedDelay(this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        try {
            List<PoolEntry> all = newContext().directory().all();
            if (all.equals(checked) || !isResponsible.getAsBoolean()) {
                return;
            }
            boolean isDone = true;
            for (PoolEntry owner : all) {
                isDone &= owner.spec().outsideGateway() == null || withholdGatewayOf(owner.spec());
            }
            checked = isDone ? all : checked;
        } catch (RuntimeException e) {
            LOG.atDebug().setCause(e).log("Failed to check the default gateways; the next round will retry");
        }
    }

    /** Returns false if the next round must try again. Until then, the alert POOL_GATEWAY_EXPOSED shows the conflict. */
    private boolean withholdGatewayOf(PoolSpec owner) {
        CallContext context = newContext();
        PoolSpec exposing = PoolChecks.poolExposingGatewayOf(owner, context.configuration());
        PoolEntry pool = exposing == null ? null : context.directory().byId(exposing.id());
        if (pool == null) {
            return true;
        }
        if (context.directory().isRestoringCatalogue() || context.directory().isRestoring(pool)) {
            return false; // the restore expects the definition that the backup has, and the pool allocates nothing yet
        }
        Prefix gateway = Objects.requireNonNull(owner.gateway());
        Requests.PoolChange change = new Requests.PoolChange(
                PoolSpecMapper.message(pool.spec().excluding(gateway)), Set.of("exclusions"), false, pool.revision());
        try {
            pools.update(change, Idempotency.NONE, context.withForce(true)).join();
        } catch (CompletionException e) {
            LOG.atDebug().setCause(e).log("Failed to exclude a default gateway; the next round will retry");
            return false;
        }
        LOG.atWarn()
                .addKeyValue("pool", pool.spec().id())
                .addKeyValue("address", gateway.address())
                .addKeyValue("gateway_of", owner.id())
                .log("Excluded the default gateway of another pool; add this exclusion to your pools file");
        return true;
    }

    private CallContext newContext() {
        return contexts.create(Scope.ALL, System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
