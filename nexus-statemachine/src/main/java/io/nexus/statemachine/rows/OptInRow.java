package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.LeaseUsageCodec;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;

/**
 * Value of an OPT_IN row: a RADIUS BNG that sends its session table to a pool at regular intervals. Needs feature level 5.
 *
 * <pre>
 * | version | label | BNG | period | uses the pool: u8 | since | heard | last begun | earlier begun | skipped | skipped at |
 * Numbers are vints, and times are in milliseconds.
 * </pre>
 *
 * @param label the name or address by which the operator calls the BNG
 * @param usesPool the BNG has had a login, a report or a listed address in the pool, so the pool's addresses wait for its tables
 * @param sinceMillis when the BNG was opted in
 * @param heardMillis when the last table was applied; before the first, when the BNG was opted in
 * @param lastBegunMillis when the last table was begun; 0 if there is none
 * @param earlierBegunMillis when the table before the last was begun; 0 if there is none
 * @param skipped the number of listings since the last table that said nothing about the pool
 * @param skippedAtMillis when the last of those was applied; 0 if there is none
 */
public record OptInRow(
        String label,
        Bng bng,
        long periodMillis,
        boolean usesPool,
        long sinceMillis,
        long heardMillis,
        long lastBegunMillis,
        long earlierBegunMillis,
        int skipped,
        long skippedAtMillis) {
    /** A BNG is overdue when it has missed this many tables. */
    public static final int MISSED_TABLES_MAX = 3;

    /** A BNG may need this long after an Access-Accept before it lists the address. */
    public static final long LOGIN_MILLIS_MAX = 120_000;

    private static final int VERSION = 1;

    /** Returns the row of a BNG that has not sent a table yet. */
    public static OptInRow of(String label, Bng bng, long periodMillis, long nowMillis) {
        return new OptInRow(label, bng, periodMillis, false, nowMillis, nowMillis, 0, 0, 0, 0);
    }

    OptInRow withoutSince() {
        return new OptInRow(
                label,
                bng,
                periodMillis,
                usesPool,
                0,
                heardMillis,
                lastBegunMillis,
                earlierBegunMillis,
                skipped,
                skippedAtMillis);
    }

    public OptInRow usingPool() {
        return new OptInRow(
                label,
                bng,
                periodMillis,
                true,
                sinceMillis,
                heardMillis,
                lastBegunMillis,
                earlierBegunMillis,
                skipped,
                skippedAtMillis);
    }

    public OptInRow withSettings(Bng nextBng, long nextPeriodMillis) {
        return new OptInRow(
                label,
                nextBng,
                nextPeriodMillis,
                usesPool,
                sinceMillis,
                heardMillis,
                lastBegunMillis,
                earlierBegunMillis,
                skipped,
                skippedAtMillis);
    }

    public OptInRow afterTable(long begunMillis, long nowMillis) {
        return new OptInRow(
                label, bng, periodMillis, usesPool, sinceMillis, nowMillis, begunMillis, lastBegunMillis, 0, 0);
    }

    public OptInRow afterSkip(long nowMillis) {
        return new OptInRow(
                label,
                bng,
                periodMillis,
                usesPool,
                sinceMillis,
                heardMillis,
                lastBegunMillis,
                earlierBegunMillis,
                skipped + 1,
                nowMillis);
    }

    /**
     * True once this BNG no longer keeps the pool from having the promise. A lease that ended before the opt-in has no wait, so only
     * the tables can protect its address. They count from two minutes after the opt-in, because the BNG may not list a new session earlier.
     */
    public boolean hasTwoTables() {
        return earlierBegunMillis >= sinceMillis + LOGIN_MILLIS_MAX;
    }

    /** Returns how long the BNG may go without a table until it is overdue. Half a period allows for the run time of the last one. */
    public long patienceMillis() {
        return MISSED_TABLES_MAX * periodMillis + periodMillis / 2;
    }

    /** True if the BNG has sent a table, and the next one is not overdue. */
    public boolean hasRecentTable(long nowMillis) {
        return lastBegunMillis != 0 && !isOverdue(nowMillis);
    }

    public boolean isOverdue(long nowMillis) {
        return nowMillis - heardMillis > patienceMillis();
    }

    /** True if an operator may mean this BNG by the name or address. */
    public boolean isCalled(String name) {
        return label.equals(name) || (!name.isEmpty() && bng.hasLabel(name));
    }

    /** True if a packet with these attributes may come from this BNG. */
    public boolean mayBe(Bng sender) {
        return sender.isCalled(label) || (!sender.isOnApi() && !bng.isAnonymous() && bng.mayBe(sender));
    }

    public byte[] encode() {
        return write(new ByteWriter()).toByteArray();
    }

    ByteWriter write(ByteWriter out) {
        out.u8(VERSION).string(label);
        LeaseUsageCodec.writeBng(out, bng);
        out.vint(periodMillis).bool(usesPool).vint(sinceMillis).vint(heardMillis);
        return out.vint(lastBegunMillis).vint(earlierBegunMillis).vint(skipped).vint(skippedAtMillis);
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytesException} or IllegalArgumentException if the value is invalid. */
    public static OptInRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        OptInRow row = read(in);
        in.end();
        return row;
    }

    static OptInRow read(ByteReader in) {
        if (in.u8() != VERSION) {
            throw in.malformed("opt-in row has an unknown version");
        }
        return new OptInRow(
                in.string(Attachment.GATEWAY_BYTES_MAX),
                LeaseUsageCodec.readBng(in),
                in.vint(),
                in.bool(),
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint(),
                in.vint(Integer.MAX_VALUE),
                in.vint());
    }
}
