package io.nexus.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files are laid out as in a Kubernetes volume: each is a link through {@code ..data}, which an update replaces. */
final class RadiusClientsReloaderTest {
    private static final String ENTRY = "- {name: bngs, networks: 10.1.0.0/24, secret_file: secret, mode: shadow}";
    private static final String PROXY_ENTRY = ENTRY.replace("shadow", "proxy, upstreams: aaa.example") + "\n";

    @TempDir
    Path dir;

    private RadiusClientsReloader reloader;
    private boolean resolves = true;

    @BeforeEach
    void load() throws IOException {
        publish(ENTRY, "first");
        for (String name : List.of("radius.yaml", "secret")) {
            Files.createSymbolicLink(dir.resolve(name), Path.of("..data", name));
        }
        reloader = newReloader();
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
    void unresolvedName_keepsItsLastAddress_andDelaysNoOtherChange() throws IOException {
        publish(PROXY_ENTRY + ENTRY.replace("bngs", "old").replace("10.1.", "10.2."), "first");
        reloader = newReloader();
        assertThat(reloader.get().all()).hasSize(2);

        resolves = false;
        publish(PROXY_ENTRY, "second");
        reloader.poll();

        assertThat(secretAfterPoll()).isEqualTo("second");
        assertThat(reloader.get().all()).hasSize(1);
        assertThat(upstreamAddresses()).containsExactly("192.0.2.7");
        assertThat(reloader.warning().orElseThrow()).contains("cannot resolve the host name \"aaa.example\"");
    }

    /** Without its entry, a BNG would get the secret and the scope of an entry with a wider network. */
    @Test
    void nameThatNeverResolved_leavesItsEntryWithoutThatUpstream() throws IOException {
        resolves = false;
        publish(PROXY_ENTRY, "first");
        reloader = newReloader();
        assertThat(reloader.get().all()).hasSize(1);
        assertThat(upstreamAddresses()).isEmpty();

        resolves = true;
        reloader.poll();
        reloader.poll();
        assertThat(upstreamAddresses()).containsExactly("192.0.2.7");
        assertThat(reloader.warning()).isEmpty();
    }

    @Test
    void unresolvedName_excusesNoOtherError() throws IOException {
        resolves = false;
        publish(PROXY_ENTRY.replace("mode:", "credential: '', mode:"), "second");
        reloader.poll();

        assertThat(secretAfterPoll()).isEqualTo("first");
        assertThat(reloader.warning().orElseThrow()).contains("keeps its previous entries");
    }

    private RadiusClientsReloader newReloader() {
        RadiusConfig config = new RadiusConfig(null, new HostPort("127.0.0.1", 1813), dir.resolve("radius.yaml"), "");
        return new RadiusClientsReloader(() -> RadiusClientsFile.read(config, List.of(), host -> {
            if (!resolves) {
                throw new UnknownHostException(host);
            }
            return new InetAddress[] {InetAddress.getByAddress(host, new byte[] {(byte) 192, 0, 2, 7})};
        }));
    }

    private Stream<String> upstreamAddresses() {
        return reloader.get().all().get(0).upstreams().stream()
                .map(upstream -> upstream.auth().getAddress().getHostAddress());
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
