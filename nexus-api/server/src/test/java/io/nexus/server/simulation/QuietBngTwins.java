package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets second devices with the user names and MAC addresses of a working BNG's lines dial another BNG together. The working BNG is
 * quiet meanwhile, because its lines have just logged in together. The {@link SafetyChecker} judges the addresses that they get.
 */
final class QuietBngTwins {
    private QuietBngTwins() {}

    /** Returns 8 to 12 lines at the quiet BNG, and second devices for at least three and at most three quarters of them. */
    static List<AccessLine> lines(Run run, Bng quiet, Bng other) {
        int sessions = run.setupRandom().between(8, 12);
        int twins = run.setupRandom().between(3, sessions * 3 / 4);
        List<AccessLine> lines = new ArrayList<>();
        for (int number = 0; number < sessions + twins; number++) {
            int device = 1 + number % sessions;
            lines.add(new AccessLine(
                    run,
                    List.of(number < sessions ? quiet : other),
                    new AccessLine.Subscriber(number + 1, "user" + device, device, null)));
        }
        return lines;
    }

    static void plan(Run run, Topology topology) {
        for (AccessLine line : topology.lines) {
            line.setStaysOnline(true);
            int startMillis = line.bng().equals(topology.bngs.get(0)) ? 0 : 12_000;
            run.loop().after(startMillis + run.scheduleRandom().between(0, 2_000), line::dial);
        }
    }
}
