package io.nexus.server.radius.transport;

import io.nexus.cluster.peer.v1.ProbeResult;
import io.nexus.cluster.peer.v1.UpstreamHealth;
import io.nexus.cluster.peer.v1.UpstreamPortHealth;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClient.Upstream;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.transport.codec.PacketSigner;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Holds the ports of the AAA servers. It probes those of all proxy entries in the clients file, so that a node without
 * requests knows their health too. Not thread-safe.
 */
final class UpstreamPorts {
    private final Function<InetSocketAddress, UpstreamPort> factory;
    private final Map<InetSocketAddress, UpstreamPort> byAddress = new HashMap<>();
    /** The ports of the proxy entries, each with the signer of its probes. */
    private final Map<UpstreamPort, PacketSigner> probed = new LinkedHashMap<>();

    private List<RadiusClient> entries = List.of();

    UpstreamPorts(Function<InetSocketAddress, UpstreamPort> factory) {
        this.factory = factory;
    }

    UpstreamPort get(InetSocketAddress address) {
        return byAddress.computeIfAbsent(address, factory);
    }

    /** Sends the probes that are due, closes idle sockets, and returns the health of the clients' upstreams. */
    UpstreamHealth check(RadiusClients clients) {
        if (!entries.equals(clients.all())) {
            configure(clients.all());
        }
        byAddress.values().removeIf(port -> port.closeIfIdle() && !probed.containsKey(port));
        probed.forEach(UpstreamPort::probeIfDue);

        UpstreamHealth.Builder health = UpstreamHealth.newBuilder();
        for (UpstreamPort port : probed.keySet()) {
            health.addPortsBuilder()
                    .setName(port.name())
                    .setSilent(port.isSilent())
                    .setProbe(port.probe().result());
        }
        for (RadiusClient entry : entries) {
            if (entry.mode() == RadiusClient.Mode.PROXY
                    && (areAllSilent(entry, Upstream::auth) || areAllSilent(entry, Upstream::accounting))) {
                health.addUnservedEntries(entry.name());
            }
        }
        return health.build();
    }

    private boolean areAllSilent(RadiusClient entry, Function<Upstream, InetSocketAddress> port) {
        return entry.upstreams().stream().map(port).map(this::get).allMatch(UpstreamPort::isSilent);
    }

    private void configure(List<RadiusClient> current) {
        entries = current;
        probed.keySet().forEach(port -> port.probe().close());
        probed.clear();
        for (RadiusClient entry : entries) {
            SharedSecret secret = entry.upstreamSecrets().findFirst().orElse(null);
            if (entry.mode() == RadiusClient.Mode.PROXY && secret != null) {
                for (Upstream upstream : entry.upstreams()) {
                    for (InetSocketAddress address : List.of(upstream.auth(), upstream.accounting())) {
                        probed.computeIfAbsent(get(address), port -> new PacketSigner(secret.bytes()));
                    }
                }
            }
        }
    }

    /** Gives each probe the results of all nodes for its port. */
    void compare(List<UpstreamSurvey.View> views) {
        Map<String, Set<ProbeResult>> results = views.stream()
                .flatMap(view -> view.health().getPortsList().stream())
                .collect(Collectors.groupingBy(
                        UpstreamPortHealth::getName,
                        Collectors.mapping(UpstreamPortHealth::getProbe, Collectors.toSet())));
        probed.keySet().forEach(port -> port.probe().compare(results.getOrDefault(port.name(), Set.of())));
    }
}
