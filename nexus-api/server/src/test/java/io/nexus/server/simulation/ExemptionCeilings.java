package io.nexus.server.simulation;

import io.nexus.server.simulation.Verdict.Excuse;
import io.nexus.server.simulation.Violation.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How many wrong results of each kind an {@link Exemption} may excuse on the fixed seeds of each population. Without these ceilings,
 * a new fault would pass unnoticed whenever an exemption happens to cover it. The file explains its format.
 */
final class ExemptionCeilings {
    private static final Path FILE = Path.of("src/test/resources/exemption-ceilings.txt");

    private final List<String> populations;
    private final Map<Excuse, List<Integer>> ceilings = new HashMap<>();

    ExemptionCeilings(List<String> lines) {
        List<List<String>> rows = lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.strip().split(" +", -1)))
                .toList();
        populations = rows.get(0).stream().skip(2).toList();
        for (List<String> row : rows.subList(1, rows.size())) {
            Excuse excuse = new Excuse(Kind.valueOf(row.get(1)), Exemption.valueOf(row.get(0)));
            List<Integer> numbers = row.stream().skip(2).map(Integer::valueOf).toList();
            if (numbers.size() != populations.size() || ceilings.put(excuse, numbers) != null) {
                throw new IllegalArgumentException(excuse + " needs one row, with a number for each of " + populations);
            }
        }
    }

    static ExemptionCeilings read() {
        try {
            return new ExemptionCeilings(Files.readAllLines(FILE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Set<Exemption> exemptions() {
        return ceilings.keySet().stream().map(Excuse::exemption).collect(Collectors.toSet());
    }

    /** Fails with every count that exceeds its ceiling. A pair of exemption and kind without a row has the ceiling 0. */
    void require(String population, Map<Excuse, Integer> excused) {
        int column = populations.indexOf(population);
        if (column < 0) {
            throw new IllegalArgumentException(FILE + " has no column for " + population);
        }
        String excesses = excused.keySet().stream()
                .filter(excuse -> excused.get(excuse) > ceiling(excuse, column))
                .map(excuse -> excuse.exemption() + " has excused " + excused.get(excuse) + " " + excuse.kind()
                        + ", and its ceiling is " + ceiling(excuse, column))
                .sorted()
                .collect(Collectors.joining("\n"));
        if (!excesses.isEmpty()) {
            throw new AssertionError("The " + population + " population exceeds " + FILE + ":\n" + excesses);
        }
    }

    private int ceiling(Excuse excuse, int column) {
        return ceilings.containsKey(excuse) ? ceilings.get(excuse).get(column) : 0;
    }
}
