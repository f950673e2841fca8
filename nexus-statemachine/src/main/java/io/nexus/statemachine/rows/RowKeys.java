package io.nexus.statemachine.rows;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds and parses row keys; the package description shows their layout. Pool instances and units are unsigned 32-bit
 * numbers. An instance is passed as an int, and a unit as a long from 0 to 2^32-1.
 */
public final class RowKeys {
    public static final byte POOL = 0x01;
    public static final byte COUNTERS = 0x02;
    public static final byte ALLOCATION = 0x03;
    public static final byte RECENT = 0x04;
    public static final byte BRANCHES = 0x05;
    public static final byte HISTORY = 0x11;
    public static final byte RESERVATION = 0x12;
    public static final byte RECOVERY = 0x15;
    public static final byte PAST_RESERVATION = 0x16;
    public static final byte CUTOFFS = 0x14;
    public static final byte RESTORATION = 0x1A;
    /** See {@link CollisionRow#key}. */
    public static final byte COLLISION = 0x1F;

    /** See {@link BngRow#key}. */
    public static final byte BNG = 0x17;

    public static final byte EXPIRY_GUARD = 0x18;
    public static final byte CLOCK = 0x1E;
    public static final byte RESTARTS = 0x10;
    public static final byte BLOCK = 0x19;
    public static final byte BLOCK_SUMMARY = 0x1B;
    public static final byte LEARNING = 0x1C;
    public static final byte HISTORY_NOTE = 0x1D;
    /** See {@link SyncRow.Key}. */
    public static final byte SYNC = 0x0E;

    public static final byte TABLE_PAGE = 0x0F;

    public static final byte AWAITED_TABLES = 0x0D;

    public static final byte OPT_IN = 0x0B;
    /** Needs feature level 6. */
    public static final byte IDLE_OPT_INS = 0x0A;
    /** Needs feature level 6. */
    public static final byte TABLE_FAILURE = 0x07;

    public static final byte REUSE_WAIT = 0x0C;

    /** Pool group bindings, see {@link BindingKeys}. */
    public static final byte GROUP_BINDING = 0x13;

    public static final byte PLAN = 0x21;
    public static final byte ENTRY = 0x22;
    public static final byte NEXT_INSTANCE = 0x23;

    public static final long UNIT_MAX = 0xffff_ffffL;

    private static final int INSTANCE_KEY_BYTES = 5;
    private static final int LONG_KEY_BYTES = 9;
    private static final int HISTORY_KEY_BYTES = 17;

    private RowKeys() {}

    /* --------------- keys --------------- */

    public static byte[] pool(int instance) {
        return ofInstance(POOL, instance, INSTANCE_KEY_BYTES);
    }

    public static byte[] counters(int instance) {
        return ofInstance(COUNTERS, instance, INSTANCE_KEY_BYTES);
    }

    /**
     * Returns the key of a unit's ALLOCATION row.
     *
     * @param unit the unit, from 0 to 2^32-1
     */
    public static byte[] allocation(int instance, long unit) {
        if (unit < 0 || unit > UNIT_MAX) {
            throw new IllegalArgumentException("unit out of range: " + unit);
        }
        byte[] key = ofInstance(ALLOCATION, instance, LONG_KEY_BYTES);
        putInt(key, INSTANCE_KEY_BYTES, (int) unit);
        return key;
    }

    public static byte[] recent(long seq) {
        byte[] key = new byte[LONG_KEY_BYTES];
        key[0] = RECENT;
        putInt(key, 1, (int) (seq >>> 32));
        putInt(key, 5, (int) seq);
        return key;
    }

    public static byte[] branches() {
        return new byte[] {BRANCHES};
    }

    public static byte[] expiryGuard() {
        return new byte[] {EXPIRY_GUARD};
    }

    public static byte[] clock() {
        return new byte[] {CLOCK};
    }

    public static byte[] recovery() {
        return new byte[] {RECOVERY};
    }

    /**
     * Returns the key of a history entry.
     *
     * @param endedAtMillis the end of the allocation, unique within the unit
     */
    public static byte[] history(int instance, long unit, long endedAtMillis) {
        return endingAt(historyOf(instance, unit), endedAtMillis);
    }

    public static byte[] plan() {
        return new byte[] {PLAN};
    }

    public static byte[] entry(int instance) {
        return ofInstance(ENTRY, instance, INSTANCE_KEY_BYTES);
    }

    public static byte[] nextInstance() {
        return new byte[] {NEXT_INSTANCE};
    }

    /* --------------- prefixes to scan --------------- */

