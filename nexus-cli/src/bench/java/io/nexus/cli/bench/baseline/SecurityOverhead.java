package io.nexus.cli.bench.baseline;

import io.nexus.cli.bench.workload.RepeatableLoad;
import java.util.Arrays;

/**
 * Compares the throughput of a secured cluster with that of a plaintext one. Short runs alternate between the two, so
 * that a change in the machine's speed affects both alike. The runs reuse their connections and pools: after a TLS handshake, the JIT
 * compilers take a large share of the cores for seconds.
 *
 * @param rounds the number of rounds, each with two runs on each cluster; odd, so that the median is one of the measurements
 */
record SecurityOverhead(RepeatableLoad plaintext, RepeatableLoad secure, int rounds) {

    /** Returns the median of the rounds' ratios of secure to plaintext throughput. */
    double ratio() throws InterruptedException {
        double[] ratios = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            // Each cluster runs once after itself, and once beside the background work that the other has left.
            int runs = 2 * rounds;
            double secureSum = secure.perSecond(runs);
            double plaintextSum = plaintext.perSecond(runs) + plaintext.perSecond(runs);
            secureSum += secure.perSecond(runs);
            ratios[round] = secureSum / plaintextSum;
        }
        Arrays.sort(ratios);
        return ratios[rounds / 2];
    }
}
