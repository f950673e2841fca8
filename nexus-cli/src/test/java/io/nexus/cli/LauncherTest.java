package io.nexus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the JVM options that scripts/nexus chooses. A copy of the script reads a fake /proc and /usr/lib/jvm, and runs a
 * {@code java} that prints its arguments. Every path contains a space.
 */
final class LauncherTest {
    private static final String SERIAL = "-XX:+UseSerialGC";
    private static final String G1 = "-XX:+UseG1GC";
    private static final String NODE_OPTION = "-XX:+ExitOnOutOfMemoryError";

    private final Map<String, String> environment = new HashMap<>();
    private Path home;

    @BeforeEach
    void install(@TempDir Path dir) throws IOException {
        home = dir.toRealPath().resolve("my nexus");
        Files.createDirectories(home.resolve("lib"));
        String script = Files.readString(Path.of("..", "scripts", "nexus"));
        write("bin/nexus", script.replaceAll(" (/proc/|/usr/lib/jvm/)", " '" + home + "'$1"));
        environment.put("JAVA_HOME", home.toString());
        executable("bin/java", "printf '%s\\n' \"$@\"");
        machine(65_536, 16);
    }

    @Test
    void onlyTheSubcommandSelectsTheOptions() throws IOException {
        assertThat(run("import", "f.csv", "--pool", "join")).contains("-Xmx2g").doesNotContain(NODE_OPTION);
        assertThat(run("lookup", "a serve b")).contains("-Xmx256m");
        assertThat(run("help", "serve")).contains("-Xmx256m");
        assertThat(run("--", "serve")).contains("-Xmx256m");
        assertThat(run()).contains("-Xmx256m");
        assertThat(run("--help=false", "join", "import")).contains(NODE_OPTION);
    }

    @Test
    void aNodeRunsWithAPrivateUmask() throws IOException {
        executable("bin/java", "umask");
        assertThat(run("serve")).containsExactly("0077");
        assertThat(run("join")).containsExactly("0077");
    }

    @Test
    void theSubcommandMayComeFromAnArgumentFile() throws IOException {
        String serve = "@" + write("serve args", "# not import\r\n\"serve\"\r\n--config x\r\n");
        assertThat(run(serve)).contains(NODE_OPTION).endsWith(serve);
        assertThat(run("@" + write("empty", "# nothing\n"), "import")).contains("-Xmx2g");
        write("inner", "bench");
        assertThat(run("@" + write("outer", "@inner"))).contains("-Xmx1g");
        assertThat(run("@" + write("loop", "@loop"), "serve")).contains(NODE_OPTION);
    }

    @ParameterizedTest
    @CsvSource({"17.0.9, -XX:SharedArchiveFile=", "25-ea, -XX:AOTCache="})
    void pathsAndArgumentsStayWhole(String version, String archiveOption) throws IOException {
        write("release", "JAVA_VERSION=\"" + version + "\"\n");
        Path archive = write("lib/classes-" + version + ".jsa", "");
        Path zgcArchive = write("lib/classes-" + version + "-zgc.jsa", "");
        environment.put("NEXUS_LOG_CONFIG", "/my logs/logback.xml");

        assertThat(run("serve", "a b", "", "*"))
                .contains(archiveOption + archive, "-Dlogback.configurationFile=/my logs/logback.xml")
                .endsWith(home + "/lib/*", "io.nexus.cli.NexusCommand", "serve", "a b", "", "*");
        environment.put("NEXUS_JAVA_OPTS", "-XX:+UseZGC");
        assertThat(run("serve")).contains(archiveOption + zgcArchive);
    }

    @ParameterizedTest
    @CsvSource({
        "512, 8, -Xms160m -Xmx160m -Xmn40m -XX:+UseSerialGC -XX:MaxDirectMemorySize=64m",
        "1024, 8, -Xms320m -Xmx512m -Xmn128m -XX:+UseSerialGC -XX:MaxDirectMemorySize=128m",
        "65536, 2, -Xms320m -Xmx2048m -Xmn128m -XX:+UseSerialGC -XX:SurvivorRatio=6 -XX:MinHeapFreeRatio=60",
        "2048, 3, -Xms512m -Xmx512m -XX:+UseG1GC -XX:MaxDirectMemorySize=128m",
        "8192, 4, -Xms512m -Xmx2048m -XX:+UseG1GC -XX:MaxDirectMemorySize=256m",
        "1048576, 128, -Xms512m -Xmx8192m -XX:+UseG1GC -XX:MaxDirectMemorySize=512m"
    })
    void aNodeIsSizedFromTheMachine(int memoryMib, int cores, String expected) throws IOException {
        machine(memoryMib, cores);
        assertThat(run("serve")).contains(expected.split(" ", -1)).contains("-Dnexus.memory.mib=" + memoryMib);
    }

    @Test
    void theLowestLimitOfAVersion2HierarchyApplies() throws IOException {
        write("proc/self/cgroup", "0::/a.slice/my unit.service\n");
        write("proc/self/mountinfo", mount("/", "cg", "cgroup2 cgroup2 rw"));
        write("cg/a.slice/my unit.service/memory.max", "max\n");
        write("cg/a.slice/my unit.service/cpu.max", "max 100000\n");
        assertThat(run("serve")).contains("-Dnexus.memory.mib=65536", G1);

        write("cg/a.slice/memory.max", (4L << 30) + "\n");
        write("cg/a.slice/cpu.max", "150000 100000\n");
        assertThat(run("serve")).contains("-Xmx1024m", SERIAL, "-XX:ActiveProcessorCount=2");

        write("cg/a.slice/my unit.service/memory.high", (1L << 30) + "\n");
        assertThat(run("serve")).contains("-Dnexus.memory.mib=1024");
    }

