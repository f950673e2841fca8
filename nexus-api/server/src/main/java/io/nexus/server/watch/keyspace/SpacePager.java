package io.nexus.server.watch.keyspace;

import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.watch.keyspace.Subtree.Child;
import io.nexus.server.watch.keyspace.Subtree.Page;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Pages through the allocations of non-overlapping pools in address order. */
final class SpacePager {
    /** A page ends after this many pools, which bounds the work when many pools are empty. */
    private static final int MAX_POOLS_PER_PAGE = 64;

    private static final Pattern TOKEN = Pattern.compile("([0-9a-f.:]+(?:/[0-9]+|-[0-9a-f.:]+))_([0-9]{1,10})");

    private final PoolRows rows;

    SpacePager(PoolRows rows) {
        this.rows = rows;
    }

    /** Returns the page after the token. The pools must be in address order. */
    Page page(List<PoolEntry> pools, String after, int max) {
        PagePosition from = after.isEmpty() ? null : parseToken(after);
        List<Child> children = new ArrayList<>();
        Set<Integer> segments = new TreeSet<>();
        int poolsRead = 0;
        for (PoolEntry pool : pools) {
            AddressRange addresses = pool.spec().addresses();
            // Match by overlap: a pool that was resized since the last page keeps its unit numbers.
            int order = from == null
                    ? 1
                    : addresses.overlaps(from.addresses) ? 0 : addresses.first().compareTo(from.addresses.first());
            if (order < 0) {
                continue;
            }
            long unit = order == 0 && from != null ? from.unit : 0;
            if (poolsRead == MAX_POOLS_PER_PAGE || children.size() == max) {
                return new Page(children, token(pool, unit), segments);
            }
            poolsRead++;
            segments.add(pool.segment());
            PoolRows.Page found = rows.page(pool, unit, max - children.size());
            found.allocations()
                    .forEach(view ->
                            children.add(Child.leaf(view.allocation().prefix().address(), ApiV1Json.allocation(view))));
            Long next = found.next();
            if (next != null) {
                return new Page(children, token(pool, next), segments);
            }
        }
        return new Page(children, null, segments);
    }

    private record PagePosition(AddressRange addresses, long unit) {}

    private static String token(PoolEntry pool, long unit) {
        return pool.spec().addressesText() + "_" + unit;
    }

    private static PagePosition parseToken(String token) {
        Matcher matcher = TOKEN.matcher(token);
        Parsed<AddressRange> addresses = matcher.matches() ? AddressRange.parse(matcher.group(1)) : Parsed.bad("");
        if (!addresses.isOk()) {
            throw Problem.field("page_token", "The value is not a page token of this list.")
                    .exception();
        }
        return new PagePosition(addresses.get(), Long.parseLong(matcher.group(2)));
    }
}
