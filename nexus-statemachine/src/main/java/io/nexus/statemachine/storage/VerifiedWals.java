package io.nexus.statemachine.storage;

import java.util.Objects;
import java.util.Properties;
import org.rocksdb.DBOptions;

/**
 * Makes RocksDB's recovery stop at the end of a write-ahead log (WAL) file that lost its tail, although the next file
 * reached the disk. It would otherwise keep later writes without the earlier ones.
 */
final class VerifiedWals {
    private VerifiedWals() {}

    /** Returns default options with this check. The caller must close them. */
    static DBOptions options() {
        // The Java API has no setter for this option.
        Properties properties = new Properties();
        properties.setProperty("track_and_verify_wals", "true");
        return Objects.requireNonNull(
                DBOptions.getDBOptionsFromProps(properties), "RocksDB rejected the database options");
    }
}
