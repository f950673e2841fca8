package io.nexus.server.service.bng;

import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.BngLink;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the BNGs with one name or address. It gives {@link BngSurvey} only the rows that can affect the result, so that the cost depends
 * on the pools of those BNGs and on the number of identities, but not on the rows of other BNGs.
 */
public final class BngLookup {
    private BngLookup() {}

    /** Returns what {@link BngSurvey#matching} would return for all pools. */
    public static List<BngStatus> find(
            Predicate<Bng> filter,
            PoolDirectory directory,
            Map<Integer, ReadPosition> positions,
            Collection<SyncCaller> callers,
            Scope reader,
            long nowMillis) {
        List<BngLink> links = new ArrayList<>(directory.bngLinks());
        callers.forEach(caller -> links.add(new BngLink(identityOf(caller), null)));
        Set<Bng> related = related(filter, links);

        Map<Integer, List<BngRow>> rows = new HashMap<>();
        for (Bng identity : related) {
            directory
                    .poolsOf(identity)
                    .forEach((instance, row) -> rows.computeIfAbsent(instance, absent -> new ArrayList<>())
                            .add(row));
        }
        // The status of a BNG on the API also names the pools that its calls reach, in which it may have no row.
        List<PoolEntry> pools = related.stream().anyMatch(Bng::isOnApi)
                ? directory.all()
                : rows.keySet().stream()
                        .map(directory::byInstance)
                        .filter(Objects::nonNull)
                        .map(opened -> directory.byId(opened.spec().id())) // the catalogue's entry, as in all()
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList();
        return BngSurvey.matching(
                filter,
                pools,
                instance -> rows.getOrDefault(instance, List.of()),
                directory,
                positions,
                callers.stream()
                        .filter(caller -> related.contains(identityOf(caller)))
                        .toList(),
                reader,
                nowMillis);
    }

    private static Bng identityOf(SyncCaller caller) {
        return Bng.ofApi(caller.key().gateway());
    }

    /** Returns the identities that pass the filter, and all that a chain of aliases or possible joins connects with them. */
    private static Set<Bng> related(Predicate<Bng> filter, List<BngLink> links) {
        Set<Bng> found = new HashSet<>();
        Deque<Predicate<Bng>> searches = new ArrayDeque<>(List.of(filter));
        while (!searches.isEmpty()) {
            Predicate<Bng> search = searches.remove();
            for (BngLink link : links) {
                Bng alias = Objects.requireNonNullElse(link.alias(), link.identity());
                if (search.test(link.identity()) || search.test(alias)) {
                    for (Bng identity : List.of(link.identity(), alias)) {
                        if (found.add(identity)) {
                            searches.add(other -> BngSurvey.mayJoin(identity, other));
                        }
                    }
                }
            }
        }
        return found;
    }
}
