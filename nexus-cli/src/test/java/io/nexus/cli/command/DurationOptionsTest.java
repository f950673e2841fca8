package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Walks the command tree, so that a new numeric option must either take units or declare that it is no duration. */
class DurationOptionsTest {
    private static final Set<Class<?>> NUMBERS =
            Set.of(int.class, long.class, double.class, Integer.class, Long.class, Double.class);
    private static final Set<String> OTHER_LABELS =
            Set.of("N", "BITS", "PORT", "COUNT", "POINTS", "PERCENT", "PER_SECOND", "TIME");
    /** Two days in the unit of each label. */
    private static final Map<String, Long> TWO_DAYS =
            Map.of("MS", 172_800_000L, "DURATION", 172_800L, "MINUTES", 2_880L, "DAYS", 2L);

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(DurationOptionsTest::tree));
    }

    @Test
    void everyDurationTakesUnitsAndKeepsTheUnitOfABareNumber() throws Exception {
        Map<String, OptionSpec> durations = new TreeMap<>();
        tree(NexusCommand.commandLine())
                .map(CommandLine::getCommandSpec)
                .forEach(command -> command.options().stream()
                        .filter(option ->
                                NUMBERS.contains(option.type()) && !OTHER_LABELS.contains(option.paramLabel()))
                        .forEach(
                                option -> durations.put(command.qualifiedName() + " " + option.longestName(), option)));
        assertThat(durations).containsKeys("nexus allocate --ttl", "nexus status --timeout", "nexus init --days");

        for (Map.Entry<String, OptionSpec> entry : durations.entrySet()) {
            OptionSpec option = entry.getValue();
            assertThat(TWO_DAYS).as(entry.getKey()).containsKey(option.paramLabel());
            assertThat(option.converters()).as(entry.getKey()).hasSize(1);
            for (String text : new String[] {"2d", "47h60m", "P2D", "" + TWO_DAYS.get(option.paramLabel())}) {
                assertThat(((Number) option.converters()[0].convert(text)).longValue())
                        .as("%s %s", entry.getKey(), text)
                        .isEqualTo(TWO_DAYS.get(option.paramLabel()));
            }
        }
    }
}
