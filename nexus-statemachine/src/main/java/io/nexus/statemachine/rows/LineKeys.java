package io.nexus.statemachine.rows;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Keys that find a few rows among the many of one subscriber id. A name is <em>crowded</em> if it has more than
 * {@link IndexRule#CROWDED_ROWS} rows, as when all routers or all SIMs of an ISP log in under one name. A row has a key for
 * its identity and for each thing that can show that a packet is about its line.
 *
 * <p>The keys are never stored. They decide which rows of a crowded name a command of feature level 2 sees, so they must be
 * the same in every release that has that level.
 */
public final class LineKeys {
    private enum Kind {
        IDENTITY,
        MAC,
        CIRCUIT,
        CIRCUIT_TEXT,
        BEARER,
        LINE,
        SESSION,
        LOGIN,
        ATTEMPT
    }

    private static final byte[] NOTHING = new byte[0];

    private final Set<Long> keys = new LinkedHashSet<>();

    /** Returns the keys of a row. A suspect row has their complements, so that it never shares a key with a lease. */
    public static long[] of(UnitRow row) {
        Suspicion suspicion = row.suspicion();
        if (suspicion != null) {
            return LongStream.of(of(suspicion.lease())).map(key -> ~key).toArray();
        }
        LineKeys keys = new LineKeys().identity(row.holder());
        if (row instanceof AllocationRow lease) {
            LeaseUsage.Binding binding = lease.usage().binding();
            if (binding != null) {
                lease.usage().lines().forEach(keys::line);
            } else if (lease.mac().length > 0) {
                keys.add(Kind.MAC, HexFormat.fromHexDigitsToLong(HexFormat.of().formatHex(lease.mac())));
            } else {
                keys.circuit(lease.attachment());
            }
            for (AccountingSession session : lease.usage().sessions()) {
                keys.session(session.bng(), session.id(), session.id().isEmpty() ? session.login() : 0)
                        .attempt(session.attempt());
            }
        }
        return keys.toArray();
    }

    /** Returns the keys of the rows that a report may be about. */
    public static LineKeys of(SessionReport report) {
        return new LineKeys()
                .line(report.line())
                .circuit(report.attachment())
                .session(report.bng(), report.sessionId(), report.login())
                .session(report.bng(), report.parentId(), 0);
    }

    public LineKeys identity(Identity holder) {
        return add(
                Kind.IDENTITY,
                ((long) Arrays.hashCode(holder.duid()) << Integer.SIZE) | Integer.toUnsignedLong(holder.iaid()),
                true);
    }

    public LineKeys line(AccessLine line) {
        long whole = LongStream.of(line.components()).reduce(0, (hash, component) -> mix(hash + component));
        return add(Kind.MAC, line.mac())
                .add(Kind.CIRCUIT, line.agentCircuit())
                .add(Kind.BEARER, line.imsi() == 0 ? 0 : line.imsi() + line.bearer())
                .add(Kind.LINE, whole);
    }

    /** The circuit id of a lease that was made without RADIUS. */
    public LineKeys circuit(Attachment attachment) {
        return add(Kind.CIRCUIT_TEXT, attachment.circuit().isEmpty() ? 0 : hash(attachment.circuit()));
    }

    /** Adds a session id, which may be empty, and a login number, which may be 0. */
    public LineKeys session(Bng bng, String id, long login) {
        String at = bng.name().isEmpty() ? bng.describe() : bng.name();
        return add(Kind.SESSION, id.isEmpty() ? 0 : hash(at + '\0' + id)).add(Kind.LOGIN, login);
    }

    public LineKeys attempt(long attempt) {
        return add(Kind.ATTEMPT, attempt);
    }

    public long[] toArray() {
        long[] array = new long[keys.size()];
        int i = 0;
        for (long key : keys) {
            array[i++] = key;
        }
        return array;
    }

    /** Returns the keys, and those that find suspect rows. */
    public long[] withSuspects() {
        long[] both = Arrays.copyOf(toArray(), 2 * keys.size());
        for (int i = 0; i < keys.size(); i++) {
            both[keys.size() + i] = ~both[i];
        }
        return both;
    }

    private LineKeys add(Kind kind, long value) {
        return add(kind, value, value != 0);
    }

    private LineKeys add(Kind kind, long value, boolean isKnown) {
        if (isKnown) {
            keys.add(mix(value) + kind.name().hashCode());
        }
        return this;
    }

    private static long mix(long value) {
        long mixed = value * 0x9e3779b97f4a7c15L;
        return mixed ^ mixed >>> Integer.SIZE;
    }

    private static long hash(String text) {
        return Digest.of(text.getBytes(StandardCharsets.UTF_8), NOTHING).hi();
    }
}
