package io.nexus.cli.transfer.export;

import io.nexus.api.v1.Allocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the holders under which an export writes the suspect addresses of one pool. An address is <em>suspect</em> if
 * Nexus has only inferred the end of its lease, so that a session may still use it.
 *
 * <p>The last holder keeps the address, unless the reading system could confuse it with the holder of another row. For
 * example, if ann has the suspect 10.0.0.2 and a lease on 10.0.0.3, sqlippool could give her second line the address of the
 * first. The export therefore gives 10.0.0.2 to the placeholder {@code suspect-10.0.0.2}.
 */
public final class SuspectLeases {
    private final Consumer<Allocation> out;
    private final List<Allocation> suspects = new ArrayList<>();

    /** Hashes keep the heap small for a large pool. A collision only causes a needless placeholder. */
    private final IntStream.Builder identifierHashes = IntStream.builder();

    public SuspectLeases(Consumer<Allocation> out) {
        this.out = out;
    }

    /** Passes a lease on at once, and keeps a suspect address for {@link #finish}. */
    public void add(Allocation row) {
        hashesOf(row).forEach(identifierHashes);
        if (row.getState().equals("SUSPECT")) {
            suspects.add(row);
        } else {
            out.accept(row);
        }
    }

    /** Passes the suspect addresses on, and returns their number. Call it once, after the pool's last row. */
    public int finish() {
        Map<Integer, Integer> rowsByHash = new HashMap<>();
        suspects.stream().flatMapToInt(SuspectLeases::hashesOf).forEach(hash -> rowsByHash.put(hash, 0));
        identifierHashes.build().forEach(hash -> rowsByHash.computeIfPresent(hash, (key, rows) -> rows + 1));
        for (Allocation row : suspects) {
            boolean isAmbiguous = hashesOf(row).anyMatch(hash -> rowsByHash.getOrDefault(hash, 0) > 1);
            out.accept(isAmbiguous ? withPlaceholder(row) : row);
        }
        return suspects.size();
    }

    /** Ignores case, as MySQL does. */
    private static IntStream hashesOf(Allocation row) {
        String circuit = row.getCircuitId().isEmpty() ? "" : row.getGatewayId() + " " + row.getCircuitId();
        return Stream.of(row.getSubscriberId(), ClientIds.mac(row), row.getDuid(), circuit)
                .filter(identifier -> !identifier.isEmpty())
                .mapToInt(identifier -> identifier.toLowerCase(Locale.ROOT).hashCode())
                .distinct();
    }

    private static Allocation withPlaceholder(Allocation row) {
        return row.toBuilder()
                .setSubscriberId("suspect-" + row.getIp())
                .clearMac()
                .clearDuid()
                .clearIaid()
                .clearCircuitId()
                .build();
    }
}
