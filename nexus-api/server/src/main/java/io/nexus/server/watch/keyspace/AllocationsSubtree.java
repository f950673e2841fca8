package io.nexus.server.watch.keyspace;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The subtree {@code /nexus/allocations/}, which shows the same allocations by pool, by subscriber and by address. */
public final class AllocationsSubtree implements Subtree {
    private static final String BY_POOL = "by-pool";
    private static final String BY_SUBSCRIBER = "by-subscriber";
    private static final String BY_IP = "by-ip";
    private static final String BY_SPACE = "by-space";
    private static final Set<Integer> META = Set.of(META_SEGMENT);
    private static final long LAST_HASH = -1; // The hashes are unsigned.
    /** The maximum number of subscribers that one page examines. */
    private static final int MAX_HASHES_PER_PAGE = 16_384;
    /** The bits of a hash that a page token may reveal about a subscriber that the page does not list. */
    private static final long COARSE_HASH_MASK = 0xffff_ff00_0000_0000L;

    private static final Comparator<PoolEntry> BY_ADDRESS = Comparator.comparing(
                    (PoolEntry pool) -> pool.spec().addresses().first())
            .thenComparingInt(PoolEntry::instance);

    private final NodeStore store;
    private final PoolDirectory pools;
    private final PoolRows rows;
    private final Set<Integer> allSegments;

