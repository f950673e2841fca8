package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the broken builds change is where they look for it: else they would be found out to be impossible only by hand. */
class BrokenBuildTest {
    @ParameterizedTest
    @MethodSource("builds")
    void mistake_canBeMade(BrokenBuild build) throws IOException {
        Path project = Path.of("").toAbsolutePath().getParent();
        assertThat(build.changed(project)).contains(build.wrong());
    }

    static BrokenBuild[] builds() {
        return new BrokenBuild[] {
            BrokenBuild.STALE_OWNER,
            BrokenBuild.ASKS_ITSELF,
            BrokenBuild.FORGETS_REPEATS,
            BrokenBuild.IGNORES_CLAIMS,
            BrokenBuild.IGNORES_TERM,
            BrokenBuild.ASKS_ANY_NODE,
            BrokenBuild.KEEPS_LEADING
        };
    }
}
