package io.nexus.server.radius;

import io.nexus.server.radius.packet.AttributeForms;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.report.AllocatorCounters;
import io.nexus.server.radius.report.MissingAttributes;
import io.nexus.server.radius.session.GrantedLease;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.events.RefusalQueue;
import io.nexus.server.service.events.RefusedRequest;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the RADIUS report and the table of refusals which logins get addresses from Nexus, and which get none or would get none. Thread-safe; never blocks. */
public final class LoginObserver {
    private static final Logger LOG = LoggerFactory.getLogger(LoginObserver.class);

    private final AllocatorCounters counters;
    private final RefusalQueue refusals;
    private final MissingAttributes missingAttributes;
    private final LogLimiter logLimiter = new LogLimiter(Duration.ofSeconds(10));

    LoginObserver(AllocatorCounters counters, MissingAttributes missingAttributes, RefusalQueue refusals) {
        this.refusals = refusals;
        this.missingAttributes = missingAttributes;
        this.counters = counters;
    }

    void granted(RadiusPacket login, List<GrantedLease> leases) {
        Bng bng = bngOf(login);
        if (!leases.isEmpty()) {
            missingAttributes.checkLogin(bng, login);
        }
        for (GrantedLease lease : leases) {
            PoolEntry pool = lease.view().pool();
            if (pool != null && lease.source().requested() == null) {
                counters.drawnByNexus(bng, pool);
            }
        }
    }

    /** Notes a subscriber's login to which no pool applies, unless the reply has an address or names a pool of the BNG. */
    public void passedWithoutPool(RadiusPacket login, @Nullable Scope caller) {
        Function<String, List<String>> reply = name -> login.values("reply:" + name);
        if (Stream.of(RadiusAttribute.values())
                .flatMap(kind -> Stream.concat(
                        AttributeForms.ofAddress(kind).valuesIn(reply).stream(),
                        reply.apply(AddressAttributes.poolAttribute(kind)).stream()))
                .anyMatch(value -> !AttributeForms.asksForAddress(value))) {
            return;
        }
        Bng bng = bngOf(login);
        counters.loginWithoutAddress(bng, login.subscriber());
        String cause = login.realm().isEmpty() ? "the user name has no realm" : "no ISP has the realm " + login.realm();
        refusals.add(login.refused(
                "",
                RefusedRequest.NO_POOL,
                "The login passed without an address, because " + cause
                        + " and the BNG's entry names no pool. A BNG without a pool of its own ends such a session.",
                caller));
        if (logLimiter.tryAcquire()) {
            LOG.atWarn()
                    .addKeyValue("bng", AttributeText.identifier(bng.describe()))
                    .addKeyValue("user", AttributeText.identifier(login.subscriber()))
                    .log(
                            "Passed a RADIUS login without an address, because no pool applies. Set `pools` in the clients file, or create an ISP for the realm.");
        }
    }

    /**
     * Checks that the user of a copied report would get an address at a login. A dual-stack user needs only the IPv4 pool, because
     * many BNGs assign IPv6 themselves.
     *
     * @param poolIds those that the login would name; empty for those of the realm's ISP
     */
    public void copied(RadiusPacket report, List<String> poolIds, String space, CallContext context) {
        Set<RadiusAttribute> used = EnumSet.noneOf(RadiusAttribute.class);
        for (Prefix address : report.addresses()) {
            PoolEntry pool = context.directory().containing(space.isEmpty() ? PoolSpec.DEFAULT_SPACE : space, address);
            if (pool != null) {
                used.add(RadiusAttribute.of(pool.spec()));
            }
        }
        if (used.isEmpty() || report.isServiceSession()) {
            return;
        }
        if (used.contains(RadiusAttribute.FRAMED_IP_ADDRESS)) {
            used.retainAll(Set.of(RadiusAttribute.FRAMED_IP_ADDRESS));
        }
        IspEntry isp = context.resolver().ispPools().catalogue().ispOfRealm(report.realm());
        if (!serves(poolIds.isEmpty() && isp != null ? isp.spec().pools() : poolIds, used, context)) {
            counters.copyWithoutPool(bngOf(report), report.subscriber());
        }
    }

    private static boolean serves(List<String> poolIds, Set<RadiusAttribute> kinds, CallContext context) {
        boolean isServed = false;
        for (String id : poolIds) {
            GroupEntry group = context.resolver().localGroup(id);
            PoolEntry pool = context.directory()
                    .byId(
                            group == null || group.pools().isEmpty()
                                    ? id
                                    : group.pools().get(0));
            if (pool == null) {
                return false; // one missing pool fails the whole login
            }
            isServed |= kinds.contains(RadiusAttribute.of(pool.spec()));
        }
        return isServed;
    }

    /** Nothing may have validated the packet's {@code gateway_id} yet, and counting must not fail a login. */
    private static Bng bngOf(RadiusPacket packet) {
        boolean isValid = Ids.attachmentProblem(packet.bngId(), Bng.COMPONENT_BYTES_MAX) == null;
        return PacketIdentity.bngOf(isValid ? packet : new RadiusPacket(packet.attributes(), "", "", 0));
    }
}
