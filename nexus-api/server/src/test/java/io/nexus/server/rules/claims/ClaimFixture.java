package io.nexus.server.rules.claims;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cluster.error.Problems;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** A node, and BNGs that call its services. Every request names {@code p}, a pool or a pool group. */
public final class ClaimFixture implements AutoCloseable {
    public static final int TTL = 120;
    public static final String OK = "OK";

    /** What {@code p} is. The other pool of a group drains until a test needs it. */
    public enum Layout {
        POOL,
        BLOCKS,
        PREFIXES,
        GROUP_HOME,
        GROUP_ELSEWHERE
    }

    public final HttpFixture http = new HttpFixture();
    public final LocalCluster cluster = http.cluster;
    public final Caller first = new Caller("bng-1");
    public final Caller second = new Caller("bng-2");
    public final Caller anonymous = new Caller("");
    /** The pool that serves the requests. It has 16 addresses. */
    public String pool = "p";

    boolean sendsRequestIds = true;
    private int sequence;

    public void create(Layout layout) {
        cluster.router.expiryLimits(new ExpiryLimits(TimeUnit.DAYS.toMillis(1), 0).at(FeatureLevel.HIGHEST, false));
        String terms = "\"ttl\":120,\"hold_seconds\":120";
        String whole = "\"all_addresses\":true";
        switch (layout) {
            case POOL -> http.pool("p", "10.0.0.0/28", terms, whole);
            case BLOCKS -> http.pool("p", "10.0.0.0/28", terms, whole, "\"block_length\":30");
            case PREFIXES -> http.pool("p", "2001:db8::/52", terms, "\"prefix\":56");
            case GROUP_HOME, GROUP_ELSEWHERE -> {
                http.pool("front", "10.1.0.0/28", terms, whole);
                do {
                    pool = "member" + ++sequence;
                    http.pool(pool, "10.0." + sequence + ".0/28", terms, whole);
                } while ((entry().segment() == cluster.directory.byId("front").segment())
                        != (layout == Layout.GROUP_HOME));
                assertThat(http.post("/api/v1/groups", "{\"id\":\"p\",\"pools\":[\"front\",\"" + pool + "\"]}")
                                .status())
                        .isEqualTo(201);
                drain("front", true);
            }
        }
        pass(1);
    }

    public void drain(String id, boolean drains) {
        assertThat(http.send("PATCH", "/api/v1/pools/" + id, "{\"draining\":" + drains + "}")
                        .status())
                .isEqualTo(200);
    }

    public PoolEntry entry() {
        return cluster.directory.byId(pool);
    }

    /** Advances the clock in steps at each of which the leaders end what is due. */
    public void pass(int seconds) {
        for (int left = seconds; left > 0; left -= 5) {
            cluster.passSeconds(Math.min(5, left));
        }
    }

    /** Gives newcomers at a third BNG up to this many addresses, and returns the addresses. */
    public List<String> fill(int count) {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            assertThat(result(() -> addresses.add(
                            new Caller("bng-3").allocate("new" + ++sequence).getIp())))
                    .isIn(OK, "POOL_EXHAUSTED");
        }
        return addresses;
    }

    public UnitRow row(Allocation lease) {
        PoolEntry entry = cluster.directory.byId(lease.getPoolId());
        long unit = AddressPlan.of(entry.spec())
                .unit(RequestValidator.requested(lease.getIp(), entry.spec()))
                .orElseThrow();
        byte[] value = cluster.store.segment(entry.segment()).get(RowKeys.allocation(entry.instance(), unit));
        return value == null ? null : UnitRow.decode(value);
    }

    public boolean isSuspect(Allocation lease) {
        return row(lease) != null && row(lease).suspicion() != null;
    }

    /** Returns {@link #OK}, or the reason for which the call fails. */
    public static String result(Runnable call) {
        try {
            call.run();
            return OK;
        } catch (CompletionException e) {
            return Problems.of(e).reason().name();
        }
    }

    private String requestId() {
        return sendsRequestIds ? "r" + ++sequence : "";
    }

    @Override
    public void close() {
        http.close();
    }

    /** A caller that sends this gateway id in every request. */
    public final class Caller {
        private final String id;

        Caller(String id) {
            this.id = id;
        }

        public AllocateRequest.Builder request(String subscriber) {
            return AllocateRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setPoolId("p")
                    .setGatewayId(id)
                    .setRequestId(requestId());
        }

        public Allocation allocate(String subscriber) {
            return allocate(request(subscriber));
        }

        public Allocation allocate(AllocateRequest.Builder request) {
            return ProtoMapper.allocation(cluster.allocations
                    .allocate(request.build(), LocalCluster.deadline())
                    .join()
                    .view());
        }

        public Allocation offer(String subscriber) {
            return ProtoMapper.allocation(cluster.allocations
                    .offer(request(subscriber).build(), LocalCluster.deadline())
                    .join()
                    .view());
        }

        String confirm(Allocation offer) {
            ConfirmRequest request = ConfirmRequest.newBuilder()
                    .setSubscriberId(offer.getSubscriberId())
                    .setPoolId("p")
                    .setIp(offer.getIp())
                    .setGatewayId(id)
                    .setRequestId(requestId())
                    .build();
            return send(cluster.allocations::confirm, request);
        }

        RenewRequest.Builder renewal(Allocation lease) {
            return RenewRequest.newBuilder()
                    .setSubscriberId(lease.getSubscriberId())
                    .setPoolId("p")
                    .setGeneration(lease.getGeneration())
                    .setGatewayId(id)
                    .setRequestId(requestId());
        }

        String renew(Allocation lease) {
            return renew(renewal(lease));
        }

        String renew(RenewRequest.Builder request) {
            return send(cluster.allocations::renew, request.build());
        }

        public String reclaim(Allocation lease) {
            return renew(renewal(lease).setPoolId(lease.getPoolId()).setInUse(lease));
        }

        public ReleaseRequest.Builder end(Allocation lease) {
            return ReleaseRequest.newBuilder()
                    .setSubscriberId(lease.getSubscriberId())
                    .setPoolId("p")
                    .setGeneration(lease.getGeneration())
                    .setGatewayId(id)
                    .setRequestId(requestId());
        }

        public String release(Allocation lease) {
            return release(end(lease));
        }

        public String release(ReleaseRequest.Builder request) {
            return send(cluster.allocations::release, request.build());
        }

        String decline(Allocation lease) {
            return send(cluster.allocations::decline, end(lease).build());
        }

        public long releaseGateway() {
            return cluster.gateways
                    .release(id, "", requestId(), 0, LocalCluster.deadline())
                    .join()
                    .total();
        }

        private <R> String send(BiFunction<R, CallContext, CompletableFuture<?>> service, R request) {
            return result(() -> service.apply(request, LocalCluster.deadline()).join());
        }
    }
}
