package io.nexus.cli.compat;

import io.nexus.cli.system.Release;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that pin one release. */
record Fixtures(Path directory) {
    /** The argument of {@code @MethodSource} for the files that only releases from feature level 2 on have. */
    static final String FROM_LEVEL_2 = "io.nexus.cli.compat.Fixtures#fromLevel2";

    /** Like {@link #FROM_LEVEL_2}, from feature level 3 on. */
    static final String FROM_LEVEL_3 = "io.nexus.cli.compat.Fixtures#fromLevel3";

    /** Like {@link #FROM_LEVEL_2}, from feature level 4 on. */
    static final String FROM_LEVEL_4 = "io.nexus.cli.compat.Fixtures#fromLevel4";

    static List<Fixtures> all() {
        return Release.all().stream().map(Fixtures::of).toList();
    }

    static Fixtures newest() {
        List<Fixtures> all = all();
        return all.get(all.size() - 1);
    }

    static List<Fixtures> fromLevel2() {
        return fromLevel(2);
    }

    static List<Fixtures> fromLevel3() {
        return fromLevel(3);
    }

    static List<Fixtures> fromLevel4() {
        return fromLevel(4);
    }

    private static List<Fixtures> fromLevel(int level) {
        return Release.all().stream()
                .filter(release -> release.featureLevel() >= level)
                .map(Fixtures::of)
                .toList();
    }

    static Fixtures of(Release release) {
        return new Fixtures(Path.of("src", "test", "fixtures", release.commit()));
    }

    /** True if this version accepts writes at the release's feature level, before the upgrade is finalized. */
    boolean isServed() {
        return fromLevel(FeatureLevel.LOWEST_SERVED).contains(this);
    }

    boolean hasLevel3() {
        return fromLevel3().contains(this);
    }

    boolean hasLevel4() {
        return fromLevel4().contains(this);
    }

    /** An import no longer splits a pool from the release of level 6 on. */
    boolean hasInterruptedSplit() {
        return !fromLevel(6).contains(this);
    }

    boolean hasLevel5() {
        return fromLevel(5).contains(this);
    }

    Path dataArchive() {
        return directory.resolve("data.zip");
    }

    /** Returns the directory of the backup {@code full} or {@code incremental}. */
    Path backup(String name) {
        return directory.resolve("backups").resolve(name);
    }

    /** Returns the packed {@link SecurityFiles}, which the first release does not have. */
    Path securityArchive() {
        return directory.resolve("security.zip");
    }

    /** Returns the packed {@link RadiusSettingsFiles}. */
    Path radiusArchive() {
        return directory.resolve("radius.zip");
    }

    /** Returns the settings that the release read from {@link #radiusArchive}. */
    Path radiusSettings() {
        return directory.resolve("radius-settings.txt");
    }

    /** Returns the packed {@link MarkerFiles}. */
    Path markerArchive() {
        return directory.resolve("markers.zip");
    }

    /** Returns the packed {@link RepairFiles}. */
    Path repairArchive() {
        return directory.resolve("repair.zip");
    }

    /** Returns the packed {@link IncidentFiles}. */
    Path incidentArchive() {
        return directory.resolve("incidents.zip");
    }

    /** Returns the {@link RowFormats} that the release can read. */
    Path rowFormats() {
        return directory.resolve("row-formats.txt");
    }

    Path backupUnit() {
        return directory.resolve("nexus-backup.service");
    }

    Path routingScript() {
        return directory.resolve("nexus-blocks");
    }

    /** Returns the file with the time at which the release opened its data directory for the answers {@code recent}. */
    Path recentTime() {
        return directory.resolve("recent-time.txt");
    }

    Path unit() {
        return directory.resolve("nexus.service");
    }

    Path export() {
        return directory.resolve("export.jsonl");
    }

    /** Returns the release's answers for {@code data}, {@code recent}, {@code full}, {@code incremental} or {@code export}. */
    Path answers(String source) {
        return directory.resolve("answers").resolve(source + ".jsonl");
    }

    /** Returns the names of the surfaces that the release has. */
    List<String> surfaces() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("surface"))) {
            return files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    Path surface(String name) {
        return directory.resolve("surface").resolve(name + ".txt");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
