package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Ids;
import java.util.HashMap;
import java.util.Map;

/** Builds the cells of one held address or prefix, and chooses its holder. */
final class LeaseCells {
    static final String HOLDER = "subscriber_id";
    static final String EXPIRY = "expires_at";
    static final String TTL = "ttl_seconds";
    static final String TYPE = "alloc_type";

    private final Map<String, String> cells = new HashMap<>();
    private final RowOrigin origin;
    private final PrefixUse prefixUse;

    private long grantedAt;

    /** Begins a DHCP lease or host. DHCPv6 gives out a prefix only by delegation. */
    LeaseCells(String address) {
        this(address, RowOrigin.OTHER, isPrefix(address) ? PrefixUse.DELEGATED : PrefixUse.UNSTATED);
    }

    LeaseCells(String address, RowOrigin origin, PrefixUse prefixUse) {
        cells.put("ip", address);
        this.origin = origin;
        this.prefixUse = prefixUse;
    }

    private static boolean isPrefix(String address) {
        return address.indexOf(':') >= 0 && address.indexOf('/') >= 0 && !address.endsWith("/128");
    }

    SourceRow row(RowPosition position, RowKind kind) {
        return new SourceRow(position, kind, cells, grantedAt).with(origin, prefixUse);
    }

    PrefixUse prefixUse() {
        return prefixUse;
    }

    /** Names the other system's pool for this holder. */
    LeaseCells pool(String name) {
        return put("pool_id", name);
    }

    /** Names the holder, such as a PPP user. */
    LeaseCells name(String name) {
        return put(HOLDER, name);
    }

    /** Sets the MAC address. The holder is the first present of the MAC address, the client id and another hardware address. */
    LeaseCells client(String hardware, String clientId) {
        String mac = Identifiers.mac(hardware);
        if (!mac.isEmpty()) {
            return put("mac", mac).put(HOLDER, mac);
        }
        String id = Identifiers.isAbsent(clientId) ? hardware : clientId;
        return Identifiers.isAbsent(id)
                ? this
                : put(HOLDER, AttributeText.abbreviate(Identifiers.withColons(id), Ids.SUBSCRIBER_MAX));
    }

    /** Sets a DHCPv6 client, whose DUID serves as its client id. */
    LeaseCells client(String hardware, String duid, String iaid) {
        client(hardware, duid);
        return Identifiers.isAbsent(duid) ? this : put("duid", duid).put("iaid", iaid);
    }

    LeaseCells circuit(String id) {
        return id.isEmpty() ? this : put("circuit_id", AttributeText.abbreviate(id, Attachment.CIRCUIT_BYTES_MAX));
    }

    LeaseCells expiresAt(String time) {
        return put(EXPIRY, time);
    }

    LeaseCells expiresAfter(long seconds) {
        return put(TTL, Long.toString(seconds));
    }

    /** Sets when the server granted or last renewed the lease, in Unix seconds. */
    LeaseCells grantedAt(long seconds) {
        grantedAt = seconds;
        return this;
    }

    LeaseCells permanent() {
        return put(TYPE, "permanent");
    }

    boolean hasHolder() {
        return cells.containsKey(HOLDER);
    }

    /** Returns the modifiable cells. */
    Map<String, String> cells() {
        return cells;
    }

    private LeaseCells put(String field, String value) {
        if (!value.isEmpty()) {
            cells.put(field, value);
        }
        return this;
    }
}
