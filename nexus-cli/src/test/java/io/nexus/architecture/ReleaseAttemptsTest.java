package io.nexus.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks which stages {@code .ci/release} runs, and with which seeds. The script runs in a small git repository, where a
 * stage only logs its name and its base seed, and fails if the file {@code .nexus/fail-STAGE} exists.
 */
final class ReleaseAttemptsTest {
    private static final Path CI = Path.of("../.ci");
    private static final String ALLOCATOR = "nexus-statemachine/src/main/java/io/nexus/statemachine/allocator/A.java";
    private static final String FAKE_STAGES = """
            prepare() { :; }
            check() {
              echo "$1 $BASE_SEED" >>.nexus/ran
              [ ! -e ".nexus/fail-$1" ]
            }
            """;

    @TempDir
    Path clone;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void createRepository() throws Exception {
        assumeTrue(bash("command -v git").exitCode() == 0, "needs git");
        Path ci = Files.createDirectory(clone.resolve(".ci"));
        for (String file : List.of("stages.sh", "long-runs.sh", "attempts.sh", "stage-inputs.txt")) {
            Files.copy(CI.resolve(file), ci.resolve(file));
        }
        Files.copy(
                CI.resolveSibling("scripts/pin-java.sh"),
                Files.createDirectory(clone.resolve("scripts")).resolve("pin-java.sh"));
        String script = Files.readString(CI.resolve("release"));
        String start = "case ${1:-} in\n";
        assertThat(script).containsOnlyOnce(start);
        Files.writeString(ci.resolve("release"), script.replace(start, FAKE_STAGES + start));
        succeed("git init -q . && mkdir .nexus .mvn && printf '.nexus\\n.mvn\\n' >.gitignore");
        commit("pom.xml");
        succeed("git rev-parse --short HEAD >.mvn/releases.txt");
    }

    @Test
    void firstRun_runsAllStages_andTheSecondNone() throws Exception {
        List<String> expected = allStages();

        assertThat(release().exitCode()).isZero();
        assertThat(stagesThatRan()).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(release().exitCode()).isZero();
        assertThat(stagesThatRan()).isEmpty();
    }

    @Test
    void change_repeatsTheStagesThatItAffects_andAnUnlistedFileAffectsAll() throws Exception {
        release();

        commit("conf/kubernetes/nexus.yaml");
        Result result = release();
        assertThat(stagesThatRan()).containsExactly("kubernetes");
        String head = succeed("git rev-parse --short HEAD").strip();
        assertThat(result.output()).containsPattern("kubernetes +" + head + " +2 +passed");
        assertThat(result.output()).containsPattern("faults +(?!" + head + ")\\w+ +1 +passed");

        commit("nexus-api/server/src/test/resources/radius-scripts/new.txt");
        release();
        assertThat(stagesThatRan())
                .containsExactlyInAnyOrder("radius-seeds", "listing-seeds", "api-seeds", "sync-seeds");

        commit("some/new/file");
        assertThat(release("--status").exitCode()).isOne();
        release();
        assertThat(stagesThatRan()).containsExactlyInAnyOrderElementsOf(allStages());
    }

    @Test
    void failedStage_mustPassWithItsSeed_andThenWithAFreshOne() throws Exception {
        Path fault = Files.createFile(clone.resolve(".nexus/fail-sync-seeds"));
        assertThat(release("sync-seeds").exitCode()).isOne();
        String failed = runs().get(0);

        assertThat(release("sync-seeds").exitCode()).isOne();
        assertThat(runs()).containsExactly(failed);

        Files.delete(fault);
        commit(ALLOCATOR);
        Result result = release("sync-seeds");
        assertThat(result.exitCode()).isZero();
        assertThat(runs()).hasSize(2).startsWith(failed).doesNotHaveDuplicates();
        assertThat(result.output()).containsPattern("sync-seeds +\\w+ +4 +passed");
    }

    @Test
    void runWithAChosenSeedOrUncommittedChanges_doesNotCount() throws Exception {
        succeed("BASE_SEED=7 bash .ci/release faults");
        assertThat(runs()).containsExactly("faults 7");
        Files.writeString(clone.resolve("pom.xml"), "changed");
        assertThat(release("faults").exitCode()).isZero();

        assertThat(release("--status").output()).containsPattern("faults +- +0 +has not run");
    }

    @Test
    void failureWithAChosenSeed_orAnUncommittedChange_failsTheStatus() throws Exception {
        release();
        assertThat(release("--status").exitCode()).isZero();
        Files.writeString(clone.resolve("pom.xml"), "changed");
        assertThat(release("--status").exitCode()).isOne();
        succeed("git checkout pom.xml");

        Files.createFile(clone.resolve(".nexus/fail-api-seeds"));
        bash("BASE_SEED=5 bash .ci/release api-seeds");
        assertThat(release("--status").output()).containsPattern("api-seeds .* failed with the base seed 5");
    }

    @Test
    void tableOfInputs_namesOnlyStagesThatExist() throws Exception {
        List<String> named = Files.readAllLines(CI.resolve("stage-inputs.txt")).stream()
                .filter(row -> !row.startsWith("#"))
                .flatMap(row -> List.of(row.split(" +", -1)).stream().skip(1))
                .filter(stage -> !stage.equals("all"))
                .toList();

        assertThat(named).isNotEmpty().isSubsetOf(allStages());
    }

    private List<String> allStages() throws Exception {
        return release("--list").output().lines().toList();
    }

    private Result release(String... arguments) throws Exception {
        return bash(": >.nexus/ran && bash .ci/release " + String.join(" ", arguments));
    }

    /** Returns the name and the base seed of each stage of the last run. */
    private List<String> runs() throws IOException {
        return Files.readAllLines(clone.resolve(".nexus/ran"));
    }

    private List<String> stagesThatRan() throws IOException {
        return runs().stream().map(run -> run.substring(0, run.indexOf(' '))).toList();
    }

    private void commit(String file) throws Exception {
        Files.createDirectories(clone.resolve(file).getParent());
        succeed("echo change >>" + file
                + " && git add -A && git -c user.name=test -c user.email=test@example.net commit -qm change");
    }

    private String succeed(String command) throws Exception {
        Result result = bash(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private Result bash(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command).directory(clone.toFile());
        builder.environment().keySet().removeIf(name -> name.equals("BASE_SEED") || name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
