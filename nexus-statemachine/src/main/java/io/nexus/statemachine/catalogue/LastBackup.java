package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.storage.Rows;
import org.jspecify.annotations.Nullable;

/**
 * The row of the meta group that dates the last complete backup.
 *
 * @param timeSeconds the Unix time; 0 before the first backup
 * @param alertAfterSeconds the age at which the backup raises an alert; 0 for never
 */
public record LastBackup(long timeSeconds, long alertAfterSeconds) {
    private static final LastBackup NONE = new LastBackup(0, 0);

    /** Suits daily backups. It decides the content of the row, so it must never change. */
    private static final long DEFAULT_ALERT_AFTER_SECONDS = 26 * 3600;

    public static LastBackup read(Rows meta) {
        return decode(meta.get(CatalogueKeys.lastBackup()));
    }

    private static LastBackup decode(byte @Nullable [] row) {
        if (row == null) {
            return NONE;
        }
        ByteReader reader = new ByteReader(row);
        return new LastBackup(reader.u64(), reader.u64());
    }

    public boolean isOverdue(long nowSeconds) {
        return alertAfterSeconds > 0 && nowSeconds - timeSeconds > alertAfterSeconds;
    }

    /** The command's time wins even if it is earlier, so that one wrong clock cannot silence the alert for long. */
    static void store(RecordBackup command, PendingRows pending) {
        byte[] key = CatalogueKeys.lastBackup();
        byte[] row = pending.get(key);
        long previous = row == null ? DEFAULT_ALERT_AFTER_SECONDS : decode(row).alertAfterSeconds;
        long alertAfter = command.alertAfterSeconds() < 0 ? previous : command.alertAfterSeconds();
        pending.put(
                key,
                new ByteWriter(16).u64(command.timeSeconds()).u64(alertAfter).toByteArray());
    }
}
