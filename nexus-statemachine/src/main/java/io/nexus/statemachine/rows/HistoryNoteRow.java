package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.EndReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Value of a HISTORY_NOTE row: what the sequence of leases in the HISTORY rows does not show. A pool has one note with the
 * doubts about all its addresses. A unit's notes are keyed by their end, and may overlap. Needs feature level 3. The fields
 * are stored in their order, after a version.
 */
public record HistoryNoteRow(List<Doubt> doubts, @Nullable Session session) {
    public static final int DOUBTS_MAX = 64;

    private static final int VERSION = 1;

    /**
     * A period in which an accounting session used the unit without its lease.
     *
     * @param id Acct-Session-Id
     * @param entry its reason is RELEASED after a Stop, and MOVED if the session got the lease. Otherwise it is EXPIRED, and
     *     the period ends one lease time after the last report.
     */
    public record Session(String id, HistoryRow entry, long toMillis) {

        public long fromMillis() {
            return toMillis - entry.heldMillis();
        }

        /** True if a further report would extend the period. */
        public boolean isOpen() {
            return entry.reason() == EndReason.EXPIRED;
        }
    }

    public HistoryNoteRow {
        doubts = List.copyOf(doubts);
    }

    /** Returns the doubts in a stored value; none for a missing row. */
    public static List<Doubt> doubtsIn(byte @Nullable [] value) {
        return value == null ? List.of() : decode(value).doubts;
    }

    /** Returns a note that covers all the periods. If they are too many, it joins the closest ones of a kind. */
    public static HistoryNoteRow covering(List<Doubt> doubts) {
        // An open period stays apart, because its end may turn out to be earlier than that of another.
        List<Doubt> open = Doubt.merge(
                doubts.stream().filter(doubt -> doubt.toMillis() == Doubt.OPEN).toList());
        List<Doubt> all = Doubt.merge(
                doubts.stream().filter(doubt -> doubt.toMillis() != Doubt.OPEN).toList());
        while (all.size() + open.size() > DOUBTS_MAX) {
            int later = IntStream.range(1, all.size())
                    .filter(i -> all.get(i - 1).kind() == all.get(i).kind())
                    .boxed()
                    .min(Comparator.comparingLong(
                            i -> all.get(i).fromMillis() - all.get(i - 1).toMillis()))
                    .orElseThrow();
            long end = all.remove(later).toMillis();
            all.set(later - 1, all.get(later - 1).endingAt(end));
        }
        all.addAll(open);
        return new HistoryNoteRow(all, null);
    }

    /** Returns the end of the last period. */
    public long endMillis() {
        return doubts.stream().mapToLong(Doubt::toMillis).reduce(session == null ? 0 : session.toMillis, Math::max);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).vint(doubts.size());
        doubts.forEach(doubt ->
                out.vint(doubt.kind().ordinal()).vint(doubt.fromMillis()).vint(doubt.toMillis()));
        out.bool(session != null);
        if (session != null) {
            out.string(session.id).bytes(session.entry.encode()).vint(session.toMillis);
        }
        return out.toByteArray();
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static HistoryNoteRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("history note has unknown version " + version);
        }
        List<Doubt> doubts = new ArrayList<>();
        for (int left = in.vint(DOUBTS_MAX); left > 0; left--) {
            doubts.add(new Doubt(Doubt.Kind.values()[in.vint(Doubt.Kind.values().length - 1)], in.vint(), in.vint()));
        }
        Session session = in.bool() ? new Session(in.string(), HistoryRow.decode(in.bytes()), in.vint()) : null;
        in.end();
        return new HistoryNoteRow(doubts, session);
    }
}
