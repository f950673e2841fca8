package io.nexus.server.service.bng;

import io.nexus.statemachine.model.Bng;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds a BNG in an earlier survey, so that a change of its state can be reported once. Immutable. */
public final class EarlierSurvey {
    private final Map<Bng, List<BngStatus>> byIdentity = new HashMap<>();

    public EarlierSurvey(List<BngStatus> bngs) {
        for (BngStatus bng : bngs) {
            bng.identities()
                    .forEach(identity -> byIdentity
                            .computeIfAbsent(identity, absent -> new ArrayList<>())
                            .add(bng));
        }
    }

    /**
     * Returns the BNG's earlier status, or null if it is new. BNGs on the API can share an identity, so the scope has to match
     * too. A BNG whose key has been replaced by one with another scope is recognized by its pools.
     */
    public @Nullable BngStatus find(BngStatus bng) {
        List<BngStatus> named = bng.identities().stream()
                .flatMap(identity -> byIdentity.getOrDefault(identity, List.of()).stream())
                .toList();
        return named.stream()
                .filter(earlier ->
                        !bng.isOnApi() || earlier.api().tenant() == bng.api().tenant())
                .findFirst()
                .or(() -> named.stream()
                        .filter(earlier -> earlier.pools().stream().anyMatch(part -> bng.in(part.pool()) != null))
                        .findFirst())
                .orElse(null);
    }
}