    @Test
    void aVersion1ContainerSeesOnlyItsSubtree() throws IOException {
        write("proc/self/cgroup", "5:cpuset:/other\n4:memory:/docker/c1/node\n2:cpu,cpuacct:/docker/c1\n0::/\n");
        write(
                "proc/self/mountinfo",
                mount("/docker/c1", "memory", "cgroup cgroup rw,memory")
                        + mount("/docker/c1", "cpu", "cgroup cgroup rw,cpu,cpuacct"));
        write("memory/memory.limit_in_bytes", "9223372036854771712\n");
        write("memory/node/memory.limit_in_bytes", (8L << 30) + "\n");
        write("cpu/cpu.cfs_quota_us", "-1\n");
        write("cpu/cpu.cfs_period_us", "100000\n");
        assertThat(run("serve")).contains("-Dnexus.memory.mib=8192", G1);

        write("cpu/cpu.cfs_quota_us", "50000\n");
        assertThat(run("serve")).contains(SERIAL, "-XX:ActiveProcessorCount=1");
    }

    @Test
    void nodesOnOneMachineShareItsMemoryAndCores() throws IOException {
        machine(3072, 6);
        environment.put("NEXUS_NODES_PER_MACHINE", "3");
        assertThat(run("serve")).contains("-Xmx512m", SERIAL, "-Dnexus.memory.mib=1024");

        environment.put("NEXUS_NODES_PER_MACHINE", "0");
        assertThat(run("serve")).singleElement().asString().contains("NEXUS_NODES_PER_MACHINE must be");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void theUsersCollectorAndHeapWin(String variable) throws IOException {
        environment.put(variable, "-Da=b '-XX:+UseParallelGC'");
        assertThat(run("serve")).contains("-Xmx8192m").noneMatch(option -> option.matches("-XX:.*(GC|NewSize).*"));
        assertThat(run("status")).contains("-Xmx256m").doesNotContain(SERIAL);

        environment.put(variable, "-XX:MaxRAMPercentage=50 -XX:MaxDirectMemorySize=1g -XX:+UseGCOverheadLimit");
        assertThat(run("serve")).contains(G1).noneMatch(option -> option.matches("-Xm.*|.*(New|Memory)Size.*"));
    }

    @Test
    void aCollectorInAFileOfJvmOptionsWins() throws IOException {
        write("jvm.options", "# -Xmx1g\n-XX:+UseZGC\n");
        environment.put("JDK_JAVA_OPTIONS", "@jvm.options");
        assertThat(run("serve")).contains("-Xmx8192m").doesNotContain(G1);
    }

    @Test
    void anInstalledJava25IsPreferred_unlessJavaHomeIsSetOrThePathHasANewerOne() throws IOException {
        executable("bin/java", "echo default");
        environment.remove("JAVA_HOME");
        installJava("a", "21.0.5");
        write("usr/lib/jvm/b removed/release", "JAVA_VERSION=\"25.0.1\"\n");
        assertThat(run("serve")).containsExactly("default");

        installJava("c", "25.0.3");
        installJava("d", "26");
        Path archive = write("lib/classes-25.0.3.jsa", "");
        assertThat(run("serve")).startsWith("25.0.3").contains("-XX:AOTCache=" + archive, home + "/lib/*");

        environment.put("JAVA_HOME", home.toString());
        assertThat(run("serve")).containsExactly("default");

        environment.remove("JAVA_HOME");
        write("release", "JAVA_VERSION=\"26\"\n");
        assertThat(run("serve")).containsExactly("default");
    }

    @Test
    void java25LoadsNoMachineCodeFromTheArchive() throws IOException {
        String option = "-XX:-AOTAdapterCaching";
        assertThat(run("serve")).doesNotContain(option);

        write("release", "JAVA_VERSION=\"25.0.3\"\n");
        assertThat(run("serve")).containsSequence("-XX:+UnlockDiagnosticVMOptions", option);
        assertThat(run("status")).contains(option);
    }

    @Test
    void nexusJavaOptsReplacesAllMemoryOptionsOfANode() throws IOException {
        environment.put("NEXUS_JAVA_OPTS", "-Xmx3g -Da=b");
        assertThat(run("serve"))
                .contains("-Da=b")
                .filteredOn(option -> option.matches("-Xm.*|-XX:.*(GC|NewSize|MemorySize).*"))
                .containsExactly("-Xmx3g");
        assertThat(run("status")).contains("-Xmx256m").doesNotContain("-Xmx3g");
    }

    private void installJava(String name, String version) throws IOException {
        write("usr/lib/jvm/" + name + "/release", "JAVA_VERSION=\"" + version + "\"\n");
        executable("usr/lib/jvm/" + name + "/bin/java", "printf '%s\\n' " + version + " \"$@\"");
    }

    private void machine(int memoryMib, int cores) throws IOException {
        write("proc/meminfo", "MemTotal:       " + memoryMib * 1024L + " kB\nMemFree: 1 kB\n");
        executable("bin/nproc", "echo " + cores);
    }

    private String mount(String root, String directory, String fileSystem) {
        String mountPoint = home.resolve(directory).toString().replace(" ", "\\040");
        return "36 27 0:32 " + root + " " + mountPoint + " rw,relatime shared:9 - " + fileSystem + "\n";
    }

    private void executable(String name, String command) throws IOException {
        Files.setPosixFilePermissions(
                write(name, "#!/bin/sh\n" + command + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private List<String> run(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("sh", home.resolve("bin/nexus").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
    }
}
