package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.nio.charset.StandardCharsets;

/**
 * The keys of stream 0.
 *
 * <pre>
 * 0x21                  PLAN           the cluster plan, as PlanCodec has it
 * 0x22 [instance u32]   ENTRY          one pool, as PoolEntryCodec has it
 * 0x23                  NEXT_INSTANCE  the number that the next pool gets, u32; absent: 1
 * 0x24                  CHANGES        nodes and seats that are on their way, as ChangesCodec has it; absent: none
 * 0x25                  TOKENS         tokens for joins, as TokenCodec has it; absent: none
 * 0x26 [segment u16]    INCARNATION    how a stream goes on that was rebuilt last, as IncarnationCodec has it
 * 0x27                  UNSETTLED      there as long as a rebuilt catalogue waits for what segments know: the incarnation, u32
 * 0x28 [instance u32]   GROUP          one pool group, as GroupEntryCodec has it
 * 0x29 [id, UTF-8]      ISP            one ISP configuration, as IspEntryCodec has it
 * 0x2A 0x01             NUMBERS        the number that the next group gets, u32; absent: 1
 * 0x2A 0x02             NUMBERS        the last revision of an ISP configuration, u32; absent: 0
 * 0x2B [origin u64, instance u32]  PAST       a pool that was gone when the backup was made: its number here
 * 0x2C [backup u64]     RECORDS        the records of this backup are back
 * 0x2E [origin u64, segment u16]   LONE_HOME  the segment, u16, in which pools with one replica of a backup's segment live here
 * 0x2D [segment u16]    FOUNDER        the node that makes the group of a lone segment, its id in UTF-8
 * 0x2F [command u64]    CREATION       the pool that a request made or found lately: instance u32, state's clock vint
 * 0x30 [page u16]       TOLD           a PoolsPage of a recovery that has not told of all pools yet, as CommandCodec has it
 * 0x31 [instance u32, request u64]  REMOVAL  a request that may be ending the pool: the state's clock when it began, vint; or
 *                                    when it was given up, vint, and 0x01
 * 0x32 [command u64]    RECEIPT        the result of a DedupCommand.Once: state's clock vint, then a Receipt (feature level 1)
 * </pre>
 */
public final class CatalogueKeys {
    public static final int PLAN = 0x21;
    public static final int ENTRY = 0x22;
    public static final int NEXT_INSTANCE = 0x23;
    public static final int CHANGES = 0x24;
    public static final int TOKENS = 0x25;
    public static final int INCARNATION = 0x26;
    public static final int UNSETTLED = 0x27;
    public static final int GROUP = 0x28;
    public static final int ISP = 0x29;
    private static final int NUMBERS = 0x2A;
    private static final int PAST = 0x2B;
    private static final int RECORDS = 0x2C;
    private static final int FOUNDER = 0x2D;
    private static final int LONE_HOME = 0x2E;
    static final int CREATION = 0x2F;
    static final int TOLD = 0x30;
    static final int REMOVAL = 0x31;
    public static final int RECEIPT = 0x32;

    private CatalogueKeys() {}

    public static byte[] plan() {
        return prefix(PLAN);
    }

    public static byte[] entry(int instance) {
        return new ByteWriter(5).u8(ENTRY).u32(instance).toByteArray();
    }

    public static byte[] nextInstance() {
        return prefix(NEXT_INSTANCE);
    }

    public static byte[] changes() {
        return prefix(CHANGES);
    }

    public static byte[] tokens() {
        return prefix(TOKENS);
    }

    public static byte[] incarnation(int segment) {
        return new ByteWriter(3).u8(INCARNATION).u16(segment).toByteArray();
    }

    public static byte[] unsettled() {
        return prefix(UNSETTLED);
    }

    public static byte[] group(int instance) {
        return new ByteWriter(5).u8(GROUP).u32(instance).toByteArray();
    }

    public static byte[] isp(String id) {
        return new ByteWriter().u8(ISP).raw(id.getBytes(StandardCharsets.UTF_8)).toByteArray();
    }

    public static byte[] founder(int segment) {
        return new ByteWriter(3).u8(FOUNDER).u16(segment).toByteArray();
    }

    static byte[] nextGroup() {
        return new byte[] {NUMBERS, 1};
    }

    static byte[] lastIspRevision() {
        return new byte[] {NUMBERS, 2};
    }

    /**
     * A pool that was gone when the backup was made: only its history is here.
     *
     * @param instance that the pool had in the cluster that the backup is of
     */
    static byte[] past(long origin, int instance) {
        return new ByteWriter(13).u8(PAST).u64(origin).u32(instance).toByteArray();
    }

    /** @param segment in which they were in the cluster that the backup is of */
    static byte[] loneHome(long origin, int segment) {
        return new ByteWriter(11).u8(LONE_HOME).u64(origin).u16(segment).toByteArray();
    }

    static byte[] records(long backup) {
        return new ByteWriter(9).u8(RECORDS).u64(backup).toByteArray();
    }

    static byte[] creation(long commandId) {
        return new ByteWriter(9).u8(CREATION).u64(commandId).toByteArray();
    }

    static byte[] receipt(long commandId) {
        return new ByteWriter(9).u8(RECEIPT).u64(commandId).toByteArray();
    }

    static byte[] told(int page) {
        return new ByteWriter(3).u8(TOLD).u16(page).toByteArray();
    }

    static byte[] removal(int instance, long request) {
        return new ByteWriter(13).u8(REMOVAL).u32(instance).u64(request).toByteArray();
    }

    /** The request of a CREATION or RECEIPT row. */
    static long commandId(byte[] key) {
        ByteReader reader = new ByteReader(key);
        reader.u8();
        return reader.u64();
    }

    /** All rows of a kind start with it. */
    public static byte[] prefix(int kind) {
        return new byte[] {(byte) kind};
    }

    /** The kind of a row. */
    public static int kind(byte[] key) {
        return key[0] & 0xff;
    }

    /** The pool instance of an ENTRY row. */
    public static int instance(byte[] key) {
        ByteReader reader = new ByteReader(key);
        if (reader.u8() != ENTRY) {
            throw new IllegalArgumentException("The key does not belong to an ENTRY row");
        }
        int instance = (int) reader.u32();
        reader.end();
        return instance;
    }
}
