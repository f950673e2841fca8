package io.nexus.cli.doctor;

import io.nexus.api.v1.RadiusDrops;
import io.nexus.api.v1.RadiusSender;
import io.nexus.cli.doctor.Finding.Check;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports the RADIUS packets that the nodes have recently dropped, with one warning for each cause. */
final class DropCheck {
    static final Duration PERIOD = Duration.ofMinutes(5);

    private DropCheck() {}

    static List<Finding> findings(Survey survey) {
        Map<String, Map<String, RadiusDrops>> byCause = new TreeMap<>();
        for (RadiusSender sender : survey.senders()) {
            for (RadiusDrops drops : sender.getDropsList()) {
                byCause.computeIfAbsent(drops.getCause(), cause -> new TreeMap<>())
                        .put(sender.getAddress(), drops);
            }
        }
        return byCause.values().stream().map(DropCheck::finding).toList();
    }

    /** Names only the source with the most drops, because there may be thousands. */
    private static Finding finding(Map<String, RadiusDrops> bySource) {
        Map.Entry<String, RadiusDrops> worst = Collections.max(
                bySource.entrySet(),
                Comparator.comparingLong(source -> source.getValue().getCount()));
        return Finding.warning(
                Check.RADIUS,
                List.of(),
                "The nodes dropped packets in the last " + PERIOD.toMinutes() + " minutes: "
                        + worst.getValue().getCause() + " from " + worst.getKey()
                        + (bySource.size() > 1 ? " and " + (bySource.size() - 1) + " more." : "."),
                worst.getValue().getAdvice() + " `nexus radius report` has the counts.");
    }
}
