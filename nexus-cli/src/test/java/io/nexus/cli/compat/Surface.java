package io.nexus.cli.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One part of the stable interface, as sorted lines of text. Each line states one fact that a caller may rely on, so a
 * later build must keep it. A line {@code X requires Y} states a demand on the caller, so a later build may drop it, but
 * must not add one to a released {@code X}.
 */
final class Surface {
    private static final String REQUIRES = " requires ";

    private final SortedSet<String> lines = new TreeSet<>();

    static Surface read(Path file) throws IOException {
        Surface surface = new Surface();
        Files.readAllLines(file).forEach(line -> surface.add(RenamedSymbols.translate(line)));
        return surface;
    }

    void write(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, lines);
    }

    Surface add(String fact) {
        lines.add(fact);
        return this;
    }

    Surface require(String owner, String demand) {
        return add(owner).add(owner + REQUIRES + demand);
    }

    Surface without(Predicate<String> isDropped) {
        Surface rest = new Surface();
        lines.stream().filter(isDropped.negate()).forEach(rest::add);
        return rest;
    }

    SortedSet<String> lines() {
        return lines;
    }

    /** Describes each difference that could break a caller of the release. */
    List<String> breaksSince(Surface released) {
        List<String> breaks = new ArrayList<>();
        for (String line : released.lines) {
            if (!line.contains(REQUIRES) && !lines.contains(line)) {
                breaks.add("removed or changed: " + line);
            }
        }
        for (String line : lines) {
            int at = line.indexOf(REQUIRES);
            if (at >= 0 && !released.lines.contains(line) && released.lines.contains(line.substring(0, at))) {
                breaks.add("newly required: " + line);
            }
        }
        return breaks;
    }
}
