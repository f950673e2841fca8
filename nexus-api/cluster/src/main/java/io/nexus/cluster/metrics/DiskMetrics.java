package io.nexus.cluster.metrics;

import java.io.File;
import java.nio.file.Path;

/** Registers the gauges of the file system that holds the data directory. They are read only during a scrape. */
public final class DiskMetrics {
    private DiskMetrics() {}

    public static void register(Meters meters, Path dataDirectory) {
        File directory = dataDirectory.toFile();
        meters.gauge(MetricNames.DISK_FREE, directory::getUsableSpace);
        meters.gauge(MetricNames.DISK_SIZE, directory::getTotalSpace);
    }
}
