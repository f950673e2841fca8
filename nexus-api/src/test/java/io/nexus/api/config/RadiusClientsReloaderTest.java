package io.nexus.api.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files are laid out as in a Kubernetes volume: each is a link through {@code ..data}, which an update replaces. */
final class RadiusClientsReloaderTest {
    private static final String ENTRY = "- {name: bngs, networks: 10.1.0.0/24, secret_file: secret, mode: shadow}";

    @TempDir
    Path dir;

    private RadiusClientsReloader reloader;

    @BeforeEach
    void load() throws IOException {
        publish(ENTRY, "first");
        for (String name : List.of("radius.yaml", "secret")) {
            Files.createSymbolicLink(dir.resolve(name), Path.of("..data", name));
        }
        RadiusConfig config = new RadiusConfig(null, new HostPort("127.0.0.1", 1813), dir.resolve("radius.yaml"));
        reloader = new RadiusClientsReloader(() -> RadiusClientsFile.read(config, List.of()));
    }

    @Test
    void changedSecret_countsOnceTwoPollsAgree() throws IOException {
        publish(ENTRY, "sec");
        assertThat(secretAfterPoll()).isEqualTo("first");
        publish(ENTRY, "second");
        assertThat(secretAfterPoll()).isEqualTo("first");

        assertThat(secretAfterPoll()).isEqualTo("second");
    }

    @Test
    void invalidFile_keepsTheEntriesAndWarnsUntilItIsRestored() throws IOException {
        publish(ENTRY.replace("shadow", "proxy"), "second");
        reloader.poll();
        assertThat(reloader.warning()).isEmpty();

        assertThat(secretAfterPoll()).isEqualTo("first");
        assertThat(reloader.warning().orElseThrow()).contains("radius.yaml:1:3 bngs.upstreams: is required");

        publish(ENTRY, "first");
        reloader.poll();
        reloader.poll();
        assertThat(reloader.warning()).isEmpty();
    }

    @Test
    void unresolvedName_delaysTheEntries_butNotTheStart() {
        RadiusClients entries = reloader.get();
        AtomicBoolean resolves = new AtomicBoolean();
        reloader = new RadiusClientsReloader(() -> {
            if (!resolves.get()) {
                throw new RadiusFileException(List.of(UpstreamResolver.UNRESOLVED), true);
            }
            return entries;
        });
        reloader.poll();
        reloader.poll();
        assertThat(reloader.get().all()).isEmpty();
        assertThat(reloader.warning().orElseThrow()).contains(UpstreamResolver.UNRESOLVED);

        resolves.set(true);
        reloader.poll();
        assertThat(secretAfterPoll()).isEqualTo("first");
    }

    private String secretAfterPoll() {
        reloader.poll();
        return new String(reloader.get().all().get(0).secret().bytes(), UTF_8);
    }

    private void publish(String clients, String secret) throws IOException {
        Path version = Files.createTempDirectory(dir, "version");
        Files.writeString(version.resolve("radius.yaml"), clients);
        Files.writeString(version.resolve("secret"), secret);
        Path link = Files.createSymbolicLink(dir.resolve("..next"), version);
        Files.move(link, dir.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }
}
