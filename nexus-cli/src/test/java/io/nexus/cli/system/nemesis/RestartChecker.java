package io.nexus.cli.system.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that a node's answers after a restart are no older than its answers before the crash. */
final class RestartChecker {
    private RestartChecker() {}

    /**
     * Returns one sentence for each subject that regressed or disappeared.
     *
     * @param before the node's answers until the crash
     * @param tolerance answers that arrived within this time before the crash may be forgotten
     * @param after the node's answers since the restart
     */
    static List<String> check(List<Observation> before, long crashNanos, Duration tolerance, List<Observation> after) {
        Map<String, Observation> required = new TreeMap<>();
        for (Observation seen : before) {
            if (tolerance.isZero() || crashNanos - seen.endNanos() >= tolerance.toNanos()) {
                required.merge(seen.subject(), seen, (a, b) -> b.version() > a.version() ? b : a);
            }
        }
        Map<String, Long> oldestAfter = new TreeMap<>();
        after.forEach(seen -> oldestAfter.merge(seen.subject(), seen.version(), Math::min));

        List<String> violations = new ArrayList<>();
        if (required.isEmpty()) {
            violations.add("the node gave no answer early enough to be compared");
        }
        required.forEach((subject, seen) -> {
            Long now = oldestAfter.get(subject);
            if (now == null || now < seen.version()) {
                long millis = Duration.ofNanos(crashNanos - seen.endNanos()).toMillis();
                violations.add(subject + " went back in time: version " + seen.version() + " was served " + millis
                        + " ms before the crash, and " + (now == null ? "none" : now) + " after it");
            }
        });
        return violations;
    }
}
