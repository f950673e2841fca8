package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import java.nio.charset.StandardCharsets;

/**
 * Builds the row keys of the meta group (segment 0). Times are in the replicated state's clock.
 *
 * <pre>
 * Key                              Row            Value
 * 0x21                             PLAN           the topology (PlanCodec)
 * 0x22 [instance u32]              ENTRY          one pool (PoolEntryCodec)
 * 0x23                             NEXT_INSTANCE  the next pool instance, u32; 1 if absent
 * 0x24                             CHANGES        membership states and moves (ChangesCodec); none if absent
 * 0x25                             TOKENS         the join tokens (TokenCodec); none if absent
 * 0x26 [segment u16]               INCARNATION    the segment's latest recovery (IncarnationCodec)
 * 0x27                             UNSETTLED      the incarnation, u32; present while a rebuilt catalogue
 *                                                 waits for the segments to report their pools
 * 0x28 [instance u32]              GROUP          one pool group (GroupEntryCodec)
 * 0x29 [id, UTF-8]                 ISP            one ISP configuration (IspEntryCodec)
 * 0x2A 0x01                        COUNTERS       the next pool group instance, u32; 1 if absent
 * 0x2A 0x02                        COUNTERS       the last ISP revision, u32; 0 if absent
 * 0x2B [origin u64, instance u32]  DELETED_POOL   the local entry (PoolEntryCodec) of a restored pool that was
 *                                                 deleted before the backup
 * 0x2C [backup u64]                RECORDS        0x01; the records of this backup have been restored
 * 0x2D [segment u16]               FOUNDER        the ids, in UTF-8 and separated by commas, of the nodes that
 *                                                 create the Raft group of an added segment
 * 0x2E [origin u64, segment u16]   SEGMENT_MAP    the local segment, u16, for the single-replica pools of a
 *                                                 backup's segment
 * 0x2F [command u64]               CREATION       the pool that a recent request created or found:
 *                                                 instance u32, time vint
 * 0x30 [page u16]                  POOLS_PAGE     one PoolsPage of an unfinished recovery (CommandCodec)
 * 0x31 [instance u32, request u64] REMOVAL        a request that may be deleting the pool: its start time, vint;
 *                                                 or the time it was aborted, vint, followed by 0x01
 * 0x32 [command u64]               RECEIPT        the result of a DedupCommand.Once: time vint, then a Receipt
 *                                                 (feature level 1)
 * 0x33 [number u32]                CREDENTIAL     one credential (CredentialCodec; feature level 1)
 * 0x38                             LAST_BACKUP    time u64, alert age u64 (LastBackup; feature level 3)
 * 0x34                             FIVE_VOTERS    0x01; see DefaultReplication (feature level 3)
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
    private static final int COUNTERS = 0x2A;
    private static final int DELETED_POOL = 0x2B;
    private static final int RECORDS = 0x2C;
    private static final int FOUNDER = 0x2D;
    private static final int SEGMENT_MAP = 0x2E;
    static final int CREATION = 0x2F;
    static final int POOLS_PAGE = 0x30;
    static final int REMOVAL = 0x31;
    public static final int RECEIPT = 0x32;
    public static final int CREDENTIAL = 0x33;
    private static final int LAST_BACKUP = 0x38;
    static final int FIVE_VOTERS = 0x34;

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

    static byte[] lastBackup() {
        return prefix(LAST_BACKUP);
    }

    static byte[] nextGroup() {
        return new byte[] {COUNTERS, 1};
    }

    static byte[] lastIspRevision() {
        return new byte[] {COUNTERS, 2};
    }

    /**
     * Returns the key of a pool that was deleted before the backup, of which only the history is restored.
     *
     * @param instance the pool's instance in the cluster that the backup came from
     */
    static byte[] deletedPool(long origin, int instance) {
        return new ByteWriter(13).u8(DELETED_POOL).u64(origin).u32(instance).toByteArray();
    }

    /**
     * Returns the key that maps a backup's single-replica segment to a local one.
     *
     * @param segment the segment in the cluster that the backup came from
     */
    static byte[] segmentMap(long origin, int segment) {
        return new ByteWriter(11).u8(SEGMENT_MAP).u64(origin).u16(segment).toByteArray();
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

    static byte[] credential(long number) {
        return new ByteWriter(5).u8(CREDENTIAL).u32(number).toByteArray();
    }

    /** Returns the number in the key of a CREDENTIAL row. Later credentials have higher numbers. */
    public static long credentialNumber(byte[] key) {
        ByteReader reader = new ByteReader(key);
        reader.u8();
        return reader.u32();
    }

    static byte[] poolsPage(int page) {
        return new ByteWriter(3).u8(POOLS_PAGE).u16(page).toByteArray();
    }

    static byte[] removal(int instance, long request) {
        return new ByteWriter(13).u8(REMOVAL).u32(instance).u64(request).toByteArray();
    }

    /** Returns the command id in the key of a CREATION or RECEIPT row. */
    static long commandId(byte[] key) {
        ByteReader reader = new ByteReader(key);
        reader.u8();
        return reader.u64();
    }

    /** Returns the prefix that all keys of a row kind share. */
    public static byte[] prefix(int kind) {
        return new byte[] {(byte) kind};
    }

    /** Returns the row kind of a key. */
    public static int kind(byte[] key) {
        return key[0] & 0xff;
    }

    /** Returns the pool instance in the key of an ENTRY row. */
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
