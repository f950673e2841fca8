package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.nemesis.Fault.Layer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random faults may miss a kind, so the planned rounds of {@code .ci/release} and {@code .ci/soak} must cover each. */
final class FaultCoverageTest {
    private final List<Fault> all = NemesisSystemTest.all();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void threeAndFiveNodes_injectEveryFaultAlone(long seed) throws IOException {
        List<List<Fault>> steps = requiredSteps(plan(3, "", seed));
        steps.addAll(requiredSteps(plan(5, patternOfFiveNodes(), seed)));

        assertThat(all).isNotEmpty().allMatch(fault -> steps.contains(List.of(fault)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void threeNodes_pairAllLayersExceptProcessWithDisk(long seed) {
        int layers = Layer.values().length;

        assertThat(pairedLayers(plan(3, "", seed)))
                .doesNotHaveDuplicates()
                .doesNotContain(Set.of(Layer.PROCESS, Layer.DISK))
                .hasSize(layers * (layers - 1) / 2 - 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void fiveNodes_pairAPartitionWithAProcessFault(long seed) throws IOException {
        Plan plan = plan(5, patternOfFiveNodes(), seed);

        assertThat(pairedLayers(plan)).contains(Set.of(Layer.NETWORK, Layer.PROCESS));
    }

    private Plan plan(int nodes, String only, long seed) {
        List<Fault> faults = all.stream()
                .filter(fault -> fault.nodesMin() <= nodes && nodes <= fault.nodesMax())
                .filter(fault -> Pattern.compile(only).matcher(fault.name()).find())
                .toList();
        return new Plan(faults, null, new Random(seed));
    }

    private static List<Set<Layer>> pairedLayers(Plan plan) {
        plan.skipFirstRound();
        plan.addPairsOfLayers();
        return requiredSteps(plan).stream()
                .map(pair -> Set.of(pair.get(0).layer(), pair.get(1).layer()))
                .toList();
    }

    private static List<List<Fault>> requiredSteps(Plan plan) {
        List<List<Fault>> steps = new ArrayList<>();
        while (plan.unfinished()) {
            steps.add(plan.next());
        }
        return steps;
    }

    private static String patternOfFiveNodes() throws IOException {
        String script = Files.readString(Path.of("../.ci/soak"));
        Matcher option = Pattern.compile("nodes=5 .*only='(.*)'").matcher(script);
        assertThat(option.find()).as("the script selects faults for five nodes").isTrue();
        return option.group(1);
    }
}
