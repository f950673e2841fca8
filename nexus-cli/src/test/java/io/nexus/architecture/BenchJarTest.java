package io.nexus.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.bench.RivalBenchmarks;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The rival benchmarks and their client libraries are in lib/bench, and everything else works without them. */
final class BenchJarTest {
    private static final List<String> PACKAGES =
            List.of("io.nexus.cli.bench.baseline", "io.nexus.cli.bench.provider", "io.nexus.cli.bench.rivals");

    @Test
    void theMainJarRefersToNothingInTheBenchDirectory() {
        String[] packages = PACKAGES.stream().map(name -> name + "..").toArray(String[]::new);
        noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages)
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("org.postgresql..", "io.etcd..")
                .check(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.nexus.cli"));
    }

    @Test
    void theBuildMovesThesePackagesFromTheMainJarToTheBenchJar() throws IOException {
        List<String> entries = new ArrayList<>();
        PACKAGES.forEach(name -> entries.add(name.replace('.', '/') + "/**"));
        entries.add("META-INF/services/" + RivalBenchmarks.class.getName());

        String pom = Files.readString(Path.of("pom.xml"));
        String jars = pom.substring(pom.indexOf("maven-jar-plugin"), pom.indexOf("maven-assembly-plugin"));
        assertThat(elements(jars, "exclude")).containsExactlyInAnyOrderElementsOf(entries);
        assertThat(elements(jars, "include")).containsExactlyInAnyOrderElementsOf(entries);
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
        assertThat(RivalBenchmarks.load().getClass().getPackageName()).isIn(PACKAGES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bench peers", "bench check --baseline baseline.json", "bench echo --port 0"})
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
