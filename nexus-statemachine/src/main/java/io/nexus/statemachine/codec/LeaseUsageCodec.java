package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.model.TrafficCounters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link LeaseUsage} and its parts, for rows and commands. Part of the durable format.
 *
 * <pre>
 * usage    | flags: u8 | [inferred at: vint] | [binding] | count: vint | sessions... |
 *          flags: bit 0 has a binding, bit 1 has the time of an inference, bits 2-3 import state
 * binding  | line | leases: vint | has IPv4: bool | shortest lease: vint | gateway hash: u32 |
 * line     | mask of known components: vint | each known component: u64 |
 * session  | flags: u8 | [bng] | id | related | [login: u64] | [attempt: u64] | links | seen at | expires - seen | [timing] |
 *          flags: bits 0-2 state, bit 3 has level-6 fields, bit 4 same BNG as the previous session, bit 5 has login, bit 6 has attempt, bit 7 has timing
 * timing   | flags: u8 | login at | clock offset: svint | seen at - measured at: svint | interval | [spanned bits] | [line] | [path] | [names] |
 *          | [rollback line] | [level-6 fields] |
 *          flags: bit 0 names the address, bit 1 has updated, bit 2 has a twin, bit 3 has spanned bits, bit 4 is displaced,
 *          bit 5 has a path, bit 6 has names, bit 7 has a rollback line
 * level 6  | flags: u8 | [rollback wait] | [counted at | input octets | output octets] |
 *          flags: bit 0 has a rollback wait, bit 1 has counters
 * names    | session id: bytes | user name: bytes |
 * bng      | name | IPv4 | IPv6 | source |
 * </pre>
 */
public final class LeaseUsageCodec {
    private static final int HAS_BINDING = 0x01;
    private static final int HAS_INFERENCE = 0x02;
    private static final int IMPORT_STATE_SHIFT = 2;
    private static final LeaseUsage.ImportState[] IMPORT_STATES = LeaseUsage.ImportState.values();
    private static final int USAGE_FLAGS_MAX = (IMPORT_STATES.length << IMPORT_STATE_SHIFT) - 1;
    private static final int STATE_MASK = 0x07;
    private static final int HAS_LEVEL_6 = 0x08;
    private static final int SAME_BNG = 0x10;
    private static final int HAS_LOGIN = 0x20;
    private static final int HAS_ATTEMPT = 0x40;
    private static final int HAS_TIMING = 0x80;
    private static final int NAMES_ADDRESS = 0x01;
    private static final int HAS_UPDATED = 0x02;
    private static final int HAS_TWIN = 0x04;
    private static final int HAS_SPAN = 0x08;
    private static final int IS_DISPLACED = 0x10;
    private static final int HAS_PATH = 0x20;
    private static final int HAS_NAMES = 0x40;
    private static final int HAS_ROLLBACK_LINE = 0x80;
    private static final int HAS_WAIT = 0x01;
    private static final int HAS_COUNTERS = 0x02;

    private static final int LINE_COMPONENTS = 9;
    private static final State[] STATES = State.values();

    private LeaseUsageCodec() {}

    public static void write(ByteWriter writer, LeaseUsage usage) {
        Binding binding = usage.binding();
        writer.u8((binding != null ? HAS_BINDING : 0)
                | (usage.inferredAtMillis() != 0 ? HAS_INFERENCE : 0)
                | (usage.importState().ordinal() << IMPORT_STATE_SHIFT));
        if (usage.inferredAtMillis() != 0) {
            writer.vint(usage.inferredAtMillis());
        }
        if (binding != null) {
            writeBinding(writer, binding);
        }
        writer.vint31(usage.sessions().size());
        Bng previous = null;
        for (AccountingSession session : usage.sessions()) {
            writeSession(writer, session, previous);
            previous = session.bng();
        }
    }

