package io.nexus.server.service.search;

import io.nexus.crdt.records.Revision;
import io.nexus.server.service.LineHashes;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.record.ScopedRecords;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values by which a search finds one row or record. An unknown value is empty or 0.
 *
 * <p>{@link io.nexus.statemachine.rows.LeaseIdentifiers} must cover each value of a lease or hold, or the index misses its change.
 *
 * @param source where the values come from, as a search result names it
 * @param mac lower-case hex digits, like {@code duid}
 * @param remoteId the hash of the remote id, because a lease does not store the text
 * @param isp the ISP that owns a subscriber record
 * @param lease null unless the row is an allocation
 */
record Searchable(
        String source,
        String subscriber,
        String customerName,
        String mac,
        String duid,
        String circuit,
        long remoteId,
        String gateway,
        String isp,
        @Nullable AllocationRow lease) {
    /** Matches no text. */
    static final Searchable NOTHING = holder("", "", "", "");

    private static final HexFormat HEX = HexFormat.of();

    /** Reads an ALLOCATION or RESERVATION row. A corrupt row matches nothing; the digest check detects it. */
    static Searchable ofRow(byte[] key, byte[] value) {
        try {
            return RowKeys.isAllocation(key)
                    ? of(UnitRow.decode(value))
                    : of(ReservationRow.decode(value).claimant());
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return NOTHING;
        }
    }

    private static Searchable of(UnitRow row) {
        String subscriber = row.holder().subscriber();
        String duid = hex(row.holder().duid());
        if (!(row instanceof AllocationRow lease)) {
            boolean mayReturn =
                    row.suspicion() != null || ((FormerRow) row).kind().isForItsOwner();
            return mayReturn ? holder("hold", subscriber, "", duid) : NOTHING;
        }
        LeaseUsage.Binding binding = lease.usage().binding();
        long lineMac = binding == null ? 0 : binding.line().mac();
        return new Searchable(
                "allocation",
                subscriber,
                "",
                lineMac == 0 ? hex(lease.mac()) : HEX.toHexDigits(lineMac, 2 * AllocationRow.MAC_BYTES),
                duid,
                lease.attachment().circuit(),
                binding == null ? 0 : binding.line().agentRemote(),
                lease.attachment().gateway(),
                "",
                lease);
    }

    private static Searchable of(Claimant claimant) {
        String name = claimant.name();
        return switch (claimant.kind()) {
            case SUBSCRIBER -> holder("reservation", name, "", "");
            case MAC -> holder("reservation", "", name, "");
            case DUID -> holder("reservation", "", "", name.substring(0, Math.max(0, name.indexOf('/'))));
        };
    }

    /** Reads a record that is not a tombstone. A record of a newer version's kind matches nothing. */
    static Searchable ofRecord(Revision revision) {
        RecordService.View view;
        try {
            view = RecordService.view(revision);
        } catch (IllegalStateException e) {
            return NOTHING;
        }
        Map<String, Object> fields = view.fields();
        String subscriber = view.kind() == RecordKind.DEVICE ? text(fields, "subscriber_id") : view.id();
        return subscriber.isEmpty()
                ? NOTHING
                : new Searchable(
                        view.kind().displayName() + " record",
                        subscriber,
                        text(fields, "name"),
                        text(fields, "mac").replace(":", ""),
                        "",
                        text(fields, "circuit_id"),
                        LineHashes.component(text(fields, "remote_id")),
                        "",
                        text(fields, ScopedRecords.ISP_ID),
                        null);
    }

    /**
     * Returns an entry for each subscriber whose session uses the address of this lease without holding it. Such a subscriber may have no
     * row of its own. The result omits those that may belong to another tenant than the reader.
     */
    List<Searchable> secondParties(Scope reader) {
        if (lease == null) {
            return List.of();
        }
        List<Searchable> parties = new ArrayList<>();
        for (AccountingSession session : lease.usage().sessions()) {
            if (session.state() == AccountingSession.State.FOREIGN && reader.allowsSession(session, subscriber)) {
                parties.add(secondParty(session.related()));
            }
        }
        for (Claim claim : lease.claims().all()) {
            Identity other = claim.otherHolder();
            if (other != null && reader.isOwnUser(other.subscriber(), subscriber)) {
                parties.add(secondParty(other.subscriber()));
            }
        }
        parties.removeIf(party -> party.subscriber.isEmpty());
        return parties;
    }

    private Searchable secondParty(String name) {
        return new Searchable("conflict", name, "", "", "", "", 0, "", "", lease);
    }

    /** Returns the MAC address in a DUID-LLT or DUID-LL for Ethernet (RFC 8415, section 11), or the empty text. */
    String macInDuid() {
        boolean hasMac = (duid.length() == 28 && duid.startsWith("00010001"))
                || (duid.length() == 20 && duid.startsWith("00030001"));
        return hasMac ? duid.substring(duid.length() - 2 * AllocationRow.MAC_BYTES) : "";
    }

    private static Searchable holder(String source, String subscriber, String mac, String duid) {
        return new Searchable(source, subscriber, "", mac, duid, "", 0, "", "", null);
    }

    private static String hex(byte[] octets) {
        return octets.length == 0 ? "" : HEX.formatHex(octets);
    }

    private static String text(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof String text ? text : "";
    }
}