    /**
     * @param segments the number of segments, excluding the meta group
     */
    public AllocationsSubtree(NodeStore store, PoolDirectory pools, int segments) {
        this.store = store;
        this.pools = pools;
        this.rows = new PoolRows(store);
        this.allSegments = IntStream.rangeClosed(1, segments).boxed().collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public String name() {
        return "allocations";
    }

    @Override
    public Subtree within(Scope scope) {
        return new AllocationsSubtree(store, scope.restrict(pools), allSegments.size());
    }

    /* --------------- get --------------- */

    @Override
    public Value get(List<String> path) {
        String index = path.isEmpty() ? "" : path.get(0);
        if (index.equals(BY_POOL) && path.size() == 3) {
            return ofPool(path.get(1), path.get(2));
        } else if (index.equals(BY_IP) && path.size() == 2) {
            return ofSpace(PoolSpec.DEFAULT_SPACE, path.get(1));
        } else if (index.equals(BY_SPACE) && path.size() == 3) {
            return ofSpace(path.get(1), path.get(2));
        } else if (index.equals(BY_SUBSCRIBER) && path.size() == 2) {
            List<AllocationView> allocations = ofSubscriber(path.get(1));
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            allocations.forEach(view -> list.add(ApiV1Json.allocation(view)));
            return new Value(allocations.isEmpty() ? null : list, allSegments);
        } else if (index.equals(BY_SUBSCRIBER) && path.size() == 4) {
            return ofSubscriber(path.get(1)).stream()
                    .filter(view -> view.allocation().poolId().equals(path.get(2))
                            && address(view).equals(path.get(3)))
                    .findFirst()
                    .map(view -> value(view, allSegments))
                    .orElseGet(() -> new Value(null, allSegments));
        }
        return new Value(null, Set.of());
    }

    private Value ofPool(String poolId, String ip) {
        Prefix address = address(ip);
        PoolEntry pool = pools.byId(poolId);
        return pool == null ? new Value(null, META) : allocationAt(pool, address);
    }

    /**
     * Finds the allocation of an address in a space. It tries the newest pool first and then the other segments,
     * because this node may know a new pool before it sees the deletion of an old one that still has the address.
     */
    private Value ofSpace(String space, String ip) {
        Prefix address = address(ip);
        PoolEntry newest = pools.containing(space, address);
        if (newest == null) {
            return new Value(null, META);
        }
        Value found = allocationAt(newest, address);
        Set<Integer> read = new TreeSet<>(found.segments());
        for (int segment : allSegments) {
            if (found.json() != null) {
                return found;
            }
            PoolEntry other = read.contains(segment) ? null : pools.openIn(segment, space, address);
            if (other != null) {
                found = allocationAt(other, address);
                read.add(segment);
            }
        }
        return found.json() != null ? found : new Value(null, read);
    }

    private Value allocationAt(PoolEntry pool, Prefix address) {
        OptionalLong unit = AddressPlan.unitContaining(pool.spec(), address);
        AllocationView allocation = unit.isEmpty() ? null : rows.get(pool, unit.getAsLong());
        return value(allocation, Set.of(pool.segment()));
    }

    private Value value(@Nullable AllocationView view, Set<Integer> segments) {
        return new Value(view == null ? null : ApiV1Json.allocation(view), segments);
    }

    private List<AllocationView> ofSubscriber(String subscriberId) {
        String subscriber = Ids.subscriber(subscriberId);
        return ofHash(SubscriberHash.of(subscriber)).stream()
                .filter(view -> view.allocation().holder().subscriber().equals(subscriber))
                .sorted(Comparator.comparing(view -> view.allocation().prefix()))
                .toList();
    }

    /** Returns the allocations of all subscribers whose id has this hash. */
    private List<AllocationView> ofHash(long hash) {
        List<AllocationView> found = new ArrayList<>();
        store.holdings(hash, (segment, key, stored) -> {
            byte[] value = CutoffsRow.held(store.segment(segment), key, stored);
            PoolEntry pool = value == null ? null : pools.byInstance(RowKeys.instance(key));
            if (pool != null && value != null) {
                found.add(new AllocationView(AllocationRow.decode(value).toAllocation(pool, RowKeys.unit(key)), pool));
            }
        });
        return found;
    }

    /* --------------- list --------------- */

    @Override
    public Page list(List<String> path, String after, int max) {
        if (path.isEmpty()) {
            return names(new TreeSet<>(Set.of(BY_IP, BY_POOL, BY_SPACE, BY_SUBSCRIBER)), Set.of());
        }
        int depth = path.size();
        return switch (path.get(0)) {
            case BY_POOL -> depth == 1 ? PoolsSubtree.ids(pools.all(), after, max) : pool(path, after, max);
            case BY_IP -> depth == 1 ? space(PoolSpec.DEFAULT_SPACE, after, max) : emptyPage();
            case BY_SPACE -> depth == 1 ? spaces() : depth == 2 ? space(path.get(1), after, max) : emptyPage();
            case BY_SUBSCRIBER -> depth == 1 ? subscribers(after, max) : subscriber(path);
            default -> emptyPage();
        };
    }

    private static Page emptyPage() {
        return new Page(List.of(), null, Set.of());
    }

    private static Page names(Set<String> names, Set<Integer> segments) {
        return new Page(names.stream().map(Child::directory).toList(), null, segments);
    }

    private Page spaces() {
        Set<String> names =
                pools.all().stream().map(pool -> pool.spec().space()).collect(Collectors.toSet());
        return names(new TreeSet<>(names), META);
    }

    private Page pool(List<String> path, String after, int max) {
        PoolEntry pool = path.size() == 2 ? pools.byId(path.get(1)) : null;
        return pool == null ? new Page(List.of(), null, META) : new SpacePager(rows).page(List.of(pool), after, max);
    }

    private Page space(String space, String after, int max) {
        List<PoolEntry> ofSpace = pools.all().stream()
                .filter(pool -> pool.spec().space().equals(space))
                .sorted(BY_ADDRESS)
                .toList();
        return new SpacePager(rows).page(ofSpace, after, max);
    }

    /**
     * Lists the subscribers in the order of their hashes, which is the store's order. It skips those without a visible
     * allocation, and keeps their hashes out of the page token.
     */
    private Page subscribers(String after, int max) {
        List<Child> children = new ArrayList<>();
        long from = after.isEmpty() ? 0 : hash(after);
        long afterListed = from;
        for (int examined = 0; examined < MAX_HASHES_PER_PAGE; examined += max) {
            List<Long> hashes = store.subscriberHashes(from, max);
            for (long hash : hashes) {
                List<Child> found = ofHash(hash).stream()
                        .map(view -> view.allocation().holder().subscriber())
                        .distinct()
                        .sorted()
                        .map(Child::directory)
                        .toList();
                children.addAll(found);
                from = hash + 1;
                afterListed = found.isEmpty() ? afterListed : from;
                if (hash == LAST_HASH || children.size() >= max) {
                    return new Page(children, hash == LAST_HASH ? null : token(from), allSegments);
                }
            }
            if (hashes.size() < max) {
                return new Page(children, null, allSegments);
            }
        }
        long coarse = from & COARSE_HASH_MASK;
        boolean isCoarseAhead = Long.compareUnsigned(coarse, afterListed) > 0;
        // The exact position is the last resort, because every page must advance.
        return new Page(children, token(isCoarseAhead ? coarse : children.isEmpty() ? from : afterListed), allSegments);
    }

    private static String token(long hash) {
        return HexFormat.of().toHexDigits(hash);
    }

    private static long hash(String token) {
        try {
            return Long.parseUnsignedLong(token, 16);
        } catch (NumberFormatException e) {
            throw Problem.field("page_token", "The value is not a page token of this list.")
                    .exception();
        }
    }

    /** Lists below one subscriber. A subscriber has few allocations, so the result is a single page. */
    private Page subscriber(List<String> path) {
        List<AllocationView> allocations = ofSubscriber(path.get(1));
        if (path.size() == 2) {
            Set<String> ids =
                    allocations.stream().map(view -> view.allocation().poolId()).collect(Collectors.toSet());
            return names(new TreeSet<>(ids), allSegments);
        }
        List<Child> children = path.size() > 3
                ? List.of()
                : allocations.stream()
                        .filter(view -> view.allocation().poolId().equals(path.get(2)))
                        .map(view -> Child.leaf(address(view), ApiV1Json.allocation(view)))
                        .toList();
        return new Page(children, null, allSegments);
    }

    private static String address(AllocationView view) {
        return view.allocation().prefix().address();
    }

    private static Prefix address(String ip) {
        Parsed<Prefix> parsed = AddressText.parseAddress(ip);
        String problem = parsed.problem();
        if (problem != null) {
            throw Problem.field("key", "%s", problem).exception();
        }
        return parsed.get();
    }
}
