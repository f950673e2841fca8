package io.nexus.server.radius;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.radius.packet.AttributeForms;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.PoolService;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the source of each address attribute of a login. A static address in the reply goes first, then a pool that the
 * reply names, then the first of the login's pools that serves the attribute. Thread-safe, never blocks.
 */
final class LeaseSourceSelector {
    private final PoolService pools;
    private final CatalogueServices catalogue;
    private final LineLeaseService leases;
    private final StaticAddresses statics;
    private final RoutedBlocks routes;

    LeaseSourceSelector(PoolService pools, CatalogueServices catalogue, LineLeaseService leases) {
        this.pools = pools;
        this.catalogue = catalogue;
        this.leases = leases;
        this.statics = new StaticAddresses(pools);
        this.routes = new RoutedBlocks(statics);
    }

    /** @param poolIds empty if only the reply's static addresses and named pools count */
    CompletableFuture<List<LeaseSource>> select(
            RadiusPacket packet,
            List<String> poolIds,
            @Nullable IspSpec isp,
            LoginOptions options,
            CallContext context) {
        String space = options.space();
        List<RadiusAttribute> named = withNamedPool(packet, options);
        List<CompletableFuture<LeaseSource>> candidates = new ArrayList<>();
        for (RadiusAttribute attribute : named) {
            String id = namedPool(packet, attribute);
            if (!leases.isKnown(id, context)) {
                catalogue.replicaFreshness().requireRecentCatalogue(); // otherwise it is a pool on the BNG
                requireRestoredCatalogue(context);
            } else if (!context.tenantIds().isForeignToLogin(id, poolIds, isp)) {
                candidates.add(source(id, context));
            }
        }
        poolIds.forEach(id -> candidates.add(source(id, context)));
        return Futures.all(candidates).thenApply(sources -> {
            Map<RadiusAttribute, LeaseSource> first = new EnumMap<>(RadiusAttribute.class);
            for (LeaseSource source : sources) {
                if (!named.contains(source.attribute()) || source.id().equals(namedPool(packet, source.attribute()))) {
                    first.putIfAbsent(source.attribute(), source);
                }
            }
            String staticSpace =
                    space.isEmpty() && !sources.isEmpty() ? sources.get(0).space() : space;
            List<LeaseSource> selected =
                    withStatics(packet, options.isStaticOnly() ? Map.of() : first, staticSpace, context);
            return routes.addTo(selected, packet, options.netmask(), staticSpace, context);
        });
    }

    /** Returns whether the reply names a pool that the local catalogue lacks, and that {@link #select} leaves to the BNG. */
    boolean namesUnknownPool(RadiusPacket packet, LoginOptions options, CallContext context) {
        return withNamedPool(packet, options).stream()
                .anyMatch(attribute -> !leases.isKnown(namedPool(packet, attribute), context));
    }

    private static List<RadiusAttribute> withNamedPool(RadiusPacket packet, LoginOptions options) {
        List<RadiusAttribute> named = new ArrayList<>();
        for (RadiusAttribute attribute : RadiusAttribute.values()) {
            if (!options.isStaticOnly() && !namedPool(packet, attribute).isEmpty()) {
                named.add(attribute);
            }
        }
        return named;
    }

    /** Keeps a login from being admitted without an address, only because its ISP or pool group is not restored yet. */
    static void requireRestoredCatalogue(CallContext context) {
        if (context.directory().isRestoringCatalogue()) {
            throw Problem.of(
                            Reason.SEGMENT_RECOVERING,
                            "A restore may yet bring back this login's ISP or pool group. Try again shortly, or finish an interrupted restore with --again.")
                    .exception();
        }
    }

    private List<LeaseSource> withStatics(
            RadiusPacket packet, Map<RadiusAttribute, LeaseSource> dynamic, String space, CallContext context) {
        List<LeaseSource> selected = new ArrayList<>();
        for (RadiusAttribute attribute : RadiusAttribute.values()) {
            List<String> staticValues =
                    AttributeForms.ofAddress(attribute).valuesIn(name -> packet.values("reply:" + name));
            staticValues.removeIf(AttributeForms::asksForAddress);
            LeaseSource source = dynamic.get(attribute);
            if (staticValues.isEmpty() && source != null) {
                selected.add(source);
            }
            staticValues.forEach(text -> statics.source(attribute, text, space, context)
                    .filter(found -> !selected.contains(found))
                    .ifPresent(selected::add));
        }
        return selected;
    }

    static String namedPool(RadiusPacket packet, RadiusAttribute attribute) {
        return packet.text("reply:" + AddressAttributes.poolAttribute(attribute));
    }

    private CompletableFuture<LeaseSource> source(String id, CallContext context) {
        PoolEntry local = context.directory().byId(id);
        return local == null
                ? catalogue
                        .groups()
                        .get(id, context)
                        .thenCompose(group -> source(id, group.entry().pools(), context))
                        .exceptionallyCompose(thrown -> Problems.of(thrown).reason() == Reason.NO_SUCH_POOL
                                ? source(id, List.of(id), context)
                                : CompletableFuture.failedFuture(thrown))
                : CompletableFuture.completedFuture(source(id, List.of(id), local, context));
    }

    private CompletableFuture<LeaseSource> source(String id, List<String> poolIds, CallContext context) {
        return pools.get(poolIds.get(0), context).thenApply(first -> source(id, poolIds, first.entry(), context));
    }

    private LeaseSource source(String id, List<String> poolIds, PoolEntry first, CallContext context) {
        PoolSpec spec = first.spec();
        long seconds = RadiusLease.seconds(spec);
        for (String poolId : poolIds.subList(1, poolIds.size())) {
            PoolEntry pool = context.directory().byId(poolId);
            if (pool != null) {
                seconds = Math.min(seconds, RadiusLease.seconds(pool.spec()));
            }
        }
        return new LeaseSource(id, poolIds, spec.space(), RadiusAttribute.of(spec), seconds, null);
    }
}
