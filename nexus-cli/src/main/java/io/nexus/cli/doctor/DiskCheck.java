package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Check.DISK;

import io.nexus.api.v1.DiskProbe;
import io.nexus.cli.doctor.Finding.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks the free space, the fsync latency and the file system of each data directory. */
final class DiskCheck {
    private static final long FREE_FAILURE_BYTES = 256L << 20;
    private static final long FREE_WARNING_BYTES = 1L << 30;
    private static final int FREE_WARNING_PERCENT = 10;

    /** With this much free space, the percentage does not matter. */
    private static final long FREE_AMPLE_BYTES = 20L << 30;

    private static final long FSYNC_WARNING_MICROS = 10_000;
    private static final long FSYNC_FAILURE_MICROS = 250_000;
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");

    private DiskCheck() {}

    static List<Finding> findings(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        for (NodeSurvey node : survey.reporting()) {
            DiskProbe disk = node.requireReport().getDisk();
            List<String> names = List.of(node.name());
            String place = disk.getPath() + " on " + node.name();
            if (isLowOnSpace(disk)) {
                findings.add(new Finding(
                        disk.getFreeBytes() < FREE_FAILURE_BYTES ? Severity.FAILURE : Severity.WARNING,
                        DISK,
                        names,
                        place + " has " + Phrases.bytes(disk.getFreeBytes()) + " free of "
                                + Phrases.bytes(disk.getTotalBytes()) + ".",
                        "Free space or grow the volume, because a node stops when its disk is full. Delete nothing inside"
                                + " the data directory."));
            }
            if (!disk.getFailure().isEmpty()) {
                findings.add(Finding.failure(
                        DISK,
                        names,
                        "A test write to " + place + " failed: " + Phrases.sentence(disk.getFailure()),
                        "Check the free space, the directory's permissions and the kernel log."));
            } else if (disk.getFsyncMedianMicros() > FSYNC_WARNING_MICROS) {
                findings.add(
                        new Finding(
                                disk.getFsyncMedianMicros() > FSYNC_FAILURE_MICROS
                                        ? Severity.FAILURE
                                        : Severity.WARNING,
                                DISK,
                                names,
                                "An fsync in " + place + " takes " + Phrases.micros(disk.getFsyncMedianMicros())
                                        + " (at most " + Phrases.micros(disk.getFsyncMaxMicros()) + ").",
                                "Every write waits for fsync. Move the data directory to a local SSD, or move other load off this disk."));
            }
            if (MEMORY_FILE_SYSTEMS.contains(disk.getFileSystem())) {
                findings.add(Finding.warning(
                        DISK,
                        names,
                        place + " is on " + disk.getFileSystem() + ", so a reboot erases it.",
                        "Move node.data_dir to a persistent disk."));
            }
        }
        return findings;
    }

    private static boolean isLowOnSpace(DiskProbe disk) {
        long free = disk.getFreeBytes();
        return disk.getTotalBytes() > 0
                && (free < FREE_WARNING_BYTES
                        || (free < FREE_AMPLE_BYTES && free * 100 / disk.getTotalBytes() < FREE_WARNING_PERCENT));
    }
}
