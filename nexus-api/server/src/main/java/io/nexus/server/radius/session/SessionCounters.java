package io.nexus.server.radius.session;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService.View;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.TrafficCounters;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Joins a session record with the counters that its leases have received since the record was written. A routine Interim-Update writes
 * only the leases. Thread-safe; blocks on disk.
 */
public record SessionCounters(NodeRows rows) implements UnaryOperator<View> {
    /** Returns any other record unchanged. */
    @Override
    public View apply(View record) {
        if (record.kind() != RecordKind.SESSION
                || !RadiusSessions.ACTIVE.equals(record.fields().get("state"))) {
            return record;
        }
        List<AllocationRow> leases = new ArrayList<>();
        for (String name : Ids.spellings(record.id())) {
            // Without keys, this skips the rows of a crowded name, whose reports always write the record.
            rows.holdings(SubscriberHash.of(name), new long[0], (segment, key, value) -> {
                UnitRow row = UnitRow.decode(value);
                Suspicion suspicion = row.suspicion();
                UnitRow last = suspicion == null ? row : suspicion.lease();
                if (last instanceof AllocationRow lease
                        && lease.holder().subscriber().equals(name)) {
                    leases.add(lease);
                }
            });
        }
        return join(record, leases);
    }

    static View join(View record, List<AllocationRow> leases) {
        String id = PacketIdentity.sessionId((String) record.fields().getOrDefault("session_id", ""));
        TrafficCounters newest = TrafficCounters.NONE;
        for (AllocationRow lease : leases) {
            for (AccountingSession session : lease.usage().sessions()) {
                TrafficCounters counters = session.timing().counters();
                newest = session.isUser() && session.id().equals(id) && counters.atSeconds() > newest.atSeconds()
                        ? counters
                        : newest;
            }
        }
        if (TimeUnit.SECONDS.toMillis(newest.atSeconds()) <= record.version().updatedMillis()) {
            return record;
        }
        Map<String, Object> fields = new TreeMap<>(record.fields());
        fields.put("last_seen_at", newest.atSeconds());
        fields.put("input_octets", newest.inputOctets());
        fields.put("output_octets", newest.outputOctets());
        fields.values().removeIf(Long.valueOf(0)::equals);
        return new View(record.kind(), record.id(), fields, record.version(), true);
    }
}
