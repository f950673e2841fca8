package io.nexus.server.radius.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.peer.v1.ProbeResult;
import io.nexus.cluster.peer.v1.UpstreamHealth;
import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.transport.FakeNetwork.Datagram;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers what a node concludes about two simulated AAA servers from its probes, its requests and its peers. */
final class UpstreamPortsTest {
    private static final InetSocketAddress FIRST = new InetSocketAddress("198.51.100.1", 1812);
    private static final InetSocketAddress SECOND = new InetSocketAddress("198.51.100.2", 1812);

    private final PacketSigner signer = new PacketSigner("a secret".getBytes(UTF_8));
    private final FakeNetwork network = new FakeNetwork();
    private final UpstreamPorts ports =
            new UpstreamPorts(address -> new UpstreamPort(address, network, (slot, buffer, size) -> {}, request -> {}));
    private RadiusClients clients;
    private int probes;

    @BeforeEach
    void configure(@TempDir Path dir) throws IOException {
        clients = clients(dir, "proxy");
    }

    @Test
    void serverThatStopsAnsweringProbes_isSilentUntilItAnswersOne() {
        assertThat(run(60, this::answer)).isEmpty();
        assertThat(probes).as("two probes a minute for each of four ports").isEqualTo(8);

        assertThat(run(15, this::ignore)).isEmpty();
        assertThat(run(1, this::ignore)).containsExactly("bngs");
        assertThat(run(3_600, this::ignore)).containsExactly("bngs");
        assertThat(run(5, this::answer)).isEmpty();
    }

    @Test
    void entry_needsOnePortOfEachKind() {
        run(1, this::answer);
        assertThat(run(60, answerUnless(FIRST::equals))).isEmpty();
        assertThat(ports.get(FIRST).isSilent()).isTrue();
        assertThat(run(60, answerUnless(port -> port.getPort() == 1813))).containsExactly("bngs");
    }

    @Test
    void serverThatNeverAnswered_isSilentOnlyIfItAnswersAnotherNode() {
        run(600, this::ignore);
        assertThat(afterPeerSaw(ProbeResult.PROBE_UNANSWERED)).isEmpty();
        assertThat(afterPeerSaw(ProbeResult.PROBE_ANSWERED)).containsExactly("bngs");
        assertThat(afterPeerSaw(ProbeResult.PROBE_UNANSWERED)).containsExactly("bngs");
        assertThat(afterPeerSaw(ProbeResult.PROBE_IGNORED)).isEmpty();
    }

    @Test
    void answeredRequest_outweighsUnansweredProbes() {
        run(1, this::answer);
        run(60, this::ignore);
        ports.get(FIRST).responded();
        run(60, this::ignore);
        afterPeerSaw(ProbeResult.PROBE_ANSWERED);

        assertThat(ports.get(FIRST).isSilent()).isFalse();
        assertThat(ports.get(FIRST).probe().result()).isEqualTo(ProbeResult.PROBE_IGNORED);
    }

    @Test
    void closedPort_recoversOnceItIsOpen_althoughItIgnoresProbes() {
        assertThat(run(16, probe -> probe.from().onClosedPort.run())).containsExactly("bngs");
        assertThat(run(10, this::ignore)).isEmpty();
    }

    @Test
    void unansweredRequest_expiresWithoutALogin_althoughTheServerIgnoresProbes() throws IOException {
        RadiusMessage login = new RadiusMessage(RadiusMessage.ACCESS_REQUEST, 1, List.of());
        InetSocketAddress bng = new InetSocketAddress("192.0.2.1", 5_000);
        PendingRequest request = new PendingRequest(
                new PendingRequest.Key(network.listen((socket, from, buffer, size) -> {}), bng, 1),
                new ClientPacket(clients.all().get(0), bng, login, 0),
                new Signers(signer, signer),
                0);
        ports.get(FIRST).acquire(request, login).send();
        ports.get(SECOND).acquire(request, login).send();

        assertThat(run(5, this::ignore)).containsExactly("bngs");
        assertThat(run(299, this::ignore)).containsExactly("bngs");
        assertThat(run(1, this::ignore)).isEmpty();
    }

    @Test
    void shadowEntry_isNotProbed(@TempDir Path dir) throws IOException {
        run(1, this::answer);
        clients = clients(dir, "shadow");

        assertThat(run(60, this::ignore)).isEmpty();
        assertThat(probes).isEqualTo(4);
        assertThat(network.openSockets).isZero();
    }

    /** Passes each probe to the server, and returns the entries that are unserved at the end. */
    private List<String> run(int seconds, Consumer<Datagram> server) {
        for (int i = 0; i < seconds; i++) {
            network.advance(Duration.ofSeconds(1));
            ports.check(clients);
            probes += network.probes.size();
            network.probes.forEach(server);
            network.probes.clear();
        }
        return ports.check(clients).getUnservedEntriesList();
    }

    private List<String> afterPeerSaw(ProbeResult result) {
        UpstreamHealth.Builder health = ports.check(clients).toBuilder();
        health.getPortsBuilderList().forEach(port -> port.setProbe(result));
        ports.compare(List.of(new UpstreamSurvey.View("peer", health.build())));
        return run(1, this::ignore);
    }

    private Consumer<Datagram> answerUnless(Predicate<InetSocketAddress> isDown) {
        return probe -> {
            if (!isDown.test(probe.to())) {
                answer(probe);
            }
        };
    }

    private void ignore(Datagram unusedProbe) {}

    private void answer(Datagram probe) {
        RadiusMessage request = probe.message();
        probe.answer(signer.signResponse(
                new RadiusMessage(RadiusMessage.ACCESS_ACCEPT, request.identifier(), List.of()),
                request.authenticator()));
    }

    private static RadiusClients clients(Path dir, String mode) throws IOException {
        return ClientsFiles.oneEntry(
                dir,
                "networks: 192.0.2.0/24, upstreams: [198.51.100.1, 198.51.100.2], mode: " + mode,
                Map.of("secret_file", "a secret"));
    }
}
