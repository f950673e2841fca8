package io.nexus.api.config;

import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The entries of the RADIUS clients file, indexed by their networks. Immutable. */
public final class RadiusClients {
    private final List<RadiusClient> all;
    private final Map<Prefix, RadiusClient> byNetwork = new HashMap<>();
    private final NavigableSet<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

    public RadiusClients(List<RadiusClient> entries) {
        all = List.copyOf(entries);
        for (RadiusClient client : all) {
            for (Prefix network : client.networks()) {
                byNetwork.put(network, client);
                lengths.add(network.length());
            }
        }
    }

    public List<RadiusClient> all() {
        return all;
    }

    /** Returns the entry with the longest prefix that contains the address, or null. */
    public @Nullable RadiusClient find(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        Family family = bytes.remaining() == Integer.BYTES ? Family.IPV4 : Family.IPV6;
        long hi = family == Family.IPV4 ? 0 : bytes.getLong();
        long lo = family == Family.IPV4 ? Integer.toUnsignedLong(bytes.getInt()) : bytes.getLong();
        for (int length : lengths.tailSet(family.bits(), true)) {
            RadiusClient client = byNetwork.get(Prefix.masked(family, hi, lo, length));
            if (client != null) {
                return client;
            }
        }
        return null;
    }
}
