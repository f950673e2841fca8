package io.nexus.server.config;

import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The entries of the RADIUS clients file, indexed by their networks. Immutable. */
public final class RadiusClients {
    private final List<RadiusClient> all;
    private final PrefixTable<RadiusClient> byNetwork;

    public RadiusClients(List<RadiusClient> entries) {
        all = List.copyOf(entries);
        Map<Prefix, RadiusClient> networks = new HashMap<>();
        all.forEach(client -> client.networks().forEach(network -> networks.put(network, client)));
        byNetwork = new PrefixTable<>(networks);
    }

    public List<RadiusClient> all() {
        return all;
    }

    /** Returns the entry with the longest prefix that contains the address, or null. */
    public @Nullable RadiusClient find(InetAddress address) {
        return byNetwork.find(address);
    }
}