    /** Returns the key prefix of all rows of a kind. */
    public static byte[] allOf(byte kind) {
        return new byte[] {kind};
    }

    /** Returns the key prefix of a pool instance's ALLOCATION rows, which sort by unit. */
    public static byte[] allocationsOf(int instance) {
        return ofInstance(ALLOCATION, instance, INSTANCE_KEY_BYTES);
    }

    /** Returns the key prefix of a unit's history, which sorts by end time. */
    public static byte[] historyOf(int instance, long unit) {
        byte[] key = allocation(instance, unit);
        key[0] = HISTORY;
        return key;
    }

    /** Returns the key of a unit's RESERVATION row. */
    public static byte[] reservation(int instance, long unit) {
        byte[] key = allocation(instance, unit);
        key[0] = RESERVATION;
        return key;
    }

    /**
     * Returns the key of an ended reservation, whose value is that of the RESERVATION row.
     *
     * @param endedAtMillis the end of the reservation, unique within the unit
     */
    public static byte[] pastReservation(int instance, long unit, long endedAtMillis) {
        byte[] key = history(instance, unit, endedAtMillis);
        key[0] = PAST_RESERVATION;
        return key;
    }

    /** Returns the key of the history note about all units of a pool instance. */
    public static byte[] poolNote(int instance) {
        return ofInstance(HISTORY_NOTE, instance, INSTANCE_KEY_BYTES);
    }

    public static boolean isPoolNote(byte[] key) {
        return key.length == INSTANCE_KEY_BYTES && key[0] == HISTORY_NOTE;
    }

    /** Returns the key of a history note about one unit. It has the layout of a HISTORY key. */
    public static byte[] unitNote(int instance, long unit, long endedAtMillis) {
        byte[] key = history(instance, unit, endedAtMillis);
        key[0] = HISTORY_NOTE;
        return key;
    }

    /** Returns a copy of a HISTORY or PAST_RESERVATION key with a different end time. */
    public static byte[] endingAt(byte[] key, long endedAtMillis) {
        byte[] other = Arrays.copyOf(key, HISTORY_KEY_BYTES);
        putInt(other, LONG_KEY_BYTES, (int) (endedAtMillis >>> 32));
        putInt(other, LONG_KEY_BYTES + 4, (int) endedAtMillis);
        return other;
    }

    /** Returns the key of a pool instance's pending BNG-wide releases. */
    public static byte[] cutoffs(int instance) {
        return ofInstance(CUTOFFS, instance, INSTANCE_KEY_BYTES);
    }

    /** Returns the key of a pool instance's restore progress. */
    public static byte[] restoration(int instance) {
        return ofInstance(RESTORATION, instance, INSTANCE_KEY_BYTES);
    }

    /** Returns the key prefix of a pool instance's reservations, which sort by unit. */
    public static byte[] reservationsOf(int instance) {
        return ofInstance(RESERVATION, instance, INSTANCE_KEY_BYTES);
    }

    /** Returns the key of the block that begins at this unit. */
    public static byte[] block(int instance, long firstUnit) {
        byte[] key = allocation(instance, firstUnit);
        key[0] = BLOCK;
        return key;
    }

    /** Returns the key prefix of a pool instance's BLOCK rows, which sort by unit. */
    public static byte[] blocksOf(int instance) {
        return ofInstance(BLOCK, instance, INSTANCE_KEY_BYTES);
    }

    public static byte[] learning(int instance) {
        return ofInstance(LEARNING, instance, INSTANCE_KEY_BYTES);
    }

    public static byte[] awaitedTables(int instance) {
        return ofInstance(AWAITED_TABLES, instance, INSTANCE_KEY_BYTES);
    }

    /** Returns the key of an {@link OptInRow}. With an empty label, it is the key prefix of all such rows of the pool instance. */
    public static byte[] optIn(int instance, String label) {
        byte[] text = label.getBytes(StandardCharsets.UTF_8);
        byte[] key = ofInstance(OPT_IN, instance, INSTANCE_KEY_BYTES + text.length);
        System.arraycopy(text, 0, key, INSTANCE_KEY_BYTES, text.length);
        return key;
    }

    /** Returns the key of an {@link IdleOptInsRow}, which belongs to no single pool instance. */
    public static byte[] idleOptIns(String label) {
        byte[] key = optIn(0, label);
        key[0] = IDLE_OPT_INS;
        return key;
    }

    /** Returns the key of a {@link TableFailureRow}. The row may outlive its pool, so the key begins with the instance 0. */
    static byte[] tableFailure(int instance, long tenant, String label) {
        byte[] text = label.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(INSTANCE_KEY_BYTES + Integer.BYTES + Long.BYTES + text.length)
                .put(TABLE_FAILURE)
                .putInt(0)
                .putInt(instance)
                .putLong(tenant)
                .put(text)
                .array();
    }