    /** Throws {@link MalformedBytesException} or IllegalArgumentException. */
    public static LeaseUsage read(ByteReader reader) {
        int flags = reader.vint(USAGE_FLAGS_MAX);
        long inferredAt = (flags & HAS_INFERENCE) != 0 ? reader.vint() : 0;
        Binding binding = (flags & HAS_BINDING) != 0 ? readBinding(reader) : null;
        int count = reader.vint(LeaseUsage.SESSIONS_MAX);
        List<AccountingSession> sessions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            sessions.add(readSession(reader, i == 0 ? null : sessions.get(i - 1).bng()));
        }
        return new LeaseUsage(binding, sessions, inferredAt, IMPORT_STATES[flags >> IMPORT_STATE_SHIFT], Claims.NONE);
    }

    /** Reads a usage only as far as the line of its binding. Returns null if it has no binding. */
    public static @Nullable AccessLine readBoundLine(ByteReader reader) {
        int flags = reader.vint(USAGE_FLAGS_MAX);
        if ((flags & HAS_INFERENCE) != 0) {
            reader.vint();
        }
        return (flags & HAS_BINDING) != 0 ? readLine(reader) : null;
    }

    /** Reads a usage only as far as the state of its first session. Returns false if that rules out a foreign session. */
    public static boolean mayHaveForeignSession(ByteReader reader) {
        int flags = reader.vint(USAGE_FLAGS_MAX);
        if ((flags & HAS_INFERENCE) != 0) {
            reader.vint();
        }
        if ((flags & HAS_BINDING) != 0) {
            readBinding(reader);
        }
        int count = reader.vint(LeaseUsage.SESSIONS_MAX);
        return count > 1 || (count == 1 && STATES[reader.u8() & STATE_MASK] == State.FOREIGN);
    }

    private static void writeSession(ByteWriter writer, AccountingSession session, @Nullable Bng previous) {
        boolean isSameBng = session.bng().equals(previous);
        SessionTiming timing = session.timing();
        boolean hasTiming = !timing.equals(SessionTiming.NONE);
        writer.u8(session.state().ordinal()
                | (timing.needsLevel6() ? HAS_LEVEL_6 : 0)
                | (isSameBng ? SAME_BNG : 0)
                | (session.login() != 0 ? HAS_LOGIN : 0)
                | (session.attempt() != 0 ? HAS_ATTEMPT : 0)
                | (hasTiming ? HAS_TIMING : 0));
        if (!isSameBng) {
            writeBng(writer, session.bng());
        }
        writer.string(session.id()).string(session.related());
        if (session.login() != 0) {
            writer.u64(session.login());
        }
        if (session.attempt() != 0) {
            writer.u64(session.attempt());
        }
        writer.vint31(session.links())
                .vint(session.seenAtMillis())
                .vint(session.expiresAtMillis() - session.seenAtMillis());
        if (hasTiming) {
            AccessLine rollbackLine = timing.rollbackLine();
            writer.u8((timing.namesAddress() ? NAMES_ADDRESS : 0)
                            | (timing.hasUpdated() ? HAS_UPDATED : 0)
                            | (timing.hasTwin() ? HAS_TWIN : 0)
                            | (timing.spannedBits() != 0 ? HAS_SPAN : 0)
                            | (timing.path().encode() != 0 ? HAS_PATH : 0)
                            | (timing.names().isEmpty() ? 0 : HAS_NAMES)
                            | (rollbackLine != null ? HAS_ROLLBACK_LINE : 0)
                            | (session.isDisplaced() ? IS_DISPLACED : 0))
                    .vint(timing.loginAtMillis())
                    .svint(timing.clockOffsetMillis())
                    .svint(session.seenAtMillis() - timing.measuredAtMillis())
                    .vint(timing.intervalMillis());
            if (timing.spannedBits() != 0) {
                writer.vint31(timing.spannedBits());
            }
            AccessLine displaced = timing.displacedLine();
            if (displaced != null) {
                writeLine(writer, displaced);
            }
            if (timing.path().encode() != 0) {
                writer.vint(timing.path().encode());
            }
            if (!timing.names().isEmpty()) {
                writeNames(writer, timing.names());
            }
            if (rollbackLine != null) {
                writeLine(writer, rollbackLine);
            }
            if (timing.needsLevel6()) {
                writer.u8((timing.rollbackWaitMillis() != 0 ? HAS_WAIT : 0)
                        | (timing.counters().isNone() ? 0 : HAS_COUNTERS));
            }
            if (timing.rollbackWaitMillis() != 0) {
                writer.vint(timing.rollbackWaitMillis());
            }
            if (!timing.counters().isNone()) {
                writeCounters(writer, timing.counters());
            }
        }
    }

    private static SessionTiming readTiming(ByteReader reader, long seenAtMillis, boolean hasLevel6) {
        int flags = reader.u8();
        long loginAt = reader.vint();
        long clockOffset = reader.svint();
        long measuredAt = seenAtMillis - reader.svint();
        long interval = reader.vint();
        int spannedBits = (flags & HAS_SPAN) != 0 ? reader.vint(SessionTiming.SPANNED_BITS_MAX) : 0;
        AccessLine displaced = (flags & IS_DISPLACED) != 0 ? readLine(reader) : null;
        SessionPath path = SessionPath.decode((flags & HAS_PATH) != 0 ? reader.vint() : 0);
        SentNames names = (flags & HAS_NAMES) != 0 ? readNames(reader) : SentNames.NONE;
        AccessLine rollbackLine = (flags & HAS_ROLLBACK_LINE) != 0 ? readLine(reader) : null;
        int level6 = hasLevel6 ? reader.vint(HAS_WAIT | HAS_COUNTERS) : 0;
        long rollbackWait = (level6 & HAS_WAIT) != 0 ? reader.vint() : 0;
        if (hasLevel6 && (level6 == 0 || ((level6 & HAS_WAIT) != 0 && rollbackWait == 0))) {
            throw reader.malformed("A flag announces a field of a session, but it is empty");
        }
        return new SessionTiming(
                loginAt,
                clockOffset,
                measuredAt,
                interval,
                (flags & NAMES_ADDRESS) != 0,
                (flags & HAS_UPDATED) != 0,
                (flags & HAS_TWIN) != 0,
                spannedBits,
                displaced,
                path,
                names,
                rollbackLine,
                rollbackWait,
                (level6 & HAS_COUNTERS) != 0 ? readCounters(reader) : TrafficCounters.NONE);
    }

    static void writeCounters(ByteWriter writer, TrafficCounters counters) {
        writer.vint(counters.atSeconds()).vint(counters.inputOctets()).vint(counters.outputOctets());
    }

    static TrafficCounters readCounters(ByteReader reader) {
        TrafficCounters counters = new TrafficCounters(reader.vint(), reader.vint(), reader.vint());
        if (counters.isNone()) {
            throw reader.malformed("A flag announces the counters of a session, but they have no time");
        }
        return counters;
    }

    private static AccountingSession readSession(ByteReader reader, @Nullable Bng previous) {
        int flags = reader.u8();
        if ((flags & (HAS_LEVEL_6 | HAS_TIMING)) == HAS_LEVEL_6) {
            throw reader.malformed("Unknown accounting session flags " + flags);
        }
        Bng bng = (flags & SAME_BNG) != 0 ? previous : readBng(reader);
        if (bng == null) {
            throw reader.malformed("The first accounting session has no BNG");
        }
        String id = reader.string();
        String related = reader.string();
        long login = (flags & HAS_LOGIN) != 0 ? reader.u64() : 0;
        long attempt = (flags & HAS_ATTEMPT) != 0 ? reader.u64() : 0;
        int links = reader.vint31();
        long seenAt = reader.vint();
        return new AccountingSession(
                STATES[flags & STATE_MASK],
                bng,
                id,
                related,
                login,
                attempt,
                links,
                seenAt,
                seenAt + reader.vint(),
                (flags & HAS_TIMING) != 0
                        ? readTiming(reader, seenAt, (flags & HAS_LEVEL_6) != 0)
                        : SessionTiming.NONE);
    }

    static void writeBinding(ByteWriter writer, Binding binding) {
        writeLine(writer, binding.line());
        writer.vint31(binding.leases())
                .bool(binding.hasIpv4())
                .vint(binding.leaseSecondsMin())
                .u32(Integer.toUnsignedLong(binding.gatewayHash()));
    }

    static Binding readBinding(ByteReader reader) {
        return new Binding(readLine(reader), reader.vint31(), reader.bool(), reader.vint(), (int) reader.u32());
    }

    static void writeLine(ByteWriter writer, AccessLine line) {
        long[] components = line.components();
        int mask = 0;
        for (int i = 0; i < components.length; i++) {
            mask |= components[i] != 0 ? 1 << i : 0;
        }
        writer.vint31(mask);
        for (long component : components) {
            if (component != 0) {
                writer.u64(component);
            }
        }
    }

    static AccessLine readLine(ByteReader reader) {
        int mask = reader.vint31();
        if (mask >>> LINE_COMPONENTS != 0) {
            throw reader.malformed("Unknown access line components " + mask);
        }
        long[] components = new long[LINE_COMPONENTS];
        for (int i = 0; i < components.length; i++) {
            components[i] = (mask & 1 << i) != 0 ? reader.u64() : 0;
        }
        return new AccessLine(
                components[0],
                components[1],
                components[2],
                components[3],
                components[4],
                components[5],
                components[6],
                components[7],
                components[8]);
    }

    public static void writeBng(ByteWriter writer, Bng bng) {
        writer.string(bng.name()).string(bng.ipv4()).string(bng.ipv6()).string(bng.source());
    }

    public static Bng readBng(ByteReader reader) {
        return new Bng(reader.string(), reader.string(), reader.string(), reader.string());
    }

    static void writeNames(ByteWriter writer, SentNames names) {
        writer.bytes(names.sessionId().getBytes(StandardCharsets.ISO_8859_1))
                .bytes(names.userName().getBytes(StandardCharsets.ISO_8859_1));
    }

    static SentNames readNames(ByteReader reader) {
        SentNames names = new SentNames(
                new String(reader.bytes(), StandardCharsets.ISO_8859_1),
                new String(reader.bytes(), StandardCharsets.ISO_8859_1));
        if (names.isEmpty()) {
            throw reader.malformed("A flag announces the names of a session, but both are empty");
        }
        return names;
    }
}
