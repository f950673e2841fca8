package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Trees;
import io.nexus.cli.system.nemesis.Nemesis.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A nemesis that cannot find anything proves nothing: builds with a mistake in them must be caught. Some minutes, by
 * hand: {@code mvn -Psystem -Dit.test=BrokenBuildsSystemTest -Dnexus.nemesis.broken verify}.
 */
@EnabledIfSystemProperty(named = "nexus.nemesis.broken", matches = ".*", disabledReason = "slow, made by hand")
@SuppressWarnings("try")
@Tag("release")
class BrokenBuildsSystemTest {
    private static final int STEPS_MAX = 12;

    @Test
    void ownerThatProvesNothing_isCaught() throws Exception {
        assertThat(caught(BrokenBuild.STALE_OWNER, fault -> fault.name().equals("partition: one alone")))
                .anyMatch(violation -> violation.contains("'not found' was said of a holder")
                        || violation.contains("did not see the latest write"))
                .anyMatch(violation -> violation.contains("not linearizable"));
    }

    @Test
    void repeatsThatAreNotRecognised_areCaught() throws Exception {
        assertThat(caught(BrokenBuild.FORGETS_REPEATS, fault -> fault.name().equals("kill -9")))
                .anyMatch(violation -> violation.contains("an allocation was lost, its release found nothing"));
    }

    @Test
    void syncThatIsLeftOut_isCaught() throws Exception {
        assertThat(caught(null, fault -> fault.name().equals("power cut of all")))
                .anyMatch(violation -> violation.contains("lost")
                        || violation.contains("latest write")
                        || violation.contains("not found"));
    }

    /** What the nemesis found, with these faults only; it stops at the first that shows. */
    private static List<String> caught(@org.jspecify.annotations.Nullable BrokenBuild broken, Predicate<Fault> faults)
            throws Exception {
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
            List<Fault> chosen = NemesisSystemTest.all().stream().filter(faults).toList();
            try {
                for (int i = 0; i < STEPS_MAX && !nemesis.sawSomething(); i++) {
                    nemesis.step(chosen);
                }
                nemesis.finish();
            } catch (AssertionError | RuntimeException e) {
                report.violation(e.toString());
                nemesis.checkHistory();
            }
        }
        assertThat(report.violations()).isNotEmpty();
        Trees.delete(dir);
        return report.violations();
    }
}
