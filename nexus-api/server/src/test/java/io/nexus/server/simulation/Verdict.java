package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts the violations of one run, and the wrong results that each {@link Exemption} has excused. */
final class Verdict {
    /** An exemption's use for one kind of wrong result. */
    record Excuse(Kind kind, Exemption exemption) {}

    /** A wrong result under judgement. The first exemption that applies to it and to the population excuses it. */
    final class Finding {
        private final Kind kind;
        private final @Nullable Line line;
        private final @Nullable String address;
        private final long atMillis;
        private @Nullable Exemption excuse;

        Finding(Kind kind, @Nullable Line line, @Nullable String address, long atMillis) {
            this.kind = kind;
            this.line = line;
            this.address = address;
            this.atMillis = atMillis;
        }

        Finding unless(Exemption exemption, boolean applies) {
            if (exemption.category.compareTo(kind.category) > 0) {
                throw new IllegalArgumentException(exemption + " cannot excuse " + kind);
            }
            if (excuse == null && applies && population.compareTo(exemption.firstPopulation) >= 0) {
                excuse = exemption;
            }
            return this;
        }

        /** @param exemption null if none applies */
        Finding unless(@Nullable Exemption exemption) {
            return exemption == null ? this : unless(exemption, true);
        }

        /** Records the result, and returns the exemption that has excused it, or null. */
        @Nullable
        Exemption report(String what) {
            if (excuse != null) {
                excused.merge(new Excuse(kind, excuse), 1, Integer::sum);
                trace.log(line, () -> "  " + excuse + " excuses " + kind + ": " + what);
            } else if (counts.merge(kind, 1, Integer::sum) == 1 && population.failsOn(kind)) {
                failures.add(new Violation(kind, trace.describe(kind + ": " + what, line, address, atMillis)));
            }
            return excuse;
        }
    }

    /** The first violation of each kind that fails the run, in the order of detection. */
    final List<Violation> failures = new ArrayList<>();

    final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
    final Map<Excuse, Integer> excused = new HashMap<>();

    final Map<LoginCounter.Outcome, Integer> logins = new HashMap<>();

    private final Population population;
    private final Trace trace;

    Verdict(Population population, Trace trace) {
        this.population = population;
        this.trace = trace;
    }

    /** Forgets the results of a category that the run does not judge. */
    void discard(Violation.Category category) {
        failures.removeIf(failure -> failure.kind().category == category);
        counts.keySet().removeIf(kind -> kind.category == category);
        excused.keySet().removeIf(excuse -> excuse.kind().category == category);
    }
}
