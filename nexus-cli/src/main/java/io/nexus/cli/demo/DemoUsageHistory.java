package io.nexus.cli.demo;

import static io.nexus.server.service.usage.UsageFiles.HOUR_SECONDS;

import io.nexus.api.v1.Pool;
import io.nexus.api.v1.UsageSample;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.server.service.usage.UsageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Invents a utilization history for the demo's pools, which are only seconds old. It writes into the nodes' data
 * directories, because no API accepts history. Each sample is marked as demo data, and the page and the CLI say so.
 */
final class DemoUsageHistory {
    static final int DAYS = 35;

    /** The share of today's allocations that a pool had when its history starts. */
    private static final double FIRST_SHARE = 0.7;
    /** The share of the subscribers that are offline at the quietest hour. */
    private static final double NIGHT_DROP = 0.12;

    private static final int PEAK_HOUR_UTC = 20;

    private DemoUsageHistory() {}

    /** Writes a history that leads up to each pool's present utilization. The nodes write only the current hour. */
    static void write(LocalCluster cluster, List<Pool> pools, Instant now) {
        for (NodeProcess node : cluster.nodes()) {
            UsageFiles files = new UsageFiles(new DataDirectory(node.dir().resolve("data")).usage());
            for (Pool pool : pools) {
                try {
                    files.merge(pool.getSpec().getId(), pool.getInstance(), samples(pool, now));
                } catch (IOException e) {
                    throw new UncheckedIOException("Cannot write the demo history of node " + node.name(), e);
                }
            }
        }
    }

    private static List<UsageSample> samples(Pool pool, Instant now) {
        Random random = new Random(pool.getInstance());
        List<UsageSample> samples = new ArrayList<>();
        int hours = DAYS * 24;
        for (int age = hours; age > 0; age--) {
            long time = UsageFiles.hourOf(now) - age * HOUR_SECONDS;
            double peak = pool.getAllocated() * (1 - (1 - FIRST_SHARE) * age / hours);
            double night = (1 - Math.cos(2 * Math.PI * (time / HOUR_SECONDS % 24 - PEAK_HOUR_UTC) / 24)) / 2;
            double offline = peak * (NIGHT_DROP * night + 0.01 * random.nextDouble());
            samples.add(UsageSample.newBuilder()
                    .setTime(time)
                    .setAllocated(Math.round(peak - offline))
                    .setHeld(Math.round(offline / 4))
                    .setSize(pool.getSize())
                    .setDemo(true)
                    .build());
        }
        return samples;
    }
}
