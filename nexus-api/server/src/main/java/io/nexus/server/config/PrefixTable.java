package io.nexus.server.config;

import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps an address to the value of the longest prefix that contains it. Immutable. */
final class PrefixTable<T> {
    private final Map<Prefix, T> values;
    private final NavigableSet<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

    PrefixTable(Map<Prefix, T> values) {
        this.values = new HashMap<>(values);
        values.keySet().forEach(prefix -> lengths.add(prefix.length()));
    }

    Stream<Map.Entry<Prefix, T>> entries() {
        return values.entrySet().stream();
    }

    @Nullable
    T find(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        Family family = bytes.remaining() == Integer.BYTES ? Family.IPV4 : Family.IPV6;
        long hi = family == Family.IPV4 ? 0 : bytes.getLong();
        long lo = family == Family.IPV4 ? Integer.toUnsignedLong(bytes.getInt()) : bytes.getLong();
        for (int length : lengths.tailSet(family.bits(), true)) {
            T value = values.get(Prefix.masked(family, hi, lo, length));
            if (value != null) {
                return value;
            }
        }
        return null;
    }
}
