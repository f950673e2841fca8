package io.nexus.server.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The BNGs that list the nodes' UDP endpoints as their servers, and skip a silent one for logins and accounting together, as
 * accel-ppp does with {@code max-fail=1}. After a request that no node answers, such a BNG sends nothing for its {@code fail-timeout}.
 */
final class SkippedServers {

    private static final List<Integer> FAIL_TIMEOUTS_MILLIS = List.of(0, 10_000, 300_000);

    private final Run run;
    private final Outages outages;
    private final Map<Bng, Integer> failTimeoutMillis = new HashMap<>();
    private final Map<Bng, Long> skippedUntilMillis = new HashMap<>();

    SkippedServers(Run run, Outages outages) {
        this.run = run;
        this.outages = outages;
    }

    boolean isSkipping(Bng bng) {
        return run.model().has(Hazard.SKIPPED_SERVERS)
                && !run.isp().releasedConfiguration()
                && !run.isHealed()
                && failTimeoutMillis.computeIfAbsent(
                                bng,
                                first -> run.random("timers of " + bng.name()).oneOf(FAIL_TIMEOUTS_MILLIS))
                        > 0;
    }

    /** Notes the result of a request at the last node that the BNG has tried. */
    void answered(Packet packet, Answer answer) {
        Bng bng = packet.bng();
        long now = run.loop().now();
        if (isSkipping(bng) && answer.isSilence() && now >= skippedUntilMillis.getOrDefault(bng, 0L)) {
            skippedUntilMillis.put(bng, now + failTimeoutMillis.get(bng));
            outages.skipServers(bng, failTimeoutMillis.get(bng));
            run.publish(observer -> observer.skipsServers(packet, answer));
        }
    }

    boolean isOver() {
        return skippedUntilMillis.values().stream()
                .allMatch(until -> until <= run.loop().now());
    }
}
