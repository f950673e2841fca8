package io.nexus.server.service.search;

import io.nexus.api.v1.SearchMatch;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.history.UnitReader;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * One search through the pools, pool groups, ISPs and BNGs in a caller's scope, which the node keeps in memory.
 * Single-threaded; blocks on disk to read the lease of an address.
 */
final class DirectorySearch {
    private final SearchText text;
    private final NodeStore store;
    private final List<SearchMatch> matches = new ArrayList<>();

    DirectorySearch(SearchText text, NodeStore store) {
        this.text = text;
        this.store = store;
    }

    List<SearchMatch> run(CatalogueDirectory catalogue, CallContext context) {
        Prefix prefix = text.prefix();
        Set<Bng> bngs = new HashSet<>();
        for (PoolEntry pool : context.directory().all()) {
            if (prefix != null && pool.spec().addresses().overlaps(prefix)) {
                matches.add(byAddress(pool, prefix, context));
            } else {
                addIfNamed("POOL", pool.spec().id(), "id", pool.spec().id());
            }
            context.directory().bngsIn(pool.instance()).forEach(row -> bngs.add(row.bng()));
        }
        for (GroupEntry group : catalogue.groups()) {
            if (context.scope().allowsGroup(group)) {
                addIfNamed("GROUP", group.id(), "id", group.id());
            }
        }
        for (IspEntry entry : catalogue.isps()) {
            IspSpec isp = entry.spec();
            if (context.scope().allowsIsp(isp.id())) {
                addIfNamed("ISP", isp.id(), "id", isp.id());
                addIfNamed("ISP", isp.id(), "name", isp.name());
                addIfNamed("ISP", isp.id(), "realm", isp.realm());
            }
        }
        String address = prefix != null && prefix.isAddress() ? prefix.address() : null;
        for (Bng bng : new TreeSet<>(bngs)) {
            addIfNamed("BNG", bng.name(), "id", bng.name());
            if (address != null && List.of(bng.ipv4(), bng.ipv6(), bng.source()).contains(address)) {
                matches.add(SearchMatches.of("BNG", SearchMatches.label(bng), "address", true)
                        .build());
            }
        }
        return matches;
    }

    private void addIfNamed(String kind, String id, String field, String value) {
        if (text.occursIn(value)) {
            matches.add(SearchMatches.of(kind, id, field, text.isWhole(value)).build());
        }
    }

    /** Returns the pool's unit that contains the prefix, or the pool if the prefix is wider than a unit. */
    private SearchMatch byAddress(PoolEntry pool, Prefix prefix, CallContext context) {
        PoolSpec spec = pool.spec();
        OptionalLong unit = AddressPlan.unitContaining(spec, prefix);
        if (unit.isEmpty()) {
            return SearchMatches.of("POOL", spec.id(), "address", false)
                    .setSpace(spec.space())
                    .build();
        }
        String address = SearchMatches.text(AddressPlan.prefix(spec, unit.getAsLong()));
        SearchMatch.Builder match = SearchMatches.of("ADDRESS", address, "address", true)
                .setPoolId(spec.id())
                .setSpace(spec.space())
                .setStatus(new UnitReader(store, context.directory(), context.scope()).status(pool, unit.getAsLong()));
        Rows rows = store.segment(pool.segment());
        CutoffsRow cutoffs = CutoffsRow.in(rows, pool.instance()); // must be read before the row that they apply to
        byte[] value = rows.get(RowKeys.allocation(pool.instance(), unit.getAsLong()));
        if (value != null && cutoffs.isHeld(value)) {
            match.addLeases(
                    SearchMatches.lease(store, pool, unit.getAsLong(), AllocationRow.decode(value), context.scope()));
        }
        return match.build();
    }
}
