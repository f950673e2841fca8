package io.nexus.server.service.bng;

import io.nexus.cluster.common.Remedy;
import io.nexus.statemachine.model.Bng;
import java.util.Optional;
import java.util.stream.Stream;

/** Words the command that releases the leases of a BNG which has failed, but does not count as silent yet. */
public final class FailedBngRelease {
    private FailedBngRelease() {}

    /**
     * Returns nothing if the command would also release the leases of another BNG. A lease records the name of its BNG, or the NAS
     * address if there is no name, so no other label selects the leases of a BNG that is not silent.
     *
     * @param others the identities of all other BNGs
     */
    public static Optional<String> command(Bng bng, Stream<Bng> others) {
        return Stream.of(bng.name(), bng.ipv4(), bng.ipv6())
                .filter(label -> !label.isEmpty())
                .findFirst()
                .filter(label -> others.noneMatch(other -> other.hasLabel(label)))
                .map(label ->
                        Remedy.nexus("release").option("--all-of-bng", label).text());
    }
}
