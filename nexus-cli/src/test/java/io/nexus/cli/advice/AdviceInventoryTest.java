package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.advice.PrintedCommands.Printed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Requires a test for each command that a message prints, so that no new advice reaches an operator untried.
 *
 * <p>A command that only shows something must be in this test's list, whose entries run against a node. Any other command needs a test
 * with {@code @FollowsAdvice}, which provokes the condition, runs the printed text through {@code OperatorShell.follow}, and checks that
 * the condition ends and that other subscribers can log in. {@code advice-without-scenario.txt} lists the commands without such a test,
 * with the reasons.
 */
final class AdviceInventoryTest {
    /** An example of each printed command that changes nothing. {@link PoolAdviceIntegrationTest} runs them. */
    static final List<String> SHOWING = List.of(
            "alerts",
            "allocations --pool=others",
            "block list --pool=others",
            "bng list",
            "bng show other-api-bng",
            "conflicts",
            "doctor",
            "explain online",
            "export --format=config",
            "group show shown",
            "isp list",
            "key list",
            "pool list",
            "pool show others",
            "radius report",
            "refusals",
            "search online",
            "status",
            "upgrade status",
            "verify");

    private static final Path EXEMPTIONS = Path.of("src/test/resources/advice-without-scenario.txt");
    private static final Pattern ANNOTATION = Pattern.compile("@FollowsAdvice\\(([^)]*)\\)");
    private static final Pattern KEY = Pattern.compile("\"(\\w+: [a-z -]+)\"");

    private static List<Printed> printed;

    @BeforeAll
    static void scan() throws IOException {
        printed = PrintedCommands.inTree(Path.of(".."));
    }

    @Test
    void eachCommandThatChangesSomething_hasAScenarioOrAnExemption() throws IOException {
        Set<String> showing = SHOWING.stream()
                .map(example -> PrintedCommands.subcommand(List.of(example.split(" ", -1))))
                .collect(Collectors.toSet());
        Set<String> changing = printed.stream()
                .filter(command -> !showing.contains(PrintedCommands.subcommand(command.words())))
                .map(Printed::key)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> covered = scenarios();
        List<String> exempt = exemptions();
        assertThat(exempt).as("exemptions of commands that have a scenario").doesNotContainAnyElementsOf(covered);
        covered.addAll(exempt);

        assertThat(changing.stream().filter(key -> !covered.contains(key)))
                .as("printed commands that need a test with @FollowsAdvice, or a reason in %s", EXEMPTIONS)
                .isEmpty();
        assertThat(covered.stream().filter(key -> !changing.contains(key)))
                .as("commands that are no longer printed")
                .isEmpty();
    }

    @Test
    void eachSubcommand_isALiteral() throws IOException {
        assertThat(PrintedCommands.computedInTree(Path.of("..")))
                .as("classes that compute the word after `nexus`, and so hide a command from this test")
                // Remedy gets a literal from each caller, and the other two print a version number.
                .containsExactlyInAnyOrder("Remedy", "StatusCommand", "Version");
    }

    @Test
    void eachCommand_existsWithItsOptions() {
        assertThat(printed).allSatisfy(command -> {
            CommandLine resolved = PrintedCommands.resolve(command.words());
            assertThat(resolved.getParent()).as("%s", command).isNotNull();
            assertThat(resolved.getCommandSpec().optionsMap().keySet())
                    .as("%s", command)
                    .containsAll(command.words().stream()
                            .filter(word -> word.matches("--[a-z].*"))
                            .map(word -> word.replaceFirst("[^a-z-].*", ""))
                            .toList());
        });
    }

    @Test
    void eachCommandThatAMessageSaysToRun_hasItsRequiredArguments() {
        List<String> incomplete = new ArrayList<>();
        for (Printed command : printed.stream().filter(Printed::isInstruction).toList()) {
            try {
                PrintedCommands.parse(command.words());
            } catch (CommandLine.ParameterException e) {
                boolean isPlaceholder = e.getCause() instanceof CommandLine.TypeConversionException;
                if (!isPlaceholder) {
                    incomplete.add(command + ": " + e.getMessage());
                }
            }
        }
        assertThat(incomplete).isEmpty();
    }

    @Test
    void scan_findsMessages_butNeitherCommentsNorHelp() {
        String source = """
                /** Implements `nexus ring`. */
                @Command(footer = {"nexus leave (soon)"}, name = "x")
                class Example {
                    String advice = "Run `nexus pool"
                            + " list`, or see `nexus status`.";
                    Remedy remedy = Remedy.nexus("bng opt-out");
                    String step = "Delete it:   nexus pool delete " + id;
                }
                """;

        assertThat(PrintedCommands.inSource("Example", source))
                .containsExactly(
                        new Printed("Example", List.of("pool", "list"), true),
                        new Printed("Example", List.of("status"), false),
                        new Printed("Example", List.of("bng", "opt-out"), false),
                        new Printed("Example", List.of("pool", "delete"), false));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Remedy.nexus(subcommand)",
                "Remedy.nexus(isGroup ? \"group show\" : \"pool show\")",
                "Remedy.nexus(\"pool \" + action)",
                "names.map(Remedy::nexus)",
                "\"Run `nexus \" + subcommand",
                "\"Run `nexus %s`.\".formatted(subcommand)",
                "LOG.warn(\"Run nexus {}\", subcommand)"
            })
    void scan_findsAComputedSubcommand(String source) {
        assertThat(PrintedCommands.computedInSource("Example", source)).containsExactly("Example");
    }

    private static Set<String> scenarios() throws IOException {
        Set<String> keys = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
                ANNOTATION
                        .matcher(Files.readString(file))
                        .results()
                        .flatMap(annotation -> KEY.matcher(annotation.group(1)).results())
                        .forEach(key -> keys.add(key.group(1)));
            }
        }
        return keys;
    }

    /** Each line has a subcommand, a colon, and the classes that print it. */
    private static List<String> exemptions() throws IOException {
        return Files.readAllLines(EXEMPTIONS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(": ", 2))
                .flatMap(parts -> Stream.of(parts[1].split(" ", -1)).map(source -> source + ": " + parts[0]))
                .toList();
    }
}
