package io.nexus.server.service.search;

import io.nexus.api.v1.SearchLease;
import io.nexus.api.v1.SearchMatch;
import io.nexus.api.v1.SearchSession;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.SegmentPool;
import io.nexus.statemachine.storage.NodeStore;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Builds the messages of a search result. Blocks on disk. */
final class SearchMatches {
    private SearchMatches() {}

    static SearchMatch.Builder of(String kind, String id, String field, boolean isExact) {
        return SearchMatch.newBuilder().setKind(kind).setId(id).setField(field).setExact(isExact);
    }

    /** Returns the address of a unit that has a row. */
    static String address(NodeStore store, PoolEntry pool, long unit) {
        PoolEntry stored = new SegmentPool(store.segment(pool.segment()), pool).entry();
        return text(AddressPlan.prefix(stored.spec(), unit));
    }

    /** Writes a single address without a prefix length. */
    static String text(Prefix prefix) {
        return prefix.isAddress() ? prefix.address() : prefix.toString();
    }

    static SearchLease lease(NodeStore store, PoolEntry pool, long unit, AllocationRow row, Scope reader) {
        SearchLease.Builder lease = SearchLease.newBuilder()
                .setAddress(address(store, pool, unit))
                .setPoolId(pool.spec().id())
                .setSpace(pool.spec().space())
                .setSubscriberId(row.holder().subscriber())
                .setState(row.stage() == Stage.ACTIVE ? "ACTIVE" : "OFFERED")
                .setMac(Macs.format(row.mac()))
                .setDuid(HexFormat.of().formatHex(row.holder().duid()))
                .setIaid(row.holder().iaid())
                .setGatewayId(row.attachment().gateway())
                .setCircuitId(row.attachment().circuit())
                .setAllocatedAtMs(row.allocatedAtMillis())
                .setRenewedAtMs(row.renewedAtMillis())
                .setExpiresAtMs(row.isSynchronized() ? 0 : row.expiresAtMillis())
                .setBngSynchronizes(
                        row.claims().has(claim -> claim.isAt(row.attachment().gateway()) && claim.isSynchronized()));
        for (AccountingSession session : row.usage().sessions()) {
            if (!reader.allowsSession(session, row.holder().subscriber())) {
                lease.addSessions(SearchSession.newBuilder().setState(state(session.state())));
            } else if (session.state() != AccountingSession.State.STOPPED) {
                lease.addSessions(SearchSession.newBuilder()
                        .setId(session.id())
                        .setState(state(session.state()))
                        .setSubscriberId(session.state() == AccountingSession.State.FOREIGN ? session.related() : "")
                        .setBng(label(session.bng()))
                        .setLastSeenMs(session.seenAtMillis()));
            }
        }
        for (Claim claim : row.claims().all()) {
            if (claim.otherHolder() == null && claim.state() != Claim.State.OFFERED && claim.end() == Claim.End.NONE) {
                lease.addSessions(SearchSession.newBuilder()
                        .setState("CLAIM")
                        .setBng(claim.gateway())
                        .setLastSeenMs(claim.isAt(row.attachment().gateway()) ? row.renewedAtMillis() : 0));
            }
        }
        return lease.build();
    }

    private static String state(AccountingSession.State state) {
        return switch (state) {
            case OPEN, STOPPED -> "OPEN";
            case PENDING, PENDING_CREATOR, PENDING_ADOPTER -> "PENDING";
            case INHERITED, OVERFLOW -> "UNLISTED";
            case FOREIGN -> "CONFLICT";
        };
    }

    /** Returns a text by which the list of BNGs selects this BNG; empty for an anonymous one. */
    static String label(Bng bng) {
        return Stream.of(bng.name(), bng.ipv4(), bng.ipv6(), bng.source())
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }
}
