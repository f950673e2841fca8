package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.lab.Operator;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A release in {@code .mvn/releases.txt}, with the files that {@code scripts/build-release} builds for it.
 *
 * @param featureLevel the highest feature level that the release supports
 */
public record Release(String commit, int featureLevel) {
    /** The argument of {@code @MethodSource} that runs a test for every release. */
    public static final String ALL = "io.nexus.cli.system.Release#all";

    /** Like {@link #ALL}, for the newest release alone. */
    public static final String NEWEST = "io.nexus.cli.system.Release#newest";

    /** Like {@link #ALL}, for every release but the newest. */
    public static final String OLDER = "io.nexus.cli.system.Release#older";

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    /** Returns the releases, oldest first. */
    public static List<Release> all() {
        try {
            return Files.readAllLines(REPOSITORY.resolve(".mvn/releases.txt")).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" +", -1))
                    .map(columns -> new Release(columns[0], Integer.parseInt(columns[2])))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Release> newest() {
        List<Release> all = all();
        return all.subList(all.size() - 1, all.size());
    }

    static List<Release> older() {
        List<Release> all = all();
        return all.subList(0, all.size() - 1);
    }

    /** Returns the release whose highest feature level is the given one. */
    static Release atLevel(int featureLevel) {
        return all().stream()
                .filter(release -> release.featureLevel == featureLevel)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the first release, which supports only feature level 0 and has no write-ahead log. */
    public static Release first() {
        return all().get(0);
    }

    /** The first release has neither TLS nor API keys. */
    public boolean hasTls() {
        return featureLevel > 0;
    }

    /** True if this build accepts writes on the release's data before the upgrade is finalized. */
    boolean isServedBeforeFinalizing() {
        return featureLevel >= FeatureLevel.LOWEST_SERVED;
    }

    public Path launcher() {
        Path path = REPOSITORY.resolve(".nexus/release").resolve(commit).resolve("bin/nexus");
        assertThat(path)
                .as("the build of %s: run scripts/build-release", commit)
                .exists();
        return path;
    }

    /** Copies the release's FreeRADIUS configuration from the git history into a new directory, so that it needs no build. */
    Path extractFreeRadiusConfiguration(Path parent) throws IOException {
        Path dir = Files.createTempDirectory(parent, "freeradius-" + commit);
        String script = "git -C \"$0\" archive \"$1:conf/freeradius\" | tar -x -C \"$2\"";
        new Operator(List.of("bash", "-o", "pipefail", "-c", script), Map.of())
                .succeed(REPOSITORY.toString(), commit, dir.toString());
        return dir;
    }

    @Override
    public String toString() {
        return commit;
    }
}