    public static byte[] reuseWait(int instance, long unit) {
        byte[] key = allocation(instance, unit);
        key[0] = REUSE_WAIT;
        return key;
    }

    public static byte[] reuseWaitsOf(int instance) {
        return ofInstance(REUSE_WAIT, instance, INSTANCE_KEY_BYTES);
    }

    public static byte[] blockSummary(int instance) {
        return ofInstance(BLOCK_SUMMARY, instance, INSTANCE_KEY_BYTES);
    }

    /* --------------- parsing --------------- */

    /** Returns the key's first byte, which is one of the constants above or a kind unknown to this version. */
    public static byte kind(byte[] key) {
        if (key.length == 0) {
            throw new IllegalArgumentException("empty row key");
        }
        return key[0];
    }

    public static boolean isAllocation(byte[] key) {
        return key.length == LONG_KEY_BYTES && key[0] == ALLOCATION;
    }

    public static boolean isBranches(byte[] key) {
        return key.length == 1 && key[0] == BRANCHES;
    }

    /** Returns the kind, instance and unit prefix of a HISTORY or PAST_RESERVATION key. */
    public static byte[] ofUnit(byte[] key) {
        return Arrays.copyOf(key, LONG_KEY_BYTES);
    }

    /** Returns true if both keys are HISTORY keys, or both are PAST_RESERVATION keys, of the same unit. */
    public static boolean isOfOneUnit(byte[] key, byte[] other) {
        return key.length == HISTORY_KEY_BYTES
                && other.length == HISTORY_KEY_BYTES
                && Arrays.equals(key, 0, LONG_KEY_BYTES, other, 0, LONG_KEY_BYTES);
    }

    /** Returns the end time in a HISTORY or PAST_RESERVATION key. */
    public static long endedAtMillis(byte[] key) {
        if (key.length != HISTORY_KEY_BYTES
                || (key[0] != HISTORY && key[0] != PAST_RESERVATION && key[0] != HISTORY_NOTE)) {
            throw new IllegalArgumentException("not the key of a history row");
        }
        return (getInt(key, LONG_KEY_BYTES) & 0xffff_ffffL) << 32 | (getInt(key, LONG_KEY_BYTES + 4) & 0xffff_ffffL);
    }

    /** Returns the pool instance in a key. PLAN, NEXT_INSTANCE, RECENT and BRANCHES keys have none. */
    public static int instance(byte[] key) {
        if (key.length < INSTANCE_KEY_BYTES || kind(key) == RECENT) {
            throw new IllegalArgumentException("no instance in a row key of kind " + kind(key));
        }
        return getInt(key, 1);
    }

    /** Returns the unit, 0 to 2^32-1, in an ALLOCATION, HISTORY, RESERVATION, PAST_RESERVATION, REUSE_WAIT or BLOCK key. */
    public static long unit(byte[] key) {
        byte kind = kind(key);
        boolean hasUnit = isAllocation(key)
                || kind == HISTORY
                || kind == HISTORY_NOTE
                || kind == RESERVATION
                || kind == PAST_RESERVATION
                || kind == REUSE_WAIT
                || kind == BLOCK;
        if (!hasUnit || key.length < LONG_KEY_BYTES) {
            throw new IllegalArgumentException("not the key of an allocation");
        }
        return getInt(key, INSTANCE_KEY_BYTES) & UNIT_MAX;
    }

    /** Returns the seq in a RECENT key. */
    public static long seq(byte[] key) {
        if (key.length != LONG_KEY_BYTES || key[0] != RECENT) {
            throw new IllegalArgumentException("not the key of a recent row");
        }
        return ((long) getInt(key, 1) << 32) | (getInt(key, 5) & 0xffff_ffffL);
    }

    private static byte[] ofInstance(byte kind, int instance, int length) {
        byte[] key = new byte[length];
        key[0] = kind;
        putInt(key, 1, instance);
        return key;
    }

    private static void putInt(byte[] to, int at, int value) {
        to[at] = (byte) (value >>> 24);
        to[at + 1] = (byte) (value >>> 16);
        to[at + 2] = (byte) (value >>> 8);
        to[at + 3] = (byte) value;
    }

    private static int getInt(byte[] from, int at) {
        return (from[at] & 0xff) << 24
                | (from[at + 1] & 0xff) << 16
                | (from[at + 2] & 0xff) << 8
                | (from[at + 3] & 0xff);
    }
}
