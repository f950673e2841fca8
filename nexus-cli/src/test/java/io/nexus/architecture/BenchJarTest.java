package io.nexus.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.command.bench.Benchmarks;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The benchmarks and their client libraries are in lib/bench, and everything else works without them. */
final class BenchJarTest {
    private static final String[] OUTSIDE_THE_MAIN_JAR = {"io.nexus.cli.bench..", "io.nexus.cli.manual.."};

    @Test
    void theMainJarRefersToNothingThatTheBuildLeavesOutOfIt() {
        noClasses()
                .that()
                .resideOutsideOfPackages(OUTSIDE_THE_MAIN_JAR)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(OUTSIDE_THE_MAIN_JAR)
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("org.postgresql..", "io.etcd..")
                .check(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.nexus.cli"));
    }

    @Test
    void eachSourceSetGoesToItsOwnJar() throws IOException {
        String classes = "io/nexus/cli/bench/**";
        String provider = "META-INF/services/" + Benchmarks.class.getName();

        String pom = Files.readString(Path.of("pom.xml"));
        String jars = pom.substring(pom.indexOf("maven-jar-plugin"), pom.indexOf("maven-assembly-plugin"));
        assertThat(elements(jars, "exclude")).containsExactlyInAnyOrder(classes, provider, "io/nexus/cli/manual/**");
        assertThat(elements(jars, "include")).containsExactlyInAnyOrder(classes, provider);
        for (String sourceSet : List.of("bench", "manual")) {
            Path root = Path.of("src", sourceSet, "java");
            try (Stream<Path> files = Files.walk(root)) {
                assertThat(files.filter(Files::isRegularFile))
                        .allMatch(file -> file.startsWith(root.resolve("io/nexus/cli/" + sourceSet)));
            }
            assertThat(Path.of("src/main/java/io/nexus/cli", sourceSet)).doesNotExist();
        }
    }

    @Test
    void theDistributionMovesTheClientLibrariesToTheBenchDirectory() throws IOException {
        String assembly = Files.readString(Path.of("src/assembly/dist.xml"));
        assertThat(elements(assembly, "exclude"))
                .contains("org.postgresql:postgresql", "io.etcd:jetcd-grpc")
                .isEqualTo(elements(assembly, "include"));
    }

    @Test
    void theLauncherAddsTheBenchDirectoryForBenchOnly(@TempDir Path home) throws IOException {
        Path lib = Files.createDirectory(home.resolve("lib"));
        Path bin = Files.createDirectory(home.resolve("bin"));
        Files.copy(Path.of("..", "scripts", "nexus"), bin.resolve("nexus"));
        Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        assertThat(jvmArguments(home, "serve", "bench")).containsSequence("-cp", lib + "/*");
        assertThat(jvmArguments(home, "bench", "peers")).containsSequence("-cp", lib + "/*:" + lib + "/bench/*");
    }

    @Test
    void theBenchmarksAreFoundOnAPlainClassPath() {
        assertThat(Benchmarks.load().getClass().getPackageName()).startsWith("io.nexus.cli.bench.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"bench allocate", "bench peers", "bench check --baseline baseline.json", "bench echo --port 0"})
    void withoutTheBenchJarACommandNamesIt(String arguments) {
        StringWriter err = new StringWriter();
        CommandLine nexus = NexusCommand.commandLine().setErr(new PrintWriter(err));
        Thread thread = Thread.currentThread();
        ClassLoader loader = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            assertThat(nexus.execute(arguments.split(" ", -1))).isEqualTo(ExitCode.FAILED.code());
        } finally {
            thread.setContextClassLoader(loader);
        }
        assertThat(err.toString()).contains("lib/bench/", "missing").doesNotContain("\tat ");
    }

    private static List<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">([^<]+)<")
                .matcher(xml)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Runs the launcher with a script that prints its arguments in place of the JVM. */
    private static List<String> jvmArguments(Path home, String command, String argument) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", home.resolve("bin/nexus").toString(), command, argument);
        builder.environment().put("JAVA_HOME", home.toString());
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
    }
}
