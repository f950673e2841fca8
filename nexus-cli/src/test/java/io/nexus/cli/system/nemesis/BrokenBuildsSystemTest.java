package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Trees;
import io.nexus.cli.system.nemesis.Nemesis.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A nemesis that cannot find anything proves nothing: builds with a mistake in them must be caught. Some minutes, by
 * hand: {@code mvn -Psystem -Dit.test=BrokenBuildsSystemTest -Dnexus.nemesis.broken verify}.
 *
 * <p>The test verifies that the checks catch builds that skip disk syncs, release deduplication, the leadership check or the comparison
 * with the term of the asking voter, and a build that gives a newcomer an address that a BNG still claims. A deposed leader answers reads
 * only for a moment, so the two builds with a faulty leadership check have further changes that prolong that moment and are safe by
 * themselves.
 */
@EnabledIfSystemProperty(named = "nexus.nemesis.broken", matches = ".*", disabledReason = "slow, made by hand")
@SuppressWarnings("try")
@Tag("release")
class BrokenBuildsSystemTest {
    private static final int STEPS_MAX = 12;

    @Test
    void ownerThatProvesNothing_isCaught() throws Exception {
        assertCaught(
                BrokenBuild.STALE_OWNER,
                fault("partition: one alone"),
                "'not found' was said of a holder|did not see the latest write",
                "not linearizable");
    }

    @Test
    void voterOfALaterTermThatIsCounted_isCaught() throws Exception {
        assertCaught(
                BrokenBuild.IGNORES_TERM,
                NetworkFaults.raftPortOfLeader(),
                "'not found' was said of a holder|did not see the latest write");
    }

    @Test
    void repeatsThatAreNotRecognised_areCaught() throws Exception {
        assertCaught(
                BrokenBuild.FORGETS_REPEATS, fault("kill -9"), "an allocation was lost, its release found nothing");
    }

    @Test
    void claimedAddressThatGoesToANewcomer_isCaught() throws Exception {
        assertCaught(BrokenBuild.IGNORES_CLAIMS, fault("kill -9"), "syncing BNGs: .* " + GatewayChecker.DUPLICATE);
    }

    @Test
    void syncThatIsLeftOut_isCaught() throws Exception {
        assertCaught(null, fault("power cut of all"), "lost|latest write|not found");
    }

    private static Fault fault(String name) {
        return NemesisSystemTest.all().stream()
                .filter(fault -> fault.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Repeats the fault until each of the regular expressions occurs in a violation. */
    private static void assertCaught(
            @org.jspecify.annotations.Nullable BrokenBuild broken, Fault fault, String... expected) throws Exception {
        Settings settings = Settings.ofProperties();
        Path dir = Files.createTempDirectory("nexus-broken");
        if (broken != null) {
            Path project = Path.of("").toAbsolutePath().getParent();
            settings = settings.withLauncher(broken.make(project, dir.resolve("build")));
        }
        Report report = new Report();
        report.say(broken == null ? "a build that does not sync" : "a build that " + broken.name());
        try (Nemesis nemesis = new Nemesis(dir.resolve("run"), settings, report)) {
            if (broken == null) {
                nemesis.lab().nodes().forEach(LabNode::leaveSyncsOut);
            }
            try {
                for (int i = 0; i < STEPS_MAX && !showAll(nemesis.violationsSoFar(), expected); i++) {
                    nemesis.step(List.of(fault));
                }
                nemesis.finish();
            } catch (AssertionError | RuntimeException e) {
                report.violation(e.toString());
                nemesis.checkHistory();
            }
        }
        assertThat(report.violations()).matches(found -> showAll(found, expected), String.join(" and ", expected));
        Trees.delete(dir);
    }

    private static boolean showAll(List<? extends String> violations, String... expected) {
        return Stream.of(expected)
                .allMatch(regex ->
                        violations.stream().anyMatch(Pattern.compile(regex).asPredicate()));
    }
}
