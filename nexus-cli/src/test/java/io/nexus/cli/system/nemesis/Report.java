package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Ability;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.nemesis.Nemesis.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/** What a run did and found: printed as it goes on, and written down in the end. One thread. */
final class Report {
    private static final int VIOLATIONS_SHOWN = 20;

    private final Map<String, LongSummaryStatistics> gaps = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();
    private final List<String> facts = new ArrayList<>();
    private final Map<String, Integer> tallies = new TreeMap<>();
    private final long start = System.nanoTime();
    private int steps;

    void say(String text) {
        System.out.printf(Locale.ROOT, "[nemesis %5.1f s] %s%n", (System.nanoTime() - start) / 1e9, text);
    }

    void setup(Lab lab, Settings settings) {
        String security = settings.secure() ? "TLS and API keys" : "plaintext";
        say("seed " + settings.seed() + " (run it again: -Dseed=" + settings.seed() + "), " + settings.nodes()
                + " nodes, " + lab.networkKind() + ", " + security);
        facts.add("seed: " + settings.seed());
        facts.add("nodes: " + settings.nodes() + "; " + lab.networkKind() + "; " + security);
        for (Map.Entry<Ability, String> missing : lab.machine().missing().entrySet()) {
            say("this machine has not: " + missing.getKey().meaning() + " (" + missing.getValue() + ")");
            facts.add("this machine has not: " + missing.getKey().meaning() + " (" + missing.getValue() + ")");
        }
    }

    void leftOut(Fault fault, Lab lab) {
        if (lab.size() > fault.nodesMax()) {
            leftOut(fault, "needs at most " + fault.nodesMax() + " nodes");
            return;
        }
        leftOut(fault, lab.size() < fault.nodesMin() ? "needs " + fault.nodesMin() + " nodes" : "the machine cannot");
    }

    void leftOut(Fault fault, String why) {
        leftOut.add(fault.name() + ": " + why);
        say("left out: " + fault.name() + ", " + why);
    }

    /** Of faults that come together. */
    static String name(List<Fault> faults) {
        return String.join(" + ", faults.stream().map(Fault::name).toList());
    }

    void begin(String fault, String victim) {
        steps++;
        say(fault + " (" + victim + ")");
    }

    /** @param gapMillis the longest time without an allocation, from before the fault until it was healed */
    void end(String fault, long gapMillis, boolean resumed, Duration limit) {
        say("  longest time without an allocation: " + gapMillis + " ms");
        gaps.computeIfAbsent(fault, f -> new LongSummaryStatistics()).accept(gapMillis);
        if (!resumed || gapMillis > limit.toMillis()) {
            violation("no allocation for " + gapMillis + " ms, more than " + limit.toMillis() + " ms, with: " + fault);
        }
    }

    void violation(String text) {
        violations.add(text);
        if (violations.size() <= VIOLATIONS_SHOWN) {
            say("VIOLATION: " + text);
        }
    }

    void violations(List<String> texts) {
        texts.forEach(this::violation);
    }

    List<String> violations() {
        return violations;
    }

    int steps() {
        return steps;
    }

    void counts(long operations, Map<String, Long> counts, int addressReads, long renewals) {
        facts.add(String.format(Locale.ROOT, "operations: %,d %s", operations, counts));
        facts.add(String.format(
                Locale.ROOT, "owners' answers by address: %,d; leases renewed: %,d", addressReads, renewals));
    }

    /** Adds to a total that shows whether a fault had its intended effect. */
    void tally(String what, int count) {
        tallies.merge(what, count, Integer::sum);
    }

    void usage(String usage) {
        facts.add(usage);
    }

    /** Prints the end, and writes all of it as Markdown. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        facts.forEach(fact -> lines.add("* " + fact));
        tallies.forEach((what, count) -> lines.add("* " + what + ": " + count));
        lines.add(String.format(
                Locale.ROOT,
                "* %d faults in %d s, violations: %d",
                steps,
                (System.nanoTime() - start) / 1_000_000_000,
                violations.size()));
        leftOut.forEach(fault -> lines.add("* left out: " + fault));
        lines.add("");
        lines.add("| fault | times | longest time without an allocation, ms: mean | worst |");
        lines.add("|---|---|---|---|");
        gaps.forEach((fault, gap) -> lines.add(String.format(
                Locale.ROOT, "| %s | %d | %.0f | %d |", fault, gap.getCount(), gap.getAverage(), gap.getMax())));
        if (!violations.isEmpty()) {
            lines.add("");
            violations.stream().limit(1000).forEach(violation -> lines.add("* VIOLATION: " + violation));
        }
        lines.stream().filter(line -> !line.startsWith("* VIOLATION")).forEach(System.out::println);
        Files.createDirectories(file.getParent());
        Files.write(file, lines);
    }
}
