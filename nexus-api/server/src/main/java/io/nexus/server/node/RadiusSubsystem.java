package io.nexus.server.node;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.server.access.AccessControl;
import io.nexus.server.config.HostPort;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.transport.ClusterDecisions;
import io.nexus.server.radius.transport.CountingListener;
import io.nexus.server.radius.transport.ExemptionMatcher;
import io.nexus.server.radius.transport.RadiusEndpoint;
import io.nexus.server.service.Readiness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link RadiusEndpoint} to the node's services, and reports its problems in the node's status. */
final class RadiusSubsystem implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RadiusSubsystem.class);

    private final RadiusConfig config;
    private final NodeBase base;
    private final Readiness readiness;
    private final RadiusEndpoint endpoint;
    private final UpstreamSurvey upstreams;

    RadiusSubsystem(
            RadiusConfig config,
            NodeBase base,
            Services services,
            NodeReadiness readiness,
            AccessControl access,
            FatalHandler fatal)
            throws IOException {
        this.config = config;
        this.base = base;
        this.readiness = readiness;
        this.upstreams = services.upstreams;
        InetAddress source = config.sourceAddr().isEmpty() ? null : InetAddress.getByName(config.sourceAddr());
        endpoint = new RadiusEndpoint(
                source,
                new RadiusEndpoint.Dependencies(
                        base.radiusClients(),
                        new ClusterDecisions(
                                services.radius,
                                access,
                                base.setup().config().limits().requestTimeout(),
                                base.meters(),
                                base.setup().self(base.identity().nodeId()).name(),
                                base.radiusClients()),
                        readiness::canCommit,
                        upstreams,
                        new CountingListener(services.radiusCounters),
                        services.clock,
                        base.meters(),
                        fatal));
    }

    /** Opens the ports. Call {@link #close} if this method fails. */
    void start() throws IOException {
        HostPort auth = config.authAddr();
        try {
            if (auth != null) {
                endpoint.listenForLogins(resolve(auth));
            }
            endpoint.listenForAccounting(resolve(config.acctAddr()));
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + ". radius.auth_addr and radius.acct_addr must be addresses of this machine whose"
                            + " UDP ports are free. FreeRADIUS takes 1812 and 1813 on all addresses by default."
                            + " For a virtual address that another machine holds, set the sysctl"
                            + " net.ipv4.ip_nonlocal_bind or net.ipv6.ip_nonlocal_bind to 1.",
                    e);
        }
        endpoint.start();
        LOG.atInfo()
                .addKeyValue("auth", auth == null ? "off" : auth)
                .addKeyValue("acct", config.acctAddr())
                .addKeyValue("entries", base.radiusClients().get().all().size())
                .log("Listening for RADIUS");
    }

    private static InetSocketAddress resolve(HostPort address) throws IOException {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved() || resolved.getAddress().isAnyLocalAddress()) {
            throw new IOException(
                    "Cannot listen for RADIUS on " + address + ": the name resolves to no single address");
        }
        return resolved;
    }

    int pendingRequests() {
        return endpoint.pendingRequests();
    }

    boolean forwards() {
        return upstreams.local().getUnservedEntriesCount() == 0;
    }

    List<Warning> warnings() {
        String self = base.identity().nodeId();
        RadiusClients clients = base.radiusClients().get();
        List<String> problems = new ArrayList<>(config.warnings(clients));
        problems.addAll(ExemptionMatcher.warnings(clients));
        base.radiusClients().warning().ifPresent(problems::add);
        if (readiness.ready()) { // Until then, the node may lack pools and credentials that exist.
            problems.addAll(RadiusReferenceCheck.warnings(
                    clients,
                    id -> base.pools().byId(id) != null
                            || base.pools().catalogueDirectory().group(id) != null,
                    base.credentials().credentials(),
                    base.gate().clock().millis()));
        }
        List<Warning> warnings = new ArrayList<>();
        problems.forEach(text -> warnings.add(Kind.RADIUS_CLIENTS.about(self, text)));
        for (String port : endpoint.silentUpstreams()) {
            warnings.add(Kind.RADIUS_UPSTREAM_SILENT
                    .about(self, "the RADIUS upstream " + port + " does not respond")
                    .withRemedy("Check that it runs, and that it has this node as a client with the secret of"
                            + " upstream_secret_file, or else the BNGs' secret."));
        }
        return warnings;
    }

    @Override
    public void close() throws IOException {
        endpoint.close();
    }
}
