package io.nexus.cli.bench.baseline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.bench.report.ReportJson;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The stored ratios that {@code bench check} compares against, and their JSON file format.
 *
 * @param note a description of where and how the ratios were measured
 */
public record Baseline(String note, Map<Ratio, Entry> ratios) {
    private static final String SCHEMA = "nexus-bench-baseline/1";

    /**
     * The stored value of one ratio.
     *
     * @param tolerance the fraction of {@code value} by which a later measurement may be worse
     */
    public record Entry(double value, double tolerance) {}

    public Baseline {
        ratios = Map.copyOf(ratios);
    }

    /** Reads a baseline file. A file that does not exist yields a baseline without ratios. */
    public static Baseline read(Path file) {
        if (!Files.exists(file)) {
            return new Baseline("", Map.of());
        }
        try {
            JsonNode root = new ObjectMapper().readTree(file.toFile());
            if (!SCHEMA.equals(root.path("schema").asText())) {
                throw new CommandException(
                        ExitCode.USAGE, file + " is not a baseline file: its schema must be " + SCHEMA + ".");
            }
            Map<Ratio, Entry> ratios = new EnumMap<>(Ratio.class);
            for (Ratio ratio : Ratio.all()) {
                JsonNode entry = root.path("ratios").path(ratio.name());
                if (entry.path("value").isNumber()) {
                    ratios.put(
                            ratio,
                            new Entry(
                                    entry.path("value").asDouble(),
                                    entry.path("tolerance").asDouble(ratio.tolerance())));
                }
            }
            return new Baseline(root.path("note").asText(), ratios);
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "Cannot read " + file + ": " + e.getMessage());
        }
    }

    /**
     * Returns whether a check measures the ratios to the gRPC echo server. A baseline that several machines share omits
     * them, because they depend more on the machine than on Nexus. A new baseline gets all ratios.
     */
    public boolean usesEcho() {
        return ratios.isEmpty() || ratios.keySet().stream().anyMatch(Ratio::isRelativeToEcho);
    }

    /** Returns a baseline with the measured values and this baseline's tolerances. */
    public Baseline with(String newNote, Map<Ratio, Double> measured) {
        Map<Ratio, Entry> updated = new EnumMap<>(Ratio.class);
        measured.forEach((ratio, value) -> {
            Entry previous = ratios.get(ratio);
            updated.put(ratio, new Entry(value, previous == null ? ratio.tolerance() : previous.tolerance()));
        });
        return new Baseline(newNote, updated);
    }

    public String json() {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("schema", SCHEMA);
        root.put("note", note);
        root.put("at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        root.put("machine", ReportJson.machine());
        Map<String, Object> entries = new LinkedHashMap<>();
        for (Ratio ratio : Ratio.all()) {
            Entry entry = ratios.get(ratio);
            if (entry != null) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("value", Math.round(entry.value() * 1e4) / 1e4);
                fields.put("tolerance", entry.tolerance());
                fields.put("better", ratio.better().name().toLowerCase(java.util.Locale.ROOT));
                fields.put("meaning", ratio.meaning());
                entries.put(ratio.name(), fields);
            }
        }
        root.put("ratios", entries);
        return JsonOutput.write(root);
    }
}
