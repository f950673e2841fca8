package io.nexus.server.radius;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.NewPools;
import io.nexus.server.service.Requests;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** What answers RADIUS, over a cluster in the heap whose time the test passes. */
final class RadiusNode implements AutoCloseable {
    final LocalCluster cluster = new LocalCluster();
    private final AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    private final InstantSource clock = () -> {
        meanwhile.getAndSet(() -> {}).run();
        return Instant.ofEpochMilli(cluster.clockMillis.get());
    };
    final DroppedReports dropped = new DroppedReports(() -> TimeUnit.MILLISECONDS.toNanos(cluster.clockMillis.get()));
    InterimInterval interval = InterimInterval.AUTO;
    final RadiusSessions sessions = new RadiusSessions(cluster.records, clock, cluster.watches::watchesSessionRecords);
    private final RadiusAccess access = access(Scheduler.SYSTEM);

    RadiusAccess access(Scheduler scheduler) {
        return new RadiusAccess(
                cluster.allocations, cluster.pools, cluster.catalogue, sessions, cluster.radiusCounters, scheduler);
    }

    /** Of this node, or of another one, as far as it matters: each call makes one. */
    RadiusAccounting accounting() {
        return new RadiusAccounting(
                cluster.allocations.lineLeases(),
                cluster.lookupService,
                cluster.pools,
                sessions,
                clock,
                cluster.radiusCounters,
                dropped);
    }

    /** Happens when this node looks at its clock the next time. */
    void meanwhile(Runnable event) {
        meanwhile.set(event);
    }

    void createPool(String id, String cidr, long ttlSeconds) {
        cluster.pools
                .create(
                        pool(id, cidr, ttlSeconds),
                        "",
                        Idempotency.NONE,
                        LocalCluster.deadline().withForce(true))
                .join();
    }

    void changeLeaseTime(String id, long ttlSeconds) {
        Requests.PoolChange change =
                new Requests.PoolChange(pool(id, "", ttlSeconds), Set.of("default_ttl_seconds"), false, null);
        cluster.pools.update(change, Idempotency.NONE, LocalCluster.deadline()).join();
    }

    private static PoolSpec pool(String id, String cidr, long ttlSeconds) {
        return NewPools.of(id, cidr, 0, "", List.of(), List.of(), "", ttlSeconds, Map.of());
    }

    /** Gives the address. */
    String login(RadiusPacket packet, String pool) {
        return login(packet, pool, "Framed-IP-Address");
    }

    /** Gives one attribute of the reply. */
    String login(RadiusPacket packet, String pool, String attribute) {
        return access.accept(packet, options(List.of(pool.split(",", -1))), LocalCluster.deadline())
                .join()
                .get(attribute)
                .get(0);
    }

    /** From the pools of the ISP that has the realm. */
    void loginByRealm(RadiusPacket packet) {
        access.accept(packet, options(List.of()), LocalCluster.deadline()).join();
    }

    private LoginOptions options(List<String> poolIds) {
        return new LoginOptions(poolIds, "", false, true, null, null, interval, NetmaskMeaning.AUTO, false);
    }

    List<AllocationView> held(String subscriber) {
        return cluster.lookupService
                .bySubscriber(subscriber, null, Requests.Freshness.ANY, LocalCluster.deadline())
                .join()
                .allocations();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
