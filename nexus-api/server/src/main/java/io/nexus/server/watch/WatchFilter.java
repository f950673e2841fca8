package io.nexus.server.watch;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.access.Scope;
import io.nexus.server.watch.keyspace.BlockKeys;
import io.nexus.server.watch.keyspace.CatalogueSubtrees;
import io.nexus.server.watch.keyspace.KeyPath;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filter of one watch. A value matches if it is in the scope and any of the selectors matches it.
 *
 * @param gateway if not empty, an allocation must also have this gateway id
 */
record WatchFilter(List<Selector> selectors, String gateway, WatchScope scope) {
    static final int MAX_NAMES = 1_000;
    private static final String PREFIXES = "prefixes";
    /** The subtree with the subscribers' records. */
    private static final String SUBSCRIBERS = "subscribers";

    WatchFilter {
        selectors = List.copyOf(selectors);
    }

    /**
     * Validates a request and builds its filter.
     *
     * @param subtrees the names of the subtrees that have a change source
     * @throws ProblemException naming the invalid field
     */
    static WatchFilter of(Watches.Request request, Set<String> subtrees) {
        int names = request.pools().size()
                + request.subscribers().size()
                + request.prefixes().size();
        if (names > MAX_NAMES) {
            throw invalidField(
                    PREFIXES, "A watch may name at most " + MAX_NAMES + " pools, subscribers and prefixes in total.");
        }
        rejectIfInvalid("gateway_id", Ids.attachmentProblem(request.gateway(), Attachment.GATEWAY_BYTES_MAX));
        List<Selector> selectors = new ArrayList<>();
        for (String pool : request.pools()) {
            rejectIfInvalid("pools", Ids.poolProblem(pool));
            selectors.add(Selector.pool(pool));
        }
        for (String subscriber : request.subscribers()) {
            rejectIfInvalid("subscribers", Ids.subscriberProblem(subscriber));
            selectors.add(Selector.allocations(null, subscriber));
            if (subtrees.contains(SUBSCRIBERS)) {
                selectors.add(Selector.subtree(SUBSCRIBERS, List.of(Ids.subscriber(subscriber))));
            }
        }
        for (String prefix : request.prefixes()) {
            selectors.addAll(selectors(KeyPath.parse(PREFIXES, prefix).elements(), prefix, subtrees));
        }
        return new WatchFilter(
                selectors.isEmpty() ? List.of(Selector.EVERYTHING) : selectors, request.gateway(), WatchScope.ALL);
    }

    /** Restricts the filter to a caller's scope. Throws PERMISSION_DENIED if it names a pool outside the scope. */
    WatchFilter within(Scope callerScope) {
        List<String> pools =
                selectors.stream().map(Selector::pool).filter(Objects::nonNull).toList();
        WatchScope restricted = new WatchScope(callerScope, pools);
        ProblemException refusal = restricted.refusal();
        if (refusal != null) {
            throw refusal;
        }
        return new WatchFilter(selectors, gateway, restricted);
    }

    boolean matches(Watched value) {
        if (!gateway.isEmpty()
                && value instanceof Watched.Allocated lease
                && !lease.gateway().equals(gateway)) {
            return false;
        }
        for (Selector selector : selectors) {
            if (selector.matches(value)) {
                return scope.allows(value);
            }
        }
        return false;
    }

    /** Returns the watched paths of a subtree. */
    List<List<String>> pathsOf(String subtree) {
        return selectors.stream()
                .filter(selector -> subtree.equals(selector.subtree()))
                .map(Selector::path)
                .toList();
    }

    /**
     * Returns a hash for resume tokens. It is the same for the same filter on every node, and rarely for another
     * filter or other contents of the scope.
     */
    int hash() {
        return selectors.stream().map(Selector::tokenText).sorted().toList().hashCode()
                + scope.hash()
                + gateway.hashCode();
    }

    private static List<Selector> selectors(List<String> path, String text, Set<String> subtrees) {
        if (path.isEmpty()) {
            List<Selector> all = new ArrayList<>(List.of(Selector.EVERYTHING));
            Stream.concat(CatalogueSubtrees.NAMES.stream(), subtrees.stream())
                    .forEach(name -> all.add(Selector.subtree(name, List.of())));
            return all;
        }
        List<String> rest = path.subList(1, path.size());
        return List.of(
                switch (path.get(0)) {
                    case "pools" -> pools(rest, text);
                    case "allocations" -> allocations(rest, text);
                    default -> {
                        if (!subtrees.contains(path.get(0)) && !CatalogueSubtrees.NAMES.contains(path.get(0))) {
                            throw unwatchable(text);
                        }
                        boolean isOfSubscribers = path.get(0).equals(SUBSCRIBERS);
                        yield Selector.subtree(
                                path.get(0),
                                isOfSubscribers
                                        ? rest.stream().map(Ids::subscriber).toList()
                                        : rest);
                    }
                });
    }

    private static Selector pools(List<String> path, String text) {
        if (path.isEmpty()) {
            return Selector.ALL_POOLS;
        }
        if (path.size() == 1) {
            return Selector.ofPool(path.get(0), null);
        }
        if (path.get(1).equals(BlockKeys.DIRECTORY)) {
            List<String> block = path.subList(2, path.size());
            return Selector.blocks(path.get(0), block.isEmpty() ? null : BlockKeys.prefix(PREFIXES, block));
        }
        boolean isLeaf =
                path.size() == 2 && (path.get(1).equals("config") || path.get(1).equals("threshold"));
        if (!isLeaf) {
            throw unwatchable(text);
        }
        return Selector.ofPool(path.get(0), path.get(1));
    }

    private static Selector allocations(List<String> path, String text) {
        String index = path.isEmpty() ? "by-pool" : path.get(0);
        String first = path.size() > 1 ? path.get(1) : null;
        return switch (index) {
            case "by-pool" -> withAddressAt(Selector.allocations(first, null), path, 2, text);
            case "by-subscriber" ->
                withAddressAt(Selector.allocations(path.size() > 2 ? path.get(2) : null, first), path, 3, text);
            case "by-ip" -> withAddressAt(Selector.space(PoolSpec.DEFAULT_SPACE), path, 1, text);
            case "by-space" ->
                withAddressAt(first == null ? Selector.ALL_ALLOCATIONS : Selector.space(first), path, 2, text);
            default -> throw unwatchable(text);
        };
    }

    /** Restricts the selector to the address at the given index of the path, if the path is that long. */
    private static Selector withAddressAt(Selector selector, List<String> path, int addressIndex, String text) {
        if (path.size() <= addressIndex) {
            return selector;
        }
        Parsed<Prefix> address = AddressText.parseAddress(path.get(addressIndex));
        if (path.size() > addressIndex + 1 || !address.isOk()) {
            throw invalidField(PREFIXES, "The key " + text + " does not end with an address.");
        }
        return selector.withAddress(selector.space(), address.get());
    }

    private static ProblemException unwatchable(String text) {
        return invalidField(PREFIXES, "Nothing can be watched at " + text + ".");
    }

    private static void rejectIfInvalid(String field, @Nullable String problem) {
        if (problem != null) {
            throw invalidField(field, problem);
        }
    }

    private static ProblemException invalidField(String field, String message) {
        return Problem.field(field, "%s", message).exception();
    }
}
