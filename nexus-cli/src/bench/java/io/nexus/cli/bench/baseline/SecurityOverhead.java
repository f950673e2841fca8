package io.nexus.cli.bench.baseline;

import io.nexus.cli.bench.BenchCluster;
import java.util.Arrays;

/**
 * Compares the throughput of a secured cluster with that of a plaintext one. Short runs alternate between the two, so
 * that a change in the machine's speed affects both alike.
 *
 * @param rounds the number of runs on each cluster; odd, so that the median is one of the measurements
 */
record SecurityOverhead(BenchCluster plaintext, BenchCluster secure, int rounds) {
    /** One run of a workload. */
    @FunctionalInterface
    interface Measurement {
        double perSecond(BenchCluster cluster) throws InterruptedException;
    }

    /** Returns the median of the rounds' ratios of secure to plaintext throughput. */
    double ratio(Measurement measurement) throws InterruptedException {
        double[] ratios = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            boolean secureFirst = round % 2 == 0;
            double first = measurement.perSecond(secureFirst ? secure : plaintext);
            double second = measurement.perSecond(secureFirst ? plaintext : secure);
            ratios[round] = secureFirst ? first / second : second / first;
        }
        Arrays.sort(ratios);
        return ratios[rounds / 2];
    }
}
