package io.nexus.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/development/invariants.md names a test for each rule: it must be there. */
class RulesTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern NAMED = Pattern.compile("`(\\w*(?:Test|Properties|Contract))?(?:\\.(\\w+))?`");

    @Test
    void everyTestThatTheRulesName_isThere() throws IOException {
        Map<String, String> sources = tests();
        List<String> missing = new ArrayList<>();
        int named = 0;
        for (String line : Files.readAllLines(ROOT.resolve("docs/development/invariants.md"))) {
            String last = "";
            Matcher name = NAMED.matcher(line);
            while (name.find()) {
                boolean isTest = name.group(1) != null || (name.group(2) != null && !last.isEmpty());
                if (!isTest) {
                    continue;
                }
                named++;
                last = name.group(1) == null ? last : name.group(1);
                String source = sources.get(last);
                String method = name.group(2);
                if (source == null || (method != null && !source.contains("void " + method + "("))) {
                    missing.add(last + (method == null ? "" : "." + method));
                }
            }
        }
        assertThat(missing).isEmpty();
        assertThat(named).as("the page was read").isGreaterThan(30);
    }

    @Test
    void everyRule_namesATest() throws IOException {
        List<String> without = new ArrayList<>();
        boolean isTable = false;
        for (String line : Files.readAllLines(ROOT.resolve("docs/development/invariants.md"))) {
            isTable = line.startsWith("| Rule | Test |") || (isTable && line.startsWith("|"));
            boolean isRule = isTable && !line.startsWith("| Rule |") && !line.startsWith("|---");
            if (isRule
                    && !NAMED.matcher(line.substring(line.lastIndexOf(" | "))).find()) {
                without.add(line);
            }
        }
        assertThat(without).isEmpty();
    }

    /** Sources of all tests by the name of their class. */
    private static Map<String, String> tests() {
        Map<String, String> sources = new HashMap<>();
        for (String module : List.of(
                "nexus-crdt",
                "nexus-statemachine",
                "nexus-api",
                "nexus-api/cluster",
                "nexus-api/server",
                "nexus-cli")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return sources;
    }
}
