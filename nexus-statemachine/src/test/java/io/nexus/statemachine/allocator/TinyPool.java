package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.ReservationRow;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A pool of {@link TinySegment}: who has what, what is kept for whom, and what is reserved. */
final class TinyPool {
    final Map<Long, Held> held = new TreeMap<>();
    final Map<Long, Kept> kept = new TreeMap<>();
    final Map<Long, Claimant> reserved = new TreeMap<>();
    final Map<Long, Long> reservedSince = new HashMap<>();
    final Map<Long, Kept> used = new HashMap<>(); // who had a unit last, and until when
    final Map<String, Attachment> history = new HashMap<>(); // by unit and end
    final Map<String, ReservationRow> unreserved = new HashMap<>(); // the same
    PoolEntry entry;
    AddressPlan plan;
    boolean sealed;

    TinyPool(PoolEntry entry) {
        become(entry);
    }

    void become(PoolEntry next) {
        entry = next;
        plan = AddressPlan.of(next.spec());
    }

    PoolTerms terms() {
        return entry.spec().terms();
    }

    @Nullable
    Long unitOf(Identity owner) {
        return held.entrySet().stream()
                .filter(each -> each.getValue().owner.equals(owner))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    boolean isFree(long unit) {
        return !plan.isWithheld(unit)
                && !held.containsKey(unit)
                && !kept.containsKey(unit)
                && !reserved.containsKey(unit);
    }

    @Nullable
    Long reservedFor(Identity owner, byte[] mac) {
        for (Claimant.Kind kind : Claimant.Kind.values()) {
            for (var each : reserved.entrySet()) {
                if (each.getValue().kind() == kind && each.getValue().is(owner, mac)) {
                    return plan.isWithheld(each.getKey()) ? null : each.getKey();
                }
            }
        }
        return null;
    }

    void reserve(long unit, Claimant claimant, long clock) {
        reserved.put(unit, claimant);
        reservedSince.put(unit, clock);
    }

    void unreserve(long unit, long clock) {
        Claimant claimant = reserved.remove(unit);
        if (claimant != null && reservedSince.get(unit) < clock && terms().historySeconds() > 0) {
            unreserved.put(unit + "@" + clock, new ReservationRow(claimant, reservedSince.get(unit), null, 0));
        }
    }

    /** Somebody is not there any more. */
    void note(long unit, Held held, long clock) {
        if (held.since() < clock && terms().historySeconds() > 0) {
            history.put(unit + "@" + clock, held.where());
            used.put(unit, new Kept(held.owner(), false, false, clock, 0, 0));
        }
    }

    /** Somebody has it; until 0: for good. He was first told so at a time. */
    record Held(
            Identity owner,
            byte[] mac,
            long until,
            long toldAt,
            boolean sticky,
            Stage stage,
            long since,
            Attachment where) {
        Held at(Attachment told, long clock) {
            return new Held(owner, mac, until, toldAt, sticky, stage, clock, told);
        }
    }

    /** Nobody has it. The last owner may return, unless it was declined or its owner took something else. */
    record Kept(Identity owner, boolean mayReturn, boolean strict, long ended, long held, long rest) {
        long free() {
            return ended + held + rest;
        }
    }
}
